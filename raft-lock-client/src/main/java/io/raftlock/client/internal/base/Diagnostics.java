package io.raftlock.client.internal.base;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs logging and metrics calls on a background thread, so that a slow appender or meter cannot
 * block the client's threads. Calls that find the queue full are dropped. For use by any thread.
 */
public final class Diagnostics {
    private static final long IDLE_MILLIS = 500;

    private final AtomicLong droppedCount = new AtomicLong();
    private final ThreadPoolExecutor executor;

    public Diagnostics(String threadName, int capacity) {
        executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_MILLIS,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(capacity),
                        task -> ClientThreads.daemon(threadName, task),
                        (task, saturatedPool) -> droppedCount.incrementAndGet());
        executor.allowCoreThreadTimeOut(true);
    }

    /**
     * Queues the call if the current thread belongs to the client, and otherwise runs it directly.
     */
    public void run(Runnable call) {
        if (ClientThreads.isCurrent()) {
            enqueue(call);
        } else {
            call.run();
        }
    }

    private void enqueue(Runnable call) {
        try {
            executor.execute(call);
        } catch (OutOfMemoryError noThread) {
            droppedCount.incrementAndGet();
        }
    }

    /** Returns the number of dropped calls, and resets it. */
    long takeDropped() {
        return droppedCount.getAndSet(0);
    }

    /** Waits for the queued calls, until the time is up or the thread is interrupted. */
    void flush(long nanos) {
        if (executor.getPoolSize() == 0) {
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        enqueue(done::countDown);
        try {
            boolean unused = done.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
