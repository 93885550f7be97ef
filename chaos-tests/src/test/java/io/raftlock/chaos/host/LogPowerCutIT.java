package io.raftlock.chaos.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Cleanup;
import io.raftlock.server.Effort;
import io.raftlock.server.metrics.Histogram;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.group.StoredFiles;
import io.raftlock.server.raft.storage.CheckedLog;
import io.raftlock.server.raft.storage.OpenFiles;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Cuts the power under a log that does little else than its bookkeeping: it starts a new
 * write-ahead file several times a second, and its floor is synced or created anew all the time.
 */
class LogPowerCutIT {
    private static final long DISK_BYTES = 4L << 30;
    private static final int CUTS_PER_DISK = 10;
    private static final int MAX_UPTIME_MILLIS = 400;
    private static final int KEPT_ENTRIES = 100;

    @TempDir private Path folder;

    private final long seed = Long.getLong("power.seed", System.nanoTime());
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong entries = new AtomicLong();
    private volatile boolean isOff;

    @Test
    void theLogOpensWithAllThatItAcknowledged() throws Exception {
        Machine.needs(Capability.LOOP_DISKS);
        NativeTools tools = NativeTools.compile(folder.resolve("tools"));
        Random random = new Random(seed);
        try (Cleanup cleanup = Cleanup.open(Cleanup.defaultFolder())) {
            for (int number = 0; number < Effort.scale(10); number++) {
                String name = "log" + number;
                try (LoopDisk disk =
                        LoopDisk.create(
                                cleanup, tools, name, folder, folder.resolve(name), DISK_BYTES)) {
                    cutRepeatedly(disk, random);
                }
            }
        }
        assertThat(entries).hasValueGreaterThan(KEPT_ENTRIES);
    }

    private void cutRepeatedly(LoopDisk disk, Random random) throws Exception {
        Path root = StoredFiles.createDataDirectory(disk.folder().resolve("data"));
        acknowledged.set(0);
        long promised = 0;
        for (int cut = 0; cut <= CUTS_PER_DISK; cut++) {
            Failures failures = new Failures((what, cause) -> {});
            CheckedLog log = new CheckedLog(root.resolve("log"), failures, new Histogram());
            try {
                assertThat(StoredFiles.tryOpen(log))
                        .as(() -> "seed %d: %s".formatted(seed, failures.startFailed()))
                        .isTrue();
                assertThat(log.getLastLogIndex())
                        .as("seed %d", seed)
                        .isGreaterThanOrEqualTo(promised);
                promised = workUntilCut(log, root, disk, random);
            } finally {
                log.shutdown();
            }
            // Unmaps the files that the check of the log has read.
            System.gc();
            disk.remount();
        }
    }

    /** Returns the last index that was acknowledged before the cut. */
    private long workUntilCut(CheckedLog log, Path root, LoopDisk disk, Random random)
            throws InterruptedException {
        OpenFiles files = log.watchFiles().orElseThrow();
        byte[] content = new byte[1 << (10 + random.nextInt(10))];
        random.nextBytes(content);
        boolean createsFloors = random.nextInt(3) == 0;
        isOff = false;
        CompletableFuture<Void> writer = inBackground(() -> append(log, content));
        CompletableFuture<Void> watch =
                inBackground(
                        () -> {
                            while (!isOff) {
                                if (createsFloors) {
                                    root.resolve("meta/log-floor").toFile().delete();
                                }
                                // Whatever RocksDB creates and deletes, no file may seem lost.
                                assertThat(files.maintain()).isEmpty();
                            }
                        });
        try {
            Thread.sleep(random.nextInt(MAX_UPTIME_MILLIS));
            long promised = acknowledged.get();
            disk.powerOff();
            return promised;
        } finally {
            isOff = true;
            CompletableFuture.allOf(writer, watch).join();
        }
    }

    private void append(CheckedLog log, byte[] content) {
        for (long index = log.syncedIndex() + 1; !isOff; index++) {
            if (!StoredFiles.append(log, index, content)) {
                return;
            }
            acknowledged.set(index);
            entries.incrementAndGet();
            if (index % KEPT_ENTRIES == 0) {
                try {
                    log.truncatePrefix(index - 1);
                } catch (IllegalStateException unreadable) {
                    // The disk is off. If it is not, the next start reports the damage.
                    return;
                }
            }
        }
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, command -> new Thread(command).start());
    }
}
