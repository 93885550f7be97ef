package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * An executor for callbacks that adds threads on demand. Short callbacks share one thread, since
 * waking another would cost more than running them. More threads start as soon as a callback
 * blocks, because that callback may be waiting for one that is still queued. Each blocked callback
 * thus has its own thread, and only the operating system limits their number. For use by any
 * thread.
 */
public final class CallbackThreads implements Executor {
    private static final ClientLog LOG = new ClientLog(CallbackThreads.class);
    private static final long IDLE_SECONDS = 10;

    /** The interval between checks for blocked runners while callbacks are queued. */
    private static final long CHECK_INTERVAL_MILLIS = 2;

    private static final long THREAD_START_RETRY_MILLIS = 100;

    /** The limit on runners for CPU-bound callbacks, which more threads would not speed up. */
    private static final int MAX_COMPUTING_RUNNERS = 1_000;

    /** A dedicated timer thread, because user code can run on the JDK's shared one and block it. */
    private final ScheduledThreadPoolExecutor timer;

    private final ThreadPoolExecutor pool;
    private final Predicate<Runnable> fallback;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

    /** Runners that will take the next callbacks: all except those found blocked. */
    private final Set<CallbackRunner> activeRunners = ConcurrentHashMap.newKeySet();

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
     * Creates an executor with a fallback.
     *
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

    /** Runs the task soon, even if all running tasks are blocked. */
    @Override
    public void execute(Runnable task) {
        queue.add(task);
        startRunnerOrScheduleCheck();
    }

    /**
     * Runs a batch of tasks. All are queued before a runner starts, so that the runner does not
     * find the queue empty in the middle of the batch.
     */
    void executeAll(List<? extends Runnable> tasks) {
        queue.addAll(tasks);
        startRunnerOrScheduleCheck();
        if (tasks.size() > 1) {
            // The first task may block, and there may be no later task to trigger a check.
            scheduleCheck(isCheckScheduled, CHECK_INTERVAL_MILLIS);
        }
    }

    private void startRunnerOrScheduleCheck() {
        CallbackRunner runner = newestRunner;
        if (activeRunners.isEmpty() && !isOutOfThreads) {
            boolean _ = startRunner();
        } else if (runner != null && runner.isWaiting()) {
            scheduleCheck(isImmediateCheckScheduled, 0);
        } else {
            scheduleCheck(isCheckScheduled, CHECK_INTERVAL_MILLIS);
        }
    }

    private boolean startRunner() {
        CallbackRunner runner = new CallbackRunner(queue, activeRunners, this::resume);
        activeRunners.add(runner);
        newestRunner = runner;
        try {
            pool.execute(runner);
            return true;
        } catch (Error noThread) {
            if (fallback.test(runner)) {
                return true;
            }
            isOutOfThreads = true;
            activeRunners.remove(runner);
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
     * Starts more runners if none will take the next callback soon. If all runners are blocked,
     * starts two for each one that this check found blocked, so that hundreds of blocking callbacks
     * all start within a few checks.
     */
    private void checkRunners() {
        int blockedCount = 0;
        int computingCount = 0;
        long now = System.nanoTime();
        for (CallbackRunner runner : activeRunners) {
            switch (runner.check(now)) {
                case BLOCKED -> blockedCount++;
                case COMPUTING -> computingCount++;
                case PROGRESSING -> {}
            }
        }
        int runnersToStart = 0;
        if (activeRunners.isEmpty()) {
            runnersToStart = Math.min(Math.max(1, 2 * blockedCount), queue.size());
        } else if (computingCount == activeRunners.size()
                && computingCount < MAX_COMPUTING_RUNNERS) {
            runnersToStart = 1;
        }
        isOutOfThreads = false;
        while (runnersToStart > 0 && startRunner()) {
            runnersToStart--;
        }
        scheduleCheck(isCheckScheduled, CHECK_INTERVAL_MILLIS);
    }

    /**
     * Starts a runner if callbacks are queued and no runner is active. That state arises if memory
     * or threads ran out, or if a callback arrived between a runner's last poll and its exit.
     */
    void resume() {
        if (!queue.isEmpty() && activeRunners.isEmpty()) {
            boolean _ = startRunner();
        }
    }

    /** From now on, threads end as soon as they are idle. */
    public void shutDown() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        timer.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
