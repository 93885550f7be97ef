package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/**
 * A leader stands still for three times as long as sessions live, and then goes on as if nothing
 * had been.
 */
class StandstillIT {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration STANDSTILL = Duration.ofSeconds(100);

    @Test
    void aLeaderThatWakesUpEndsNoSessionThatOthersKeptAlive() throws Exception {
        ClusterRun.onThreeNodes("standstill", List.of(), StandstillIT::run);
    }

    private static void run(ProcessCluster cluster) throws Exception {
        try (LiveSessions sessions = new LiveSessions(cluster, TTL)) {
            NodeProcess leader = cluster.awaitLeader(LiveSessions.BOUND);
            sessions.outlive(
                    "standstill of the leader for " + STANDSTILL.toSeconds() + " s",
                    () -> standStill(leader, sessions));
            assertThat(leader.log()).contains("leads no more");
            sessions.passAllOn();
        }
    }

    private static void standStill(NodeProcess leader, LiveSessions sessions) {
        long stopped = System.nanoTime();
        leader.pause();
        Await.until(
                "all went on, and the standstill is over",
                STANDSTILL.plus(LiveSessions.BOUND),
                () ->
                        sessions.areConfirmedSince(stopped)
                                && System.nanoTime() - stopped >= STANDSTILL.toNanos());
        leader.resume();
    }
}
