package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.workload.HoldingClients;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** No leader lasts for as long as sessions live. */
@Tag("alone") // Nodes must restart quickly, or one leader would outlast the dead sessions.
class DeadSessionIT {
    private static final int DEAD = 50;
    private static final int LIVE = 20;
    private static final Duration TTL = Duration.ofSeconds(12);
    private static final Duration LEADS = TTL.dividedBy(2);

    /** Each adds at most 4.5 s, and each leader takes 6 s off. */
    private static final int MAX_CHANGES = 7;

    private static final Duration BOUND = Patience.LONG;

    @Test
    void deadSessionsEndAndLiveOnesDoNotThoughALeaderDiesEveryHalfOfATtl() throws Exception {
        ClusterRun.onThreeNodes("dead-sessions", List.of(), DeadSessionIT::run);
    }

    private static void run(ProcessCluster cluster) throws Exception {
        try (HoldingClients live = HoldingClients.open(cluster.endpoints(), LIVE, TTL, BOUND)) {
            NodeProcess first = cluster.awaitLeader(BOUND);
            long openedSince = System.nanoTime();
            ClusterRun.openSilent(first, DEAD, TTL);
            long openedIndex = awaitAllOpen(first);
            Supplier<Optional<Integer>> sessions = () -> sessions(cluster, openedIndex);
            int changes = 0;
            do {
                changes++;
                // The previous victim must have rejoined, or this kill would take the majority.
                cluster.start();
                NodeProcess leader = cluster.awaitLeader(BOUND);
                leader.kill();
                leader.start();
                Await.until("the next leader", BOUND, () -> sessions.get().isPresent());
            } while (!haveEnded(sessions, LEADS) && changes < MAX_CHANGES);
            Duration lived = Duration.ofNanos(System.nanoTime() - openedSince);
            System.out.printf(
                    "%d sessions of %d s, with a new leader every %d s: all had ended %d ms after"
                            + " their first word, over %d leaders%n",
                    DEAD, TTL.toSeconds(), LEADS.toSeconds(), lived.toMillis(), changes + 1);
            assertThat(lived).isGreaterThanOrEqualTo(TTL);
            assertThat(changes).isLessThan(MAX_CHANGES);
            assertThat(sessions.get()).contains(LIVE);
            assertThat(live.losses()).isEmpty();
        }
    }

    /** Whether only the live sessions are left, now or at some time until that has passed. */
    private static boolean haveEnded(Supplier<Optional<Integer>> sessions, Duration within) {
        long start = System.nanoTime();
        Await.until(
                "the dead have ended, or the leader's time is over",
                within.plus(BOUND),
                () ->
                        sessions.get().equals(Optional.of(LIVE))
                                || System.nanoTime() - start >= within.toNanos());
        return sessions.get().equals(Optional.of(LIVE));
    }

    /** Returns a log index at which all sessions are open. */
    private static long awaitAllOpen(NodeProcess leader) {
        return Await.value(
                        "the leader reports all sessions",
                        BOUND,
                        () -> leader.status().filter(status -> status.sessions() == LIVE + DEAD))
                .appliedIndex();
    }

    /**
     * Returns the leader's session count, once its status covers the given index. A status is a
     * local read, so that of a new leader can predate the dead sessions.
     */
    private static Optional<Integer> sessions(ProcessCluster cluster, long minIndex) {
        return cluster.status()
                .leader()
                .filter(status -> status.appliedIndex() >= minIndex)
                .map(NodeStatus::sessions);
    }
}
