package io.raftlock.shedlock;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An operator frees the lock of a running job, long before its {@code lockAtMostFor}. */
class ForcedReleaseIT {
    private static final String SECRET = "secret-of-this-test";

    @Test
    void theUnlockReportsTheLossOnce(@TempDir Path folder) {
        try (ProcessCluster cluster =
                ProcessCluster.layOut(folder, 1, List.of("admin-secret: " + SECRET))) {
            cluster.start();
            try (RaftLockClient client =
                    RaftLockClient.builder().endpoints(cluster.endpoints()).build()) {
                LockConfiguration job =
                        new LockConfiguration(
                                ClockProvider.now(), "job", Duration.ofHours(1), Duration.ZERO);
                SimpleLock lock = new RaftLockProvider(client).lock(job).orElseThrow();
                long token = RaftLockProvider.fencingToken("job").value();
                Response _ =
                        new ClusterOperator(List.of(cluster.endpoints()), SECRET)
                                .askLeader(
                                        new Request.ForceRelease(
                                                SECRET, new LockName("job"), token, 0, ""));
                Await.until(
                        "the lock is free",
                        Duration.ofMinutes(1),
                        () -> client.describe("job").isEmpty());

                assertThatThrownBy(lock::unlock)
                        .isInstanceOf(LockException.class)
                        .hasMessageContaining("\"job\" was lost before its job ended");
                assertThatNoException().isThrownBy(lock::unlock);
            }
        }
    }
}
