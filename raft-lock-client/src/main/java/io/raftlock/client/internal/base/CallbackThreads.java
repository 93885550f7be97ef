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
 * they do. Starts more threads as soon as one blocks, because it may wait for callbacks behind it.
 * So there are as many threads as blocked callbacks, limited only by the system. For use by any
 * thread.
 */
public final class CallbackThreads implements Executor {
    private static final ClientLog LOG = new ClientLog(CallbackThreads.class);
    private static final long IDLE_SECONDS = 10;

    /** Interval between two checks for blocked runners, while callbacks wait. */
    private static final long CHECK_MILLIS = 2;

    private static final long OUT_OF_THREADS_MILLIS = 100;

    /** The limit on runners for CPU-bound callbacks, which more threads would not speed up. */
    private static final int MAX_COMPUTING = 1_000;

    /** A dedicated timer thread, because user code can run on the JDK's shared one and block it. */
    private final ScheduledThreadPoolExecutor timer;

    private final ThreadPoolExecutor pool;
    private final Predicate<Runnable> spare;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** Runners that will take the next callbacks: all except those found blocked. */
    private final Set<CallbackRunner> serving = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isCheckDue = new AtomicBoolean();
    private final AtomicBoolean isPromptCheckDue = new AtomicBoolean();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile @Nullable CallbackRunner newest;

    /**
     * Set until the next check, because trying to start a thread for every callback would be slow.
     */
    private volatile boolean isOutOfThreads;

    public CallbackThreads(ThreadFactory factory) {
        this(factory, task -> false);
    }

    /**
     * @param spare runs a task for which no thread can be started, and returns whether it accepted
     *     the task
     */
    CallbackThreads(ThreadFactory factory, Predicate<Runnable> spare) {
        this.spare = spare;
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
        waiting.add(task);
        serveWaiting();
    }

    /**
     * Queues all tasks before it wakes a runner, which would otherwise run dry between two of them.
     */
    void executeAll(List<? extends Runnable> tasks) {
        waiting.addAll(tasks);
        serveWaiting();
        if (tasks.size() > 1) {
            // The first task may block, and there may be no later task to trigger a check.
            scheduleCheck(isCheckDue, CHECK_MILLIS);
        }
    }

    private void serveWaiting() {
        CallbackRunner latest = newest;
        if (serving.isEmpty() && !isOutOfThreads) {
            boolean unused = startRunner();
        } else if (latest != null && latest.isWaiting()) {
            scheduleCheck(isPromptCheckDue, 0);
        } else {
            scheduleCheck(isCheckDue, CHECK_MILLIS);
        }
    }

    private boolean startRunner() {
        CallbackRunner runner = new CallbackRunner(waiting, serving, this::resume);
        serving.add(runner);
        newest = runner;
        try {
            pool.execute(runner);
            return true;
        } catch (Error noThread) {
            if (spare.test(runner)) {
                return true;
            }
            isOutOfThreads = true;
            serving.remove(runner);
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn(
                        "{} callbacks are blocked and no more threads can be started: other callbacks wait until one of them ends",
                        pool.getPoolSize(),
                        noThread);
            }
            scheduleCheck(isCheckDue, OUT_OF_THREADS_MILLIS);
            return false;
        }
    }

    private void scheduleCheck(AtomicBoolean isDue, long delayMillis) {
        if (!waiting.isEmpty() && isDue.compareAndSet(false, true)) {
            try {
                Future<?> unused =
                        timer.schedule(
                                () -> {
                                    isDue.set(false);
                                    checkRunners();
                                },
                                delayMillis,
                                TimeUnit.MILLISECONDS);
            } catch (Error noThread) {
                // The next callback tries again.
                isDue.set(false);
            }
        }
    }

    /**
     * Starts more runners if none will take the next callback soon: twice as many as were found
     * blocked in this check, so that hundreds of blocking callbacks all start within a few checks.
     */
    private void checkRunners() {
        int blocked = 0;
        int computing = 0;
        long now = System.nanoTime();
        for (CallbackRunner runner : serving) {
            switch (runner.check(now)) {
                case BLOCKED -> blocked++;
                case COMPUTING -> computing++;
                case SERVING -> {}
            }
        }
        int missing = 0;
        if (serving.isEmpty()) {
            missing = Math.min(Math.max(1, 2 * blocked), waiting.size());
        } else if (computing == serving.size() && computing < MAX_COMPUTING) {
            missing = 1;
        }
        isOutOfThreads = false;
        while (missing > 0 && startRunner()) {
            missing--;
        }
        scheduleCheck(isCheckDue, CHECK_MILLIS);
    }

    /**
     * Runs callbacks that were stranded for lack of memory or threads, or because they arrived
     * between a runner's last poll of the queue and its exit.
     */
    void resume() {
        if (!waiting.isEmpty() && serving.isEmpty()) {
            boolean unused = startRunner();
        }
    }

    /** From now on, threads end as soon as they are idle. */
    public void shutDown() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        timer.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
