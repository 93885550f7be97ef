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
 * has a thread of its own, since checks and transfers can block.
 *
 * <p>A node that cannot write its log stops. So it gives up leadership in good time, while there is
 * still some space.
 *
 * <p>The node does not know whether the others have better disks. So it transfers leadership at
 * growing intervals: if none has, leadership must not go round in circles.
 */
final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
    static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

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
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "raft-disk");

    private volatile DiskSpace last = DiskSpace.UNKNOWN;

    // Owned by the thread.
    private boolean isUnknown;

    private long transferredNanos;

    /** Pause after the last transfer; zero if there was none since the disk was healthy. */
    private Duration pause = Duration.ZERO;

    /**
     * @param lowBytes free space below which it is low; 0 for never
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

    /** Returns the result of the last check. For any thread. */
    DiskSpace last() {
        return last;
    }

    /** Ends the watch; returns soon even if the disk blocks the thread. */
    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        try {
            thread.join(STOP_LIMIT.toMillis());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            do {
                check(System.nanoTime());
            } while (!closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException stop) {
            LOG.debug("The disk watch ends");
        }
    }

    /** Checks the disk once, and transfers leadership if that is due. */
    void check(long nowNanos) {
        checkSpace();
        if (last.isLow() && isLeading.getAsBoolean() && isDue(nowNanos)) {
            transferLeadership(nowNanos);
        }
    }

    private void checkSpace() {
        try {
            checkSpace(space.bytes());
            isUnknown = false;
        } catch (IOException | RuntimeException failure) {
            if (!isUnknown) {
                isUnknown = true;
                LOG.warn("The free space of {} is unknown", directory, failure);
            }
            last = new DiskSpace(DiskSpace.UNKNOWN.freeBytes(), last.isLow());
        }
    }

    private void checkSpace(long free) {
        boolean was = last.isLow();
        // Space counts as low until a quarter more than the limit is free, so that it does not
        // flap.
        boolean low = free < (was ? lowBytes + lowBytes / 4 : lowBytes);
        last = new DiskSpace(free, low);
        if (low && !was) {
            pause = Duration.ZERO;
            LOG.warn(
                    "disk space is low: {} free for {}, less than {}; this node transfers"
                            + " leadership, and stops when its disk is full: make room",
                    last.free(),
                    directory,
                    DiskSpace.mib(lowBytes));
        } else if (was && !low) {
            LOG.info("disk space is sufficient again: {} free for {}", last.free(), directory);
        }
    }

    private boolean isDue(long nowNanos) {
        return pause.isZero() || nowNanos - transferredNanos >= pause.toNanos();
    }

    private void transferLeadership(long nowNanos) {
        transferredNanos = nowNanos;
        pause = after(pause);
        boolean isOver = transferLeadership.getAsBoolean();
        String why = last.free() + " of disk space free";
        if (isOver) {
            LOG.info("transferred leadership: {}", why);
        } else {
            LOG.warn(
                    "no other member took over leadership: {}; the next attempt is in {} s, if"
                            + " this node still leads",
                    why,
                    pause.toSeconds());
        }
    }

    private static Duration after(Duration pause) {
        Duration twice = pause.isZero() ? FIRST_PAUSE : pause.multipliedBy(2);
        return twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
    }
}
