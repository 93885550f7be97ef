package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Runs callbacks on one thread while they are short, since waking another thread costs more than
 * running them. Starts more threads as soon as a callback blocks, because it may be waiting for one
 * that is queued behind it. So there are as many threads as blocked callbacks, limited only by the
 * system. For use by any thread.
 */
public final class CallbackThreads implements Executor {
    private static final ClientLog LOG = new ClientLog(CallbackThreads.class);
    private static final long IDLE_SECONDS = 10;

    /** Interval between two checks for blocked runners, while callbacks wait. */
    private static final long CHECK_MILLIS = 2;

    private static final long THREAD_START_RETRY_MILLIS = 100;

    /** The limit on runners for CPU-bound callbacks, which more threads would not speed up. */
    private static final int MAX_COMPUTING = 1_000;

    /** A dedicated timer thread, because user code can run on the JDK's shared one and block it. */
    private final ScheduledThreadPoolExecutor timer;

    private final ThreadPoolExecutor pool;
    private final Predicate<Runnable> fallback;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** Runners that will take the next callbacks: all except those found blocked. */
    private final Set<CallbackRunner> servingRunners = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
    private final AtomicBoolean isImmediateCheckScheduled = new AtomicBoolean();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile @Nullable CallbackRunner newestRunner;

    /**
     * Whether a thread failed to start. Stays set until the next check, because trying again for
     * every callback would be slow.
     */
    private volatile boolean isOutOfThreads;

    public CallbackThreads(ThreadFactory factory) {
        this(factory, task -> false);
    }

    /**
     * @param fallback runs a task for which no thread can be started, and returns whether it
     *     accepted the task
     */
    CallbackThreads(ThreadFactory factory, Predicate<Runnable> fallback) {
        this.fallback = fallback;
        pool =
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        factory);
        timer = new ScheduledThreadPoolExecutor(1, factory);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Runs the task soon, even if all others block. */
    @Override
    public void execute(Runnable task) {
        queue.add(task);
        serveWaiting();
    }

    /**
     * Queues all tasks before it wakes a runner, which would otherwise find the queue empty between
     * two of them.
     */
    void executeAll(List<? extends Runnable> tasks) {
        queue.addAll(tasks);
        serveWaiting();
        if (tasks.size() > 1) {
            // The first task may block, and there may be no later task to trigger a check.
            scheduleCheck(isCheckScheduled, CHECK_MILLIS);
        }
    }

    private void serveWaiting() {
        CallbackRunner runner = newestRunner;
        if (servingRunners.isEmpty() && !isOutOfThreads) {
            boolean unused = startRunner();
        } else if (runner != null && runner.isWaiting()) {
            scheduleCheck(isImmediateCheckScheduled, 0);
        } else {
            scheduleCheck(isCheckScheduled, CHECK_MILLIS);
        }
    }

    private boolean startRunner() {
        CallbackRunner runner = new CallbackRunner(queue, servingRunners, this::resume);
        servingRunners.add(runner);
        newestRunner = runner;
        try {
            pool.execute(runner);
            return true;
        } catch (Error noThread) {
            if (fallback.test(runner)) {
                return true;
            }
            isOutOfThreads = true;
            servingRunners.remove(runner);
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn(
                        "{} callbacks are blocked and no more threads can be started: other callbacks wait until one of them ends",
                        pool.getPoolSize(),
                        noThread);
            }
            scheduleCheck(isCheckScheduled, THREAD_START_RETRY_MILLIS);
            return false;
        }
    }

    private void scheduleCheck(AtomicBoolean isScheduled, long delayMillis) {
        if (!queue.isEmpty() && isScheduled.compareAndSet(false, true)) {
            try {
                Future<?> unused =
                        timer.schedule(
                                () -> {
                                    isScheduled.set(false);
                                    checkRunners();
                                },
                                delayMillis,
                                TimeUnit.MILLISECONDS);
            } catch (Error noThread) {
                // The next callback tries again.
                isScheduled.set(false);
            }
        }
    }

    /**
     * Starts more runners if none will take the next callback soon: twice as many as were found
     * blocked in this check, so that hundreds of blocking callbacks all start within a few checks.
     */
    private void checkRunners() {
        int blockedCount = 0;
        int computingCount = 0;
        long now = System.nanoTime();
        for (CallbackRunner runner : servingRunners) {
            switch (runner.check(now)) {
                case BLOCKED -> blockedCount++;
                case COMPUTING -> computingCount++;
                case SERVING -> {}
            }
        }
        int runnersToStart = 0;
        if (servingRunners.isEmpty()) {
            runnersToStart = Math.min(Math.max(1, 2 * blockedCount), queue.size());
        } else if (computingCount == servingRunners.size() && computingCount < MAX_COMPUTING) {
            runnersToStart = 1;
        }
        isOutOfThreads = false;
        while (runnersToStart > 0 && startRunner()) {
            runnersToStart--;
        }
        scheduleCheck(isCheckScheduled, CHECK_MILLIS);
    }

    /**
     * Runs callbacks that were stranded for lack of memory or threads, or because they arrived
     * between a runner's last poll of the queue and its exit.
     */
    void resume() {
        if (!queue.isEmpty() && servingRunners.isEmpty()) {
            boolean unused = startRunner();
        }
    }

    /** From now on, threads end as soon as they are idle. */
    public void shutDown() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        timer.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
