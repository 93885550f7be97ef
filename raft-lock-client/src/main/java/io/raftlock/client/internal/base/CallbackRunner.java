package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs waiting callbacks one after the other until there are none left. Other threads may check its
 * state, one at a time.
 */
final class CallbackRunner implements Runnable {
    /**
     * Starting another thread costs more than waiting for a callback that ends sooner than this.
     */
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Queue<Runnable> queue;
    private final Set<CallbackRunner> servingRunners;
    private final Runnable onEnd;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Runnable currentCallback;

    /** Whether a check found this runner blocked, and removed it from the serving runners. */
    private volatile boolean isSuspended;

    /** The callback that was running at the last check. */
    private @Nullable Runnable observedCallback;

    private long observedSinceNanos;

    /** What the runner is doing. */
    enum State {
        /** It will take the next callback soon. */
        SERVING,
        /** Its callback is blocked, possibly on a callback that is queued behind it. */
        BLOCKED,
        COMPUTING
    }

    /**
     * @param servingRunners contains this runner until it ends, except while it is blocked
     */
    CallbackRunner(Queue<Runnable> queue, Set<CallbackRunner> servingRunners, Runnable onEnd) {
        this.queue = queue;
        this.servingRunners = servingRunners;
        this.onEnd = onEnd;
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
                currentCallback = next;
                next.run();
                // An interrupt was meant for this callback, not for the next one.
                boolean unused = Thread.interrupted();
                if (isSuspended) {
                    isSuspended = false;
                    servingRunners.add(this);
                }
            }
        } finally {
            currentCallback = null;
            servingRunners.remove(this);
            onEnd.run();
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

    /** Returns this runner's state, and removes it from the serving runners if it is blocked. */
    State check(long nowNanos) {
        Runnable callback = currentCallback;
        if (callback == null) {
            return State.SERVING;
        }
        if (callback != observedCallback) {
            observedCallback = callback;
            observedSinceNanos = nowNanos;
        }
        boolean isLongRunning = nowNanos - observedSinceNanos >= SHORT_NANOS;
        if (isWaiting() || (isLongRunning && isInSystemCall())) {
            servingRunners.remove(this);
            isSuspended = true;
            return State.BLOCKED;
        }
        return isLongRunning ? State.COMPUTING : State.SERVING;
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
