package io.raftlock.server.raft.engine;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool with only as many threads as it has had tasks at once. A plain fixed pool starts a thread
 * for each task until it is full, even if others are idle. Below the limit, a task never waits for
 * one that blocks.
 */
class GrowingPool extends ThreadPoolExecutor {
    private static final int IDLE_SECONDS = 60;

    private final AtomicInteger unfinishedTasks = new AtomicInteger();

    GrowingPool(int maxThreads, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        super(1, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, queue, factory);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        growTo(Math.min(unfinishedTasks.incrementAndGet(), getMaximumPoolSize()));
        try {
            super.execute(task);
        } catch (RejectedExecutionException rejected) {
            unfinishedTasks.decrementAndGet();
            throw rejected;
        }
    }

    private synchronized void growTo(int threads) {
        if (threads > getCorePoolSize()) {
            setCorePoolSize(threads);
        }
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable failure) {
        unfinishedTasks.decrementAndGet();
    }
}
