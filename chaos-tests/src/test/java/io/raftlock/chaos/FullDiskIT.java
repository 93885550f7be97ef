package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.chaos.checker.HoldChecks;
import io.raftlock.chaos.checker.WaitChecks;
import io.raftlock.chaos.history.History;
import io.raftlock.chaos.workload.LockWorkload;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ProgramFailedException;
import io.raftlock.harness.host.Programs;
import io.raftlock.protocol.Response.NodeStatus;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The leader's disk takes nothing more. */
@Tag("long")
class FullDiskIT {
    private static final int FATAL = 70;
    private static final int CLIENTS = 8;
    private static final int CYCLES = 200;
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final int KEPT = 50;
    private static final long ROOM_BYTES = 64 * 1024;
    private static final Duration BOUND = Patience.LONG;

    /** Nobody waits longer, although the leader is gone. */
    private static final Duration WAIT_BOUND = Duration.ofSeconds(10);

    @Test
    void aLeaderWhoseDiskIsFullEndsAndTheOthersGoOnAndItComesBack() throws Exception {
        ClusterRun.onThreeNodes("full-disk", List.of(), this::run);
    }

    private void run(ProcessCluster cluster) throws InterruptedException {
        History history = new History(System::nanoTime);
        try (RaftLockClient keeper = ClusterRun.client(cluster, Duration.ofMinutes(2));
                LockWorkload workload =
                        LockWorkload.start(cluster.endpoints(), CLIENTS, NAMES, history, 1)) {
            for (int kept = 0; kept < KEPT; kept++) {
                keeper.lock("kept/" + kept).acquire();
            }
            workload.awaitCycles(CYCLES, BOUND);
            NodeProcess leader = cluster.awaitLeader(BOUND);
            long full = System.nanoTime();
            assumeTrue(
                    limitFiles(leader, sizeOfLog(leader) + ROOM_BYTES),
                    "needs prlimit (of util-linux) to make a disk look full");
            assertThat(leader.awaitExit(BOUND)).as("exit code").isEqualTo(FATAL);
            workload.awaitCycles(CYCLES, BOUND);
            leader.start();
            cluster.start();
            workload.awaitCycles(CYCLES, BOUND);
            assertThat(workload.stop(BOUND)).as("all clients came to an end").isTrue();

            System.out.printf(
                    "leader's disk full: longest time without a grant %d ms, longest wait of one"
                            + " client %d ms%n",
                    HoldChecks.longestGap(history.holds(), full).toMillis(),
                    WaitChecks.longest(history.waits(), System.nanoTime()).toMillis());
            ClusterRun.assertServed(workload, full, WAIT_BOUND);
            assertSaidOnce(leader);
            Await.until(
                    "all nodes have the locks that were never released, and no other",
                    BOUND,
                    () -> {
                        NodeStatus all = cluster.awaitAgreement();
                        return all.holds() == KEPT && all.waiters() == 0;
                    });
        }
    }

    /**
     * Lets no file of the process grow beyond so many bytes: writes fail as on a full disk, and
     * that takes no right.
     *
     * @return false if this machine has no tool for it
     */
    private static boolean limitFiles(NodeProcess node, long bytes) {
        try {
            String limit = "--fsize=" + bytes + ':';
            Programs.check(List.of("prlimit", "--pid", Long.toString(node.pid()), limit));
            return true;
        } catch (ProgramFailedException noSuchTool) {
            return false;
        }
    }

    private static void assertSaidOnce(NodeProcess node) {
        assertThat(node.log().lines().filter(line -> line.contains("ends at once")))
                .singleElement()
                .asString()
                .contains(node.spec().dataDir().toString())
                .contains("cannot be written")
                .contains("free up space");
    }

    private static long sizeOfLog(NodeProcess node) {
        try (Stream<Path> files = Files.list(node.spec().dataDir().resolve("log"))) {
            return files.mapToLong(file -> file.toFile().length()).max().orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
