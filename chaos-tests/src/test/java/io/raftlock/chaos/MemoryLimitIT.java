package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A client without a quota fills nodes that have small heaps, and none of them runs out of memory.
 *
 * <p>Runs alone because the reservations keep the log moving, so the nodes' digests can be compared
 * only if all nodes start them at the same moment. On a busy machine each attempt is very slow.
 */
@Tag("alone")
@Tag("long")
class MemoryLimitIT {
    /** The margin keeps the entries that are written while a follower installs a snapshot. */
    private static final List<String> SNAPSHOTS_OFTEN =
            List.of("snapshot:", "  interval: 1s", "  margin: 40");

    private static final List<String> SMALL_HEAP =
            List.of(
                    "-Xmx48m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+ExitOnOutOfMemoryError");
    private static final Pattern SNAPSHOT_TAKEN = Pattern.compile("Snapshot taken at entry (\\d+)");
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final int BATCH = 2_000;

    /** More than fit into the heap. */
    private static final int MAX_LOCKS = 500_000;

    @Test
    void aFullClusterRefusesNewLocksAndSurvivesRestarts() throws Exception {
        fillAndRestart(480, 1_000);
    }

    @Test
    void soDoesAClusterThatIsFullOfSmallLocks() throws Exception {
        fillAndRestart(0, 0);
    }

    private static void fillAndRestart(int nameLength, int metadataLength) throws Exception {
        AcquireOptions options =
                AcquireOptions.defaults()
                        .minHold(Duration.ofDays(1))
                        .metadata("m".repeat(metadataLength));
        ClusterRun.onThreeNodes(
                "memory-limit-" + nameLength,
                SNAPSHOTS_OFTEN,
                SMALL_HEAP,
                cluster -> run(cluster, "x".repeat(nameLength), options));
    }

    private static void run(ProcessCluster cluster, String padding, AcquireOptions options) {
        NodeProcess absent = cluster.awaitFollower(Patience.LONG);
        absent.kill();
        try (RaftLockClient bystander = ClusterRun.client(cluster, TTL)) {
            LockGrant held = bystander.lock("held").acquire();
            try (RaftLockClient greedy = ClusterRun.client(cluster, TTL)) {
                fill(greedy, padding, options);
                // The answers of the last batch have been acknowledged, which leaves some room.
                assertThatExceptionOfType(LockRefusedException.class)
                        .isThrownBy(
                                () ->
                                        IntStream.range(0, 2 * BATCH)
                                                .forEach(at -> bystander.lock("late/" + at).lock()))
                        .withMessageContaining("memory limit");
                awaitSnapshots(cluster);

                // One node installs the leader's snapshot, and then all restart from their own.
                cluster.start();
                cluster.awaitAgreement();
                assertThat(absent.log()).contains("Snapshot loaded");
                cluster.nodes().forEach(NodeProcess::kill);
                cluster.start();
                cluster.awaitAgreement();

                held.release();
            }
            assertThat(bystander.describe("held")).isEmpty();
            Await.until(
                    "the closed session has made room",
                    Patience.LONG,
                    () -> bystander.lock("new").tryLock());
        }
        assertThat(cluster.nodes()).allMatch(NodeProcess::isRunning);
    }

    /** Leaves reservations until the cluster refuses, and then holds what still fits. */
    private static void fill(RaftLockClient client, String padding, AcquireOptions options) {
        IntStream.range(0, 100).forEach(at -> client.lock("before/" + at).lock());
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(
                        () ->
                                IntStream.range(0, MAX_LOCKS / BATCH)
                                        .forEach(
                                                batch ->
                                                        reserve(
                                                                client,
                                                                padding + batch + "/",
                                                                options)))
                .withMessageContaining("memory limit");
        assertThatExceptionOfType(LockRefusedException.class)
                .isThrownBy(
                        () ->
                                IntStream.range(0, MAX_LOCKS)
                                        .forEach(at -> client.lock("after/" + at).lock()))
                .matches(refused -> refused.code() == RefusalCode.LIMIT_REACHED);
    }

    private static void reserve(RaftLockClient client, String prefix, AcquireOptions options) {
        CompletableFuture.allOf(
                        IntStream.range(0, BATCH)
                                .mapToObj(
                                        at ->
                                                client.lock(prefix + at)
                                                        .acquireAsync(options)
                                                        .thenCompose(LockGrant::releaseAsync))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static void awaitSnapshots(ProcessCluster cluster) {
        long entry = cluster.awaitAgreement().appliedIndex();
        Await.until(
                "the nodes have snapshots of the full state",
                Patience.LONG,
                () ->
                        cluster.nodes().stream()
                                .filter(NodeProcess::isRunning)
                                .allMatch(node -> hasSnapshot(node, entry)));
    }

    private static boolean hasSnapshot(NodeProcess node, long entry) {
        return SNAPSHOT_TAKEN
                .matcher(node.log())
                .results()
                .anyMatch(taken -> Long.parseLong(taken.group(1)) >= entry);
    }
}
