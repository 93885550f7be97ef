package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/**
 * A leader stands still for three times as long as sessions live, and then goes on as if nothing
 * had been.
 */
@Tag("long")
class StandstillIT {
    @Test
    void aLeaderThatWakesUpEndsNoSessionThatOthersKeptAlive() throws Exception {
        ClusterRun.onThreeNodes(
                "standstill", List.of(), cluster -> run(cluster, 100, Duration.ofSeconds(15)));
    }

    @Test
    @Tag("alone") // A thousand clients in one JVM must reconnect before their leases run out.
    void aLeaderThatWakesUpEndsNoneOfAThousandSessions() throws Exception {
        ClusterRun.onThreeNodes(
                "long-standstill",
                List.of(),
                cluster -> run(cluster, 1_000, Duration.ofSeconds(30)));
    }

    private static void run(ProcessCluster cluster, int clients, Duration ttl) throws Exception {
        Duration standstill = ttl.multipliedBy(10).dividedBy(3);
        try (LiveSessions sessions = new LiveSessions(cluster, clients, ttl)) {
            NodeProcess leader = cluster.awaitLeader(LiveSessions.BOUND);
            sessions.outlive(
                    "standstill of the leader for " + standstill.toSeconds() + " s",
                    () -> standStill(leader, sessions, standstill));
            assertThat(leader.log()).contains("leads no more");
            sessions.passAllOn();
        }
    }

    private static void standStill(NodeProcess leader, LiveSessions sessions, Duration standstill) {
        long stopped = System.nanoTime();
        leader.pause();
        Await.until(
                "all went on, and the standstill is over",
                standstill.plus(LiveSessions.BOUND),
                () ->
                        sessions.areConfirmedSince(stopped)
                                && System.nanoTime() - stopped >= standstill.toNanos());
        leader.resume();
    }
}
