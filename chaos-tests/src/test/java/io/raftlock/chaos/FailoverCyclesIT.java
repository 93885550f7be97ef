package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.checker.HoldChecks;
import io.raftlock.chaos.checker.WaitChecks;
import io.raftlock.chaos.history.History;
import io.raftlock.chaos.history.HoldInterval;
import io.raftlock.chaos.workload.LockWorkload;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.Effort;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Clients lock and unlock while one node after the other is killed and comes back. */
class FailoverCyclesIT {
    private static final int CLIENTS = 8;
    private static final List<String> NAMES = List.of("orders/1", "orders/2", "orders/3", "eu/4");
    private static final int CYCLES = Effort.scale(1_000);
    private static final int CYCLES_PER_STEP = 100;

    /** Each round of five kills the leader, then every node in turn, then the leader again. */
    private static final int KILLS = Effort.scale(5);

    /** Nobody waits longer, whatever is killed. */
    private static final Duration WAIT_BOUND = Duration.ofSeconds(15);

    private static final Duration STEP_BOUND = Patience.LONG;

    private final History history = new History(System::nanoTime);
    private long warm;
    private int kills;
    private int leaderKills;

    @Test
    void locksOutliveEachNodesDeath() throws Exception {
        ClusterRun.onThreeNodes("failover-cycles", List.of(), this::run);
    }

    private void run(ProcessCluster cluster) throws Exception {
        long start = System.nanoTime();
        try (LockWorkload workload =
                LockWorkload.start(cluster.endpoints(), CLIENTS, NAMES, history, start)) {
            workload.awaitCycles(CYCLES_PER_STEP, STEP_BOUND);
            warm = System.nanoTime();
            for (int kill = 0; kill < KILLS; kill++) {
                int turn = kill % 5;
                killAndRestart(
                        cluster,
                        turn == 0 || turn == 4
                                ? cluster.awaitLeader(STEP_BOUND)
                                : cluster.nodes().get(turn - 1),
                        workload);
            }
            Await.until(CYCLES + " cycles", STEP_BOUND, () -> workload.cycles() >= CYCLES);
            boolean allEnded = workload.stop(WAIT_BOUND);
            check(cluster, workload, start);
            assertThat(allEnded).as("all clients came to an end").isTrue();
        }
        Await.until(
                "all sessions are closed",
                STEP_BOUND,
                () -> cluster.awaitAgreement().sessions() == 0);
    }

    private void check(ProcessCluster cluster, LockWorkload workload, long start) {
        long now = System.nanoTime();
        System.out.printf(
                "%,d cycles, %d kills (%d of leaders), longest wait of one client %d ms, longest"
                        + " time without a grant %d ms, elapsed %d s%n",
                workload.cycles(),
                kills,
                leaderKills,
                WaitChecks.longest(history.waits(), now).toMillis(),
                HoldChecks.longestGap(history.holds(), firstGrant()).toMillis(),
                (now - start) / 1_000_000_000);
        ClusterRun.assertServed(workload, warm, WAIT_BOUND);
        assertThat(WaitChecks.allAnswered(history.waits(), now)).isEmpty();
        assertThat(workload.cycles()).isGreaterThanOrEqualTo(CYCLES);
        Await.until(
                "nothing is held and nobody waits",
                STEP_BOUND,
                () -> {
                    NodeStatus status = cluster.awaitAgreement();
                    return status.holds() == 0 && status.waiters() == 0;
                });
    }

    private long firstGrant() {
        return history.holds().stream().mapToLong(HoldInterval::grantedNanos).min().orElseThrow();
    }

    private void killAndRestart(ProcessCluster cluster, NodeProcess node, LockWorkload workload) {
        String leader = cluster.awaitLeader(STEP_BOUND).spec().id();
        node.kill();
        kills++;
        leaderKills += leader.equals(node.spec().id()) ? 1 : 0;
        workload.awaitCycles(CYCLES_PER_STEP, STEP_BOUND);
        long position = cluster.awaitLeader(STEP_BOUND).status().orElseThrow().appliedIndex();
        node.start();
        Await.until(
                node.spec().id() + " has caught up",
                STEP_BOUND,
                () ->
                        node.status()
                                .filter(status -> status.appliedIndex() >= position)
                                .isPresent());
        workload.awaitCycles(CYCLES_PER_STEP, STEP_BOUND);
    }
}
