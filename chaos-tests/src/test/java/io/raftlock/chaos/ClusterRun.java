package io.raftlock.chaos;

import io.raftlock.chaos.history.History;
import io.raftlock.chaos.history.Wait;
import io.raftlock.harness.cluster.ProcessCluster;

import java.nio.file.Path;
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
        run(ProcessCluster.layOut(path(folder), NODES, yaml), body);
    }

    static void onThreeNodes(String folder, List<String> yaml, List<String> jvmFlags, Body body)
            throws Exception {
        run(ProcessCluster.layOut(path(folder), NODES, yaml, jvmFlags), body);
    }

    private static Path path(String folder) {
        Path root = Path.of(System.getProperty("raftlock.chaos.folder", "target/chaos"));
        return root.resolve(folder);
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

    /**
     * Returns the calls that were under way then or came later: those before met a cold cluster.
     */
    static List<Wait> waitsSince(long nanos, History history) {
        return history.waits().stream().filter(wait -> wait.answeredNanos() > nanos).toList();
    }
}
