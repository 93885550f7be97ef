package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.lock.LockInfo;
import com.baomidou.lock.LockTemplate;
import com.baomidou.lock.spring.boot.autoconfigure.Lock4jProperties;

import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.InMemoryCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** The executor of docs/integrations/coming-from.md, behind lock4j's own template. */
class Lock4jTest {
    @AutoClose private final InMemoryCluster cluster = new InMemoryCluster();
    private final RaftLockClient own = cluster.newClient();
    private final RaftLockClient other = cluster.newClient();
    private final LockTemplate template = new LockTemplate();

    @BeforeEach
    void configure() throws Exception {
        template.setProperties(new Lock4jProperties());
        template.setExecutors(List.of(new RaftLockExecutor(own)));
        template.afterPropertiesSet();
    }

    @Test
    void aLockIsExclusiveAndReentrant() {
        LockInfo outer = template.lock("orders/42", 60_000, 10_000);
        LockInfo inner = template.lock("orders/42", 60_000, 10_000);
        assertThat(template.releaseLock(inner)).isTrue();
        assertThat(other.lock("orders/42").tryLock()).isFalse();

        assertThat(template.releaseLock(outer)).isTrue();

        assertThat(other.lock("orders/42").tryLock()).isTrue();
        assertThat(template.lock("orders/42", 60_000, 100)).isNull();
    }

    @Test
    void aLockThatIsLeftToExpireCanBeTakenAgain() {
        assertThat(template.lock("submit", 60_000, 10_000)).isNotNull();

        cluster.advance(Duration.ofHours(1));
        Await.until(
                "the client knows of the expiry",
                Duration.ofSeconds(30),
                () -> own.lock("submit").remaining().isZero());

        assertThat(template.lock("submit", 60_000, 10_000)).isNotNull();
    }

    @Test
    void onlyALockWithAnExpiryExpires() {
        LockInfo expiring = template.lock("expiring", 60_000, 10_000);
        LockInfo renewed = template.lock("renewed", -1, 10_000);

        cluster.advance(Duration.ofHours(1));

        assertThatThrownBy(() -> template.releaseLock(expiring))
                .isInstanceOf(LockLostException.class);
        assertThat(template.releaseLock(renewed)).isTrue();
    }
}
