package io.raftlock.server.raft.group;

import io.raftlock.server.raft.storage.DiskSpace;
import io.raftlock.server.raft.storage.Disks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Watches the disk that holds the log, and transfers leadership while the disk is nearly full. It
 * has a dedicated thread, since checks and transfers can block.
 *
 * <p>A node stops when it cannot write its log. A leader therefore gives up leadership early, while
 * some space remains.
 *
 * <p>The other nodes' disks may be just as full. Transfers therefore back off, so that leadership
 * does not keep circulating.
 */
final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    static final Duration INITIAL_BACKOFF = Duration.ofSeconds(2);
    static final Duration MAX_BACKOFF = Duration.ofMinutes(10);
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

    private final BooleanSupplier isLeading;
    private final BooleanSupplier transferLeadership;
    private final CountDownLatch closeSignal = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "raft-disk");

    private volatile DiskSpace lastReading = DiskSpace.UNKNOWN;

    // Owned by the watch's thread.
    private boolean hasLastCheckFailed;

    private long lastTransferNanos;

    /**
     * The backoff after the last transfer, or zero if none was attempted since space became low.
     */
    private Duration backoff = Duration.ZERO;

    /**
     * Creates a watch that is not yet started.
     *
     * @param lowBytes the threshold for low disk space, or 0 for none
     * @param transferLeadership returns whether another member took leadership; takes a few seconds
     *     at most
     */
    DiskWatch(
            Path directory,
            FreeSpace space,
            long lowBytes,
            BooleanSupplier isLeading,
            BooleanSupplier transferLeadership) {
        this.directory = directory;
        this.space = space;
        this.lowBytes = lowBytes;

        this.isLeading = isLeading;
        this.transferLeadership = transferLeadership;
        thread.setDaemon(true);
    }

    void start() {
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
                check(System.nanoTime());
            } while (!closeSignal.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException stop) {
            LOG.debug("The disk watch has stopped");
        }
    }

    /** Checks the disk once, and transfers leadership if that is due. */
    void check(long nowNanos) {
        checkSpace();
        if (lastReading.isLow() && isLeading.getAsBoolean() && isTransferDue(nowNanos)) {
            transferLeadership(nowNanos);
        }
    }

    private void checkSpace() {
        try {
            checkSpace(space.bytes());
            hasLastCheckFailed = false;
        } catch (IOException | RuntimeException failure) {
            if (!hasLastCheckFailed) {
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
            backoff = Duration.ZERO;
            LOG.warn(
                    "disk space is low: {} free for {}, less than {}; this node transfers"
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

    private boolean isTransferDue(long nowNanos) {
        return backoff.isZero() || nowNanos - lastTransferNanos >= backoff.toNanos();
    }

    private void transferLeadership(long nowNanos) {
        lastTransferNanos = nowNanos;
        backoff = nextBackoff(backoff);
        boolean isTransferred = transferLeadership.getAsBoolean();
        String reason = lastReading.free() + " of disk space free";
        if (isTransferred) {
            LOG.info("transferred leadership: {}", reason);
        } else {
            LOG.warn(
                    "no other member took over leadership: {}; the next attempt is in {} s, if"
                            + " this node still leads",
                    reason,
                    backoff.toSeconds());
        }
    }

    private static Duration nextBackoff(Duration backoff) {
        Duration doubledBackoff = backoff.isZero() ? INITIAL_BACKOFF : backoff.multipliedBy(2);
        return doubledBackoff.compareTo(MAX_BACKOFF) < 0 ? doubledBackoff : MAX_BACKOFF;
    }
}
