package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.FutureTask;

/** Whether the cluster can serve now, as readiness probes ask. */
class PingTest extends ThreadedClient {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(Patience.SECONDS);

    @Test
    void aClusterWithALeaderAnswersBeforeTheFirstLockAndWithoutASession() throws Exception {
        Duration took = client.ping(LONG);
        assertThat(took).isPositive().isLessThan(LONG);
        assertThat(client.sessionState()).isEqualTo(SessionState.NONE);
        assertThat(onLoop(() -> cluster.count(Request.OpenSession.class))).isZero();
    }

    @Test
    void aClusterWithoutALeaderIsUnavailableUntilOneIsElected() throws Exception {
        onLoop(() -> cluster.elect(-1));
        assertThatThrownBy(() -> client.ping(SHORT))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageStartingWith(
                        "the cluster has not answered within 0.2 s; tried 10.0.0.1");
        onLoop(() -> cluster.elect(1));
        assertThat(client.ping(LONG)).isPositive();
    }

    @Test
    void aLeaderThatHasLostItsMajorityDoesNotCount() throws Exception {
        lock.run(() -> {});
        onLoop(() -> cluster.nodes.get(0).deposed = true);
        onLoop(() -> cluster.elect(-1));
        assertThatThrownBy(() -> client.ping(SHORT))
                .isInstanceOf(ClusterUnavailableException.class);
    }

    @Test
    void theClusterAnswersAClientThatHasLostItsSession() throws Exception {
        LockGrant held = lock.acquire();
        onLoop(() -> server.expire(client.sessionId().orElseThrow()));
        held.lost().toCompletableFuture().join();
        assertThat(client.ping(LONG)).isPositive();
        assertThat(client.sessionState()).isEqualTo(SessionState.LOST);
    }

    @Test
    void aClosedClientRefuses() throws Exception {
        onLoop(cluster::killAll);
        FutureTask<Duration> waiting = inThread(() -> client.ping(LONG));
        awaitOnLoop(() -> !cluster.connects.isEmpty());
        client.close();
        assertThat(failureOf(waiting)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> client.ping(SHORT)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aPingNeedsTime() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> client.ping(Duration.ZERO))
                .withMessage("timeout must be positive, but was 0 s");
    }
}
