package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Sessions whose clients live go on, whatever befalls the leader. */
@Tag("alone") // Nodes must restart before the clients' leases run out.
class LiveSessionsIT {
    @Test
    void noLiveSessionEndsWhenLeadersDieOrHandOverOrAllRestart() throws Exception {
        ClusterRun.onThreeNodes("live-sessions", List.of(), LiveSessionsIT::run);
    }

    private static void run(ProcessCluster cluster) throws Exception {
        try (LiveSessions sessions = new LiveSessions(cluster)) {
            sessions.outlive("kill -9 of the leader", () -> killTheLeader(cluster, sessions));
            sessions.outlive("handover by the leader", () -> handOver(cluster, sessions));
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
