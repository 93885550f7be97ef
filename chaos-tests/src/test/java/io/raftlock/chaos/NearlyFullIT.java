package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Nodes and commands with their default heap, and a state at 90% of the default limit. */
@Tag("long")
@Tag("alone")
class NearlyFullIT {
    private static final List<String> DEFAULT_HEAP =
            List.of(
                    "-Xmx512m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+ExitOnOutOfMemoryError");
    private static final Duration BOUND = Duration.ofMinutes(5);
    private static final int BATCH = 2_000;
    private static final int MAX_LOCKS = 1_000_000;

    @Test
    void theStateSurvivesARestartABackupAndARestore() throws Exception {
        ClusterRun.onThreeNodes(
                "nearly-full",
                List.of("admin-secret: secret-of-the-test"),
                DEFAULT_HEAP,
                NearlyFullIT::run);
    }

    private static void run(ProcessCluster cluster) throws IOException {
        int locks = fill(cluster);
        cluster.nodes().forEach(NodeProcess::kill);
        startAndCheck(cluster, locks);

        NodeProcess first = cluster.node("n1");
        command("backup", first);
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.isRunning()).isTrue();
            node.kill();
            Folders.delete(node.spec().dataDir());
        }
        command("restore", first, "--grace=" + BOUND.toSeconds() + "s");
        startAndCheck(cluster, locks);
    }

    /** Returns the number of locks. They are reservations, because those outlive a restore. */
    private static int fill(ProcessCluster cluster) {
        AcquireOptions options = AcquireOptions.defaults().minHold(Duration.ofDays(1));
        int locks = 0;
        try (RaftLockClient client = ClusterRun.client(cluster, BOUND)) {
            for (;
                    locks < MAX_LOCKS && fullness(meters(cluster.node("n1"))) < 0.91;
                    locks += BATCH) {
                CompletableFuture.allOf(
                                IntStream.range(locks, locks + BATCH)
                                        .mapToObj(
                                                at ->
                                                        client.lock("orders/" + at)
                                                                .acquireAsync(options)
                                                                .thenCompose(
                                                                        LockGrant::releaseAsync))
                                        .toArray(CompletableFuture<?>[]::new))
                        .join();
            }
        }
        return locks;
    }

    private static void startAndCheck(ProcessCluster cluster, int locks) {
        cluster.nodes().forEach(NodeProcess::start);
        for (NodeProcess node : cluster.nodes()) {
            Await.until(
                    node.spec().id() + " is one of three voters, and has all " + locks + " locks",
                    BOUND,
                    () -> {
                        Meters meters = meters(node);
                        return meters.value("raftlock_holds") == locks
                                && meters.value("raftlock_voters") == 3
                                && meters.value("raftlock_has_leader") == 1;
                    });
            assertThat(fullness(meters(node))).isGreaterThanOrEqualTo(0.9);
        }
    }

    private static Meters meters(NodeProcess node) {
        return Await.value(
                "metrics of " + node.spec().id(),
                BOUND,
                () ->
                        node.meters()
                                .filter(meters -> meters.values().containsKey("raftlock_voters")));
    }

    private static double fullness(Meters meters) {
        return meters.value("raftlock_state_bytes") / meters.value("raftlock_state_limit_bytes");
    }

    private static void command(String name, NodeProcess node, String... options) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(DEFAULT_HEAP);
        command.addAll(
                List.of(
                        "-jar",
                        Distribution.find().jar().toString(),
                        name,
                        node.spec().folder().resolve("full.backup").toString(),
                        "--config",
                        node.spec().configFile().toString()));
        command.addAll(List.of(options));
        Programs.check(BOUND, command, "");
    }
}
