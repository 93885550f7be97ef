package io.raftlock.thread;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.IntSupplier;

/**
 * Starts the threads of a pool through {@link ThreadStarts}. The JDK's pools bypass {@link
 * Thread#start}, and throw if a thread is refused, whether or not they have queued the task. So
 * this factory gives the pool a thread only during {@link #supply}. For use by any thread.
 */
final class PoolThreads implements ThreadFactory {
    private final ThreadPoolExecutor pool;
    private final ThreadFactory factory;
    private final IntSupplier neededThreads;

    /** One object, so that the pool has at most one start postponed. */
    private final Runnable start = this::startMissing;

    PoolThreads(ThreadPoolExecutor pool, ThreadFactory factory, IntSupplier neededThreads) {
        this.pool = pool;
        this.factory = factory;
        this.neededThreads = neededThreads;
    }

    /** Starts the threads that the pool lacks, now or later. Call this after queuing a task. */
    void supply() {
        ThreadStarts.OF_PROCESS.run(start);
    }

    private synchronized void startMissing() {
        boolean canGrow = true;
        while (canGrow && pool.getPoolSize() < neededThreads.getAsInt()) {
            canGrow = pool.prestartCoreThread();
        }
    }

    @Override
    public @Nullable Thread newThread(Runnable worker) {
        if (!Thread.holdsLock(this)) {
            return null;
        }
        Thread thread = factory.newThread(() -> work(worker));
        // A retry runs on a thread of the JDK, which does not know an embedded node's classes.
        thread.setContextClassLoader(PoolThreads.class.getClassLoader());
        return thread;
    }

    private void work(Runnable worker) {
        try {
            worker.run();
        } finally {
            // A task may have been queued for this thread while it was ending.
            supply();
        }
    }
}
