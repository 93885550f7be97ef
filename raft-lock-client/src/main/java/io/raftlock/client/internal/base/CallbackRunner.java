package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A worker of {@link CallbackThreads} that runs queued callbacks until the queue is empty. Other
 * threads may call {@link #check}, but not concurrently.
 */
final class CallbackRunner implements Runnable {
    /**
     * The time after which a callback counts as long-running. Waiting for a shorter callback is
     * cheaper than starting another thread.
     */
    private static final long LONG_RUNNING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Queue<Runnable> queue;
    private final Set<CallbackRunner> activeRunners;
    private final Runnable onExit;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Runnable currentCallback;

    /** Whether a check found this runner blocked, and removed it from {@link #activeRunners}. */
    private volatile boolean wasFoundBlocked;

    /** The callback that was running at the last check. */
    private @Nullable Runnable observedCallback;

    private long observedSinceNanos;

    /** What the runner is doing. */
    enum State {
        /** The runner will take the next callback soon. */
        PROGRESSING,
        /** The current callback is blocked, and may be waiting for one that is still queued. */
        BLOCKED,
        /** The current callback is long-running, but not blocked. */
        COMPUTING
    }

    /**
     * Creates a runner.
     *
     * @param activeRunners the shared set of runners that have neither exited nor been found
     *     blocked
     */
    CallbackRunner(Queue<Runnable> queue, Set<CallbackRunner> activeRunners, Runnable onExit) {
        this.queue = queue;
        this.activeRunners = activeRunners;
        this.onExit = onExit;
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
                currentCallback = next;
                next.run();
                // An interrupt was meant for this callback, not for the next one.
                boolean _ = Thread.interrupted();
                if (wasFoundBlocked) {
                    wasFoundBlocked = false;
                    activeRunners.add(this);
                }
            }
        } finally {
            currentCallback = null;
            activeRunners.remove(this);
            onExit.run();
        }
    }

    /** Whether the current callback is sleeping or waiting for another thread. */
    boolean isWaiting() {
        Thread runnerThread = thread;
        if (currentCallback == null || runnerThread == null) {
            return false;
        }
        return switch (runnerThread.getState()) {
            case WAITING, TIMED_WAITING, BLOCKED -> true;
            case NEW, RUNNABLE, TERMINATED -> false;
        };
    }

    /** Returns this runner's state, and removes a blocked runner from {@link #activeRunners}. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    State check(long nowNanos) {
        Runnable callback = currentCallback;
        if (callback == null) {
            return State.PROGRESSING;
        }
        if (callback != observedCallback) {
            observedCallback = callback;
            observedSinceNanos = nowNanos;
        }
        boolean isLongRunning = nowNanos - observedSinceNanos >= LONG_RUNNING_NANOS;
        if (isWaiting() || (isLongRunning && isInSystemCall())) {
            activeRunners.remove(this);
            wasFoundBlocked = true;
            return State.BLOCKED;
        }
        return isLongRunning ? State.COMPUTING : State.PROGRESSING;
    }

    /**
     * Whether the thread is in a native call such as a socket read, which Java reports as runnable.
     */
    private boolean isInSystemCall() {
        Thread runnerThread = thread;
        StackTraceElement[] stack =
                runnerThread == null ? new StackTraceElement[0] : runnerThread.getStackTrace();
        return stack.length > 0 && stack[0].isNativeMethod();
    }
}
