package io.raftlock.server.logging;

import io.raftlock.thread.Daemons;

import org.slf4j.LoggerFactory;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Writes log lines on a thread of its own. If the output cannot keep up, lines are dropped and
 * counted. Logback's asynchronous appender is not used because it does not count dropped lines, and
 * an embedded node has no Logback. For use by any thread.
 */
public final class LogQueue {
    /** The queue of all nodes in this process. */
    public static final LogQueue SHARED = new LogQueue(16_384, LogQueue::warnOfDropped);

    private static final String AUDIT_LOGGER = "io.raftlock.audit";
    private static final long FLUSH_TIMEOUT_MILLIS = 500;
    private static final long IDLE_SECONDS = 5;

    private final int capacity;
    private final LongConsumer reportDropped;
    private final ThreadPoolExecutor writer =
            new ThreadPoolExecutor(
                    1,
                    1,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Daemons.factory("raft-lock-log"));
    private final AtomicLong droppedLines = new AtomicLong();
    private final AtomicLong unreportedDrops = new AtomicLong();

    LogQueue(int capacity, LongConsumer reportDropped) {
        this.capacity = capacity;
        this.reportDropped = reportDropped;
        writer.allowCoreThreadTimeOut(true);
    }

    private static void warnOfDropped(long lines) {
        LoggerFactory.getLogger(LogQueue.class)
                .warn(
                        "{} log lines were dropped, because the log output was blocked or too slow",
                        lines);
    }

    /**
     * Queues the writing of a line. The last quarter of the queue is kept for warnings and the
     * audit log.
     *
     * @param isWarning whether the level is WARN or ERROR
     */
    public void submit(String logger, boolean isWarning, Runnable writeLine) {
        int limit = isWarning || logger.equals(AUDIT_LOGGER) ? capacity : capacity - capacity / 4;
        if (writer.getQueue().size() < limit) {
            writer.execute(() -> write(writeLine));
        } else {
            droppedLines.incrementAndGet();
            unreportedDrops.incrementAndGet();
        }
    }

    private void write(Runnable writeLine) {
        writeLine.run();
        if (isDropping() && writer.getQueue().size() < capacity / 2) {
            reportDropped.accept(unreportedDrops.getAndSet(0));
        }
    }

    /** Returns how many lines have been dropped since startup. */
    public long dropped() {
        return droppedLines.get();
    }

    /** Whether lines were dropped, and the output has not caught up since. */
    public boolean isDropping() {
        return unreportedDrops.get() > 0;
    }

    /** Waits for the queued lines, but only briefly: blocked output must not prevent an exit. */
    public void flush() {
        CountDownLatch written = new CountDownLatch(1);
        writer.execute(written::countDown);
        try {
            boolean unused = written.await(FLUSH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
