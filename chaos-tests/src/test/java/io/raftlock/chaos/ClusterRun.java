package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.checker.HoldChecks;
import io.raftlock.chaos.checker.WaitChecks;
import io.raftlock.chaos.history.History;
import io.raftlock.chaos.history.Wait;
import io.raftlock.chaos.run.ChaosRun;
import io.raftlock.chaos.workload.Batches;
import io.raftlock.chaos.workload.LockWorkload;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.harness.cluster.ProcessCluster;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Runs the body of a test on a cluster, and shows the nodes' logs if it fails. */
final class ClusterRun {
    private static final int NODES = 3;

    private ClusterRun() {}

    /** The body of a test. */
    interface Body {
        void run(ProcessCluster cluster) throws Exception;
    }

    static void onThreeNodes(String folder, List<String> yaml, Body body) throws Exception {
        run(ProcessCluster.layOut(ChaosRun.defaultFolder().resolve(folder), NODES, yaml), body);
    }

    static void onThreeNodes(String folder, List<String> yaml, List<String> jvmFlags, Body body)
            throws Exception {
        run(
                ProcessCluster.layOut(
                        ChaosRun.defaultFolder().resolve(folder), NODES, yaml, jvmFlags),
                body);
    }

    private static void run(ProcessCluster cluster, Body body) throws Exception {
        try (cluster) {
            try {
                cluster.start();
                body.run(cluster);
            } catch (Throwable failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
    }

    /** Returns a client of all nodes. */
    static RaftLockClient client(ProcessCluster cluster, Duration ttl) {
        return RaftLockClient.builder().endpoints(cluster.endpoints()).sessionTtl(ttl).build();
    }

    /** Opens sessions that nobody renews. */
    static void openSilent(NodeProcess leader, int count, Duration ttl) throws Exception {
        Batches.each(
                Collections.nCopies(count, leader.connect()),
                Patience.LONG,
                each -> PlainSession.open(each, ttl, "silent"));
    }

    /**
     * Checks that a workload met no failure, that its holds were exclusive and had rising tokens,
     * and that no call took longer than the bound.
     *
     * @param warmNanos calls that returned before then met a cold cluster, and have no bound
     */
    static void assertServed(LockWorkload workload, long warmNanos, Duration bound) {
        History history = workload.history();
        List<Wait> waits =
                history.waits().stream().filter(wait -> wait.answeredNanos() > warmNanos).toList();
        assertThat(workload.complaints()).isEmpty();
        assertThat(HoldChecks.mutualExclusion(history.holds())).isEmpty();
        assertThat(HoldChecks.increasingTokens(history.holds())).isEmpty();
        assertThat(WaitChecks.bounded(waits, bound, System.nanoTime())).isEmpty();
    }
}
