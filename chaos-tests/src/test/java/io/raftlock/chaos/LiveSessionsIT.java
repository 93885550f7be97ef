package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Sessions whose clients live go on, whatever befalls the leader. */
@Tag("long")
class LiveSessionsIT {
    /**
     * Must outlast a keep-alive period plus the start of three JVMs beside a thousand clients that
     * redial. On two cores, the start alone can take more than 20 s.
     */
    private static final Duration TTL = Duration.ofSeconds(60);

    @Test
    void noLiveSessionEndsWhenLeadersDieOrHandOverOrAllRestart() throws Exception {
        ClusterRun.onThreeNodes("live-sessions", List.of(), cluster -> run(cluster, 100));
    }

    @Test
    @Tag("alone") // Nodes must restart before the clients' leases run out.
    void noneOfAThousandLiveSessionsEnds() throws Exception {
        ClusterRun.onThreeNodes("many-live-sessions", List.of(), cluster -> run(cluster, 1_000));
    }

    private static void run(ProcessCluster cluster, int clients) throws Exception {
        try (LiveSessions sessions = new LiveSessions(cluster, clients, TTL)) {
            sessions.outlive("kill -9 of the leader", () -> killTheLeader(cluster, sessions));
            sessions.outlive("handover by the leader", () -> handOver(cluster, sessions));
            sessions.awaitOlderThanTtl();
            sessions.outlive("kill -9 and restart of all", () -> restartAll(cluster));
            sessions.passAllOn();
        }
        Await.until(
                "all are closed",
                LiveSessions.BOUND,
                () -> cluster.awaitAgreement().sessions() == 0);
    }

    private static void killTheLeader(ProcessCluster cluster, LiveSessions sessions) {
        NodeProcess leader = cluster.awaitLeader(LiveSessions.BOUND);
        long killed = System.nanoTime();
        leader.kill();
        sessions.awaitAllConfirmedSince(killed);
        cluster.start();
    }

    private static void handOver(ProcessCluster cluster, LiveSessions sessions) {
        NodeProcess leader = cluster.awaitLeader(LiveSessions.BOUND);
        long asked = System.nanoTime();
        leader.terminate();
        assertThat(leader.awaitExit(LiveSessions.BOUND)).isZero();
        sessions.awaitAllConfirmedSince(asked);
        cluster.start();
    }

    /** Takes less than a TTL: after a whole one clients would rightly give up. */
    private static void restartAll(ProcessCluster cluster) {
        cluster.nodes().forEach(NodeProcess::kill);
        cluster.start();
    }
}
