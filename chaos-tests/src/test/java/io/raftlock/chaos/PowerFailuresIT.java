package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.host.Capability;
import io.raftlock.chaos.host.LoopDisk;
import io.raftlock.chaos.host.Machine;
import io.raftlock.chaos.host.NativeTools;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockException;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ClassData;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Cleanup;
import io.raftlock.server.Effort;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Kills nodes or cuts their power at random moments under load, also while they start. No node may
 * refuse its disk afterwards, and no token may go back.
 */
@Tag("long")
class PowerFailuresIT {
    private static final long DISK_BYTES = 768L << 20;
    private static final int CALLERS = 8;
    private static final int MAX_UPTIME_MILLIS = 2_000;
    private static final List<String> YAML = List.of("snapshot: {interval: 1s, margin: 50}");
    private static final AcquireOptions LARGE =
            AcquireOptions.defaults().metadata("m".repeat(1_000));

    @TempDir private Path folder;

    private final long seed = Long.getLong("power.seed", System.nanoTime());
    private final Map<NodeProcess, LoopDisk> disks = new HashMap<>();
    private final AtomicLong grants = new AtomicLong();
    private volatile boolean isOver;

    @Test
    void noNodeRefusesItsDiskAfterAFewFailures() throws Exception {
        run(6);
    }

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void noNodeRefusesItsDiskAfterHundredsOfFailures() throws Exception {
        run(Effort.scale(200));
    }

    private void run(int failures) throws Exception {
        Machine.needs(Capability.LOOP_DISKS);
        System.out.println("replay the schedule with -Dpower.seed=" + seed);
        ClassData.writeIfMissing();
        NativeTools tools = NativeTools.compile(folder.resolve("tools"));
        try (Cleanup cleanup = Cleanup.open(Cleanup.defaultFolder());
                ProcessCluster cluster = ProcessCluster.layOut(folder.resolve("nodes"), 3, YAML)) {
            for (NodeProcess node : cluster.nodes()) {
                String id = node.spec().id();
                LoopDisk disk =
                        LoopDisk.create(cleanup, tools, id, folder, folder.resolve(id), DISK_BYTES);
                Files.createSymbolicLink(node.spec().dataDir(), disk.folder());
                disks.put(node, disk);
            }
            cluster.start();
            failUnderLoad(cluster, failures);
        }
    }

    private void failUnderLoad(ProcessCluster cluster, int failures) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try (RaftLockClient client = ClusterRun.client(cluster, Duration.ofMinutes(5))) {
            LockGrant kept = client.lock("kept").acquire();
            List<CompletableFuture<Void>> callers =
                    IntStream.range(0, CALLERS)
                            .mapToObj(
                                    n ->
                                            CompletableFuture.runAsync(
                                                    () -> call(client, "l" + n), threads))
                            .toList();
            Random random = new Random(seed);
            for (int failure = 0; failure < failures; failure++) {
                // Most failures hit a cluster that serves; the others hit nodes that still start.
                if (random.nextInt(3) > 0) {
                    awaitGrants(cluster);
                }
                Thread.sleep(random.nextInt(MAX_UPTIME_MILLIS));
                assertAllRun(cluster);
                List<NodeProcess> all = cluster.nodes();
                fail(
                        random.nextInt(3) == 0 ? all : List.of(all.get(random.nextInt(all.size()))),
                        random.nextInt(4) > 0);
            }
            awaitGrants(cluster);
            isOver = true;
            callers.forEach(CompletableFuture::join);
            assertThat(kept.isHeld()).isTrue();
            kept.release();
            cluster.awaitAgreement();
            System.out.printf("%d failures, %d grants%n", failures, grants.get());
        } finally {
            isOver = true;
            threads.shutdownNow();
        }
    }

    private void fail(List<NodeProcess> victims, boolean cutsPower) {
        if (cutsPower) {
            victims.forEach(NodeProcess::pause);
            victims.forEach(node -> disks.get(node).powerOff());
        }
        victims.forEach(NodeProcess::kill);
        if (cutsPower) {
            victims.forEach(node -> disks.get(node).remount());
        }
        victims.forEach(NodeProcess::start);
    }

    private void awaitGrants(ProcessCluster cluster) {
        long before = grants.get();
        Await.until(
                "all nodes serve again",
                Patience.LONG,
                () -> {
                    assertAllRun(cluster);
                    return grants.get() > before + CALLERS && cluster.status().hasOneLeader();
                });
    }

    private static void assertAllRun(ProcessCluster cluster) {
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.isRunning()).as(() -> node.logTail(10)).isTrue();
        }
    }

    private void call(RaftLockClient client, String name) {
        long lastToken = 0;
        while (!isOver) {
            try {
                Optional<LockGrant> grant =
                        client.lock(name).tryAcquire(Duration.ofSeconds(5), LARGE);
                if (grant.isPresent()) {
                    assertThat(grant.get().token().value()).isGreaterThan(lastToken);
                    lastToken = grant.get().token().value();
                    grants.incrementAndGet();
                    grant.get().close();
                }
            } catch (LockException outage) {
                System.out.println(name + ": " + outage.getMessage());
            }
        }
    }
}
