package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A watchdog thread that runs periodic checks, called {@linkplain Watch watches}, so that lost
 * locks are noticed even if an event loop is stuck or dead. The thread runs while any watch is
 * registered, never logs, and allocates nothing itself, so that it also works on a full heap. For
 * use by any thread.
 */
public final class LossWatcher {
    /** The watcher of all clients in this process. */
    static final LossWatcher SHARED = new LossWatcher("raft-lock-watcher");

    /**
     * The watcher for urgent checks, which never allocate. These checks need their own thread
     * because, on a full heap, the other checks wait for a garbage collection at each allocation.
     */
    private static final LossWatcher URGENT = new LossWatcher("raft-lock-interrupter");

    /** The longest time between two checks. */
    public static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A periodic check. */
    public interface Watch {
        /**
         * Runs the check, and returns the maximum delay until the next one, in nanoseconds. A check
         * that throws is retried.
         */
        long check();

        /** Whether the check must run on time. An urgent check must not allocate. */
        default boolean isUrgent() {
            return false;
        }
    }

    private final String threadName;

    private volatile Watch[] watches = new Watch[0];
    private volatile @Nullable Thread thread;

    /** Runs callbacks when the process cannot start another thread. */
    private volatile @Nullable ThreadPoolExecutor spareExecutor;

    private LossWatcher(String threadName) {
        this.threadName = threadName;
    }

    /** Returns the watcher that should run this watch. */
    public static LossWatcher of(Watch watch) {
        return watch.isUrgent() ? URGENT : SHARED;
    }

    public synchronized void add(Watch watch) {
        if (watches.length == 0) {
            try {
                start();
            } catch (OutOfMemoryError noThread) {
                thread = null;
                if (this == SHARED) {
                    throw noThread;
                }
                // The shared thread runs as long as any client is open.
                SHARED.add(watch);
                return;
            }
        }
        Watch[] newWatches = Arrays.copyOf(watches, watches.length + 1);
        newWatches[watches.length] = watch;
        watches = newWatches;
        LockSupport.unpark(thread);
    }

    private void start() {
        Thread watcher = ClientThreads.daemon(threadName, this::run);
        thread = watcher;
        watcher.start();
        if (this == SHARED) {
            startSpareThread();
        }
    }

    private void startSpareThread() {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        task -> ClientThreads.daemon("raft-lock-spare", task));
        executor.prestartCoreThread();
        spareExecutor = executor;
    }

    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    public synchronized void remove(Watch watch) {
        if (this == URGENT) {
            SHARED.remove(watch);
        }
        watches = Arrays.stream(watches).filter(each -> each != watch).toArray(Watch[]::new);
        if (watches.length == 0) {
            if (spareExecutor != null) {
                spareExecutor.shutdown();
                spareExecutor = null;
            }
            Thread oldThread = thread;
            thread = null;
            LockSupport.unpark(oldThread);
        }
    }

    /**
     * Runs the task on the prestarted spare thread. Returns false if that thread is unavailable.
     */
    boolean runOnSpareThread(Runnable task) {
        Executor executor = spareExecutor;
        if (executor == null) {
            return false;
        }
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError busy) {
            return false;
        }
    }

    private void run() {
        while (thread == Thread.currentThread()) {
            long delayNanos = PERIOD_NANOS;
            for (Watch watch : watches) {
                delayNanos = Math.min(delayNanos, check(watch));
            }
            // Clear any interrupt, or parking would return at once.
            boolean _ = Thread.interrupted();
            LockSupport.parkNanos(this, delayNanos);
        }
    }

    private static long check(Watch watch) {
        try {
            return watch.check();
        } catch (Throwable outOfResources) {
            return RETRY_NANOS;
        }
    }
}
