package io.raftlock.server.raft.group;

import io.raftlock.server.raft.storage.DiskSpace;
import io.raftlock.server.raft.storage.Disks;
import io.raftlock.thread.Daemons;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Watches the disk that holds the log: its free space, and the node's files on it. It has a
 * dedicated thread, since a check can block.
 */
final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    /** The free space of a disk. */
    interface FreeSpace {
        long bytes() throws IOException;

        static FreeSpace of(Path path) {
            return () -> Disks.freeBytes(path);
        }
    }

    private final Path directory;
    private final FreeSpace space;
    private final long lowBytes;

    private final CountDownLatch closeSignal = new CountDownLatch(1);
    private final Thread thread = Daemons.newThread("raft-disk", this::run);

    private volatile Runnable fileCheck = () -> {};
    private volatile DiskSpace lastReading = DiskSpace.UNKNOWN;

    // Owned by the watch's thread.
    private boolean hasLastCheckFailed;

    /**
     * Creates a watch that is not yet started.
     *
     * @param lowBytes the threshold for low disk space, or 0 for none
     */
    DiskWatch(Path directory, FreeSpace space, long lowBytes) {
        this.directory = directory;
        this.space = space;
        this.lowBytes = lowBytes;
    }

    /** Starts the watch, which also runs {@code checkFiles} each time. */
    void start(Runnable checkFiles) {
        fileCheck = checkFiles;
        thread.start();
    }

    /** Returns the result of the last check. May be called from any thread. */
    DiskSpace last() {
        return lastReading;
    }

    /** Ends the watch; returns soon even if the disk blocks the thread. */
    @Override
    public void close() {
        closeSignal.countDown();
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            do {
                fileCheck.run();
                check();
            } while (!closeSignal.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException stop) {
            LOG.debug("The disk watch has stopped");
        }
    }

    void check() {
        try {
            checkSpace(space.bytes());
            hasLastCheckFailed = false;
        } catch (IOException | RuntimeException failure) {
            // The check of the files reports a missing directory.
            if (!hasLastCheckFailed && !(failure instanceof NoSuchFileException)) {
                hasLastCheckFailed = true;
                LOG.warn("The free space of {} is unknown", directory, failure);
            }
            lastReading = new DiskSpace(DiskSpace.UNKNOWN.freeBytes(), lastReading.isLow());
        }
    }

    private void checkSpace(long freeBytes) {
        boolean wasLow = lastReading.isLow();
        // To avoid flapping, space counts as low until it is 25% above the threshold.
        boolean isLow = freeBytes < (wasLow ? lowBytes + lowBytes / 4 : lowBytes);
        lastReading = new DiskSpace(freeBytes, isLow);
        if (isLow && !wasLow) {
            LOG.warn(
                    "disk space is low: {} free for {}, less than {}; this node avoids"
                            + " leadership, and stops when its disk is full: make room",
                    lastReading.free(),
                    directory,
                    DiskSpace.mib(lowBytes));
        } else if (wasLow && !isLow) {
            LOG.info(
                    "disk space is sufficient again: {} free for {}",
                    lastReading.free(),
                    directory);
        }
    }
}
