package io.raftlock.thread;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool with only as many threads as it has had tasks at once. A plain fixed pool starts a thread
 * for each task until it is full, even if others are idle. Below the limit, a task waits for one
 * that blocks only while {@linkplain ThreadStarts no thread can be started}.
 */
public class GrowingPool extends ThreadPoolExecutor {
    private static final int IDLE_SECONDS = 60;

    private final AtomicInteger unfinishedTasks = new AtomicInteger();
    private final PoolThreads threads;

    /** Creates a pool whose queue has no limit, with numbered threads. */
    public GrowingPool(int maxThreads, String name) {
        this(maxThreads, new LinkedBlockingQueue<>(), Daemons.numbered(name));
    }

    /** Creates a pool. Every task passes through the queue, and is rejected if that is full. */
    @SuppressWarnings("this-escape") // Nothing calls back before the first task.
    public GrowingPool(int maxThreads, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        super(maxThreads, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, queue);
        threads = new PoolThreads(this, factory, () -> Math.min(unfinishedTasks.get(), maxThreads));
        setThreadFactory(threads);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        unfinishedTasks.incrementAndGet();
        if (isShutdown() || !getQueue().offer(task) || (isShutdown() && remove(task))) {
            unfinishedTasks.decrementAndGet();
            getRejectedExecutionHandler().rejectedExecution(task, this);
        } else {
            threads.supply();
        }
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable failure) {
        unfinishedTasks.decrementAndGet();
    }
}
