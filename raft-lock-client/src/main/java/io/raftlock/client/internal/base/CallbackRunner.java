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

    private final Queue<Runnable> waiting;
    private final Set<CallbackRunner> serving;
    private final Runnable onEnd;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Runnable running;
    private volatile boolean isSuspended;
    private @Nullable Runnable observed;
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
     * @param serving contains this runner until it ends, except while it is blocked
     */
    CallbackRunner(Queue<Runnable> waiting, Set<CallbackRunner> serving, Runnable onEnd) {
        this.waiting = waiting;
        this.serving = serving;
        this.onEnd = onEnd;
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
                running = next;
                next.run();
                // An interrupt was meant for this callback, not for the next one.
                boolean unused = Thread.interrupted();
                if (isSuspended) {
                    isSuspended = false;
                    serving.add(this);
                }
            }
        } finally {
            running = null;
            serving.remove(this);
            onEnd.run();
        }
    }

    /** Whether its callback is sleeping or waiting for another thread. */
    boolean isWaiting() {
        Thread runner = thread;
        if (running == null || runner == null) {
            return false;
        }
        return switch (runner.getState()) {
            case WAITING, TIMED_WAITING, BLOCKED -> true;
            case NEW, RUNNABLE, TERMINATED -> false;
        };
    }

    /** Returns its state, and removes it from the serving runners if it is blocked. */
    State check(long nowNanos) {
        Runnable now = running;
        if (now == null) {
            return State.SERVING;
        }
        if (now != observed) {
            observed = now;
            observedSinceNanos = nowNanos;
        }
        boolean isLong = nowNanos - observedSinceNanos >= SHORT_NANOS;
        if (isWaiting() || (isLong && isInSystemCall())) {
            serving.remove(this);
            isSuspended = true;
            return State.BLOCKED;
        }
        return isLong ? State.COMPUTING : State.SERVING;
    }

    /**
     * Whether the thread is in a native call such as a socket read, which Java reports as runnable.
     */
    private boolean isInSystemCall() {
        Thread runner = thread;
        StackTraceElement[] stack =
                runner == null ? new StackTraceElement[0] : runner.getStackTrace();
        return stack.length > 0 && stack[0].isNativeMethod();
    }
}
