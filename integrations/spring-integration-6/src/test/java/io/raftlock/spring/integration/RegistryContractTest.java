package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.dao.CannotAcquireLockException;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/** What callers of Spring's own registries rely on. */
class RegistryContractTest {
    private final TestCluster cluster = new TestCluster();
    private final RaftLockClient client = cluster.newClient();
    private final RaftLockRegistry registry = new RaftLockRegistry(client);

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void aLockIsOneInstanceWhileItIsInUseAndNoLonger() {
        Lock used = registry.obtain("used");
        WeakReference<Lock> dropped = new WeakReference<>(registry.obtain("dropped"));
        Await.until(
                "the unused lock is collected",
                Duration.ofMinutes(2),
                () -> {
                    System.gc();
                    return dropped.refersTo(null);
                });
        assertThat(registry.obtain("used"))
                .isSameAs(used)
                .isEqualTo(new RaftLockRegistry(client).obtain("used"))
                .isNotEqualTo(registry.obtain("dropped"));
    }

    @Test
    void aLossCanBeReportedAsSpringDoes() {
        registry.setTranslateExceptions(true);
        Lock lock = registry.obtain("k");
        assertThat(registry.obtain("k")).isSameAs(lock);
        lock.lock();
        client.close();
        assertThatThrownBy(() -> registry.renewLock("k"))
                .isInstanceOf(IllegalStateException.class)
                .hasCauseInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock)
                .isInstanceOf(ConcurrentModificationException.class)
                .hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void anOutageCanBeReportedAsSpringDoes() throws InterruptedException {
        cluster.stop();
        assertThat(new RaftLockRegistry(client).obtain("k").tryLock(50, TimeUnit.MILLISECONDS))
                .isFalse();
        registry.setTranslateExceptions(true);
        assertThatThrownBy(() -> registry.obtain("k").tryLock(50, TimeUnit.MILLISECONDS))
                .isInstanceOf(CannotAcquireLockException.class)
                .hasCauseInstanceOf(ClusterUnavailableException.class);
    }
}
