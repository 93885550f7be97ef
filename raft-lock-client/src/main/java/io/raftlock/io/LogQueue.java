package io.raftlock.io;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Writes log lines or metrics on a thread of its own. If the output cannot keep up, they are
 * dropped and counted. Logback's asynchronous appender is not used because it does not count
 * dropped lines, and an application may have no Logback. For use by any thread.
 */
public final class LogQueue {
    private static final long IDLE_MILLIS = 500;

    private final int capacity;
    private final LongConsumer reportDropped;
    private final ThreadPoolExecutor writer;
    private final AtomicLong droppedLines = new AtomicLong();
    private final AtomicLong unreportedDrops = new AtomicLong();

    /**
     * Creates a queue whose thread runs only while there is work.
     *
     * @param reportDropped is told on that thread how many lines were dropped, once the output has
     *     caught up
     */
    public LogQueue(ThreadFactory threads, int capacity, LongConsumer reportDropped) {
        this.capacity = capacity;
        this.reportDropped = reportDropped;
        writer =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_MILLIS,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(),
                        threads);
        writer.allowCoreThreadTimeOut(true);
    }

    /** Keeps the thread running, so that lines are written even when none can be started. */
    public void keepThread() {
        writer.allowCoreThreadTimeOut(false);
        writer.prestartCoreThread();
    }

    /** Queues the writing of a line. The last quarter of the queue is kept for important ones. */
    public void submit(boolean isImportant, Runnable writeLine) {
        int limit = isImportant ? capacity : capacity - capacity / 4;
        if (writer.getQueue().size() >= limit || !tryExecute(() -> write(writeLine))) {
            droppedLines.incrementAndGet();
            unreportedDrops.incrementAndGet();
        }
    }

    private boolean tryExecute(Runnable task) {
        try {
            writer.execute(task);
            return true;
        } catch (OutOfMemoryError noThread) {
            return false;
        }
    }

    private void write(Runnable writeLine) {
        writeLine.run();
        if (isDropping() && writer.getQueue().size() < capacity / 2) {
            reportDropped.accept(unreportedDrops.getAndSet(0));
        }
    }

    /** Returns how many lines have been dropped in all. */
    public long dropped() {
        return droppedLines.get();
    }

    /** Whether lines were dropped, and the output has not caught up since. */
    public boolean isDropping() {
        return unreportedDrops.get() > 0;
    }

    /** Waits for the queued lines, until the time is up or the thread is interrupted. */
    public void flush(long nanos) {
        CountDownLatch written = new CountDownLatch(1);
        try {
            boolean _ =
                    writer.getPoolSize() > 0
                            && tryExecute(written::countDown)
                            && written.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
