package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;

import java.util.concurrent.TimeUnit;

/**
 * One timer for a task that compares times: the task runs again when the earliest deadline that it
 * has asked about passes. Owned by the loop.
 */
final class Alarm {
    /** A timer that fires later than this shows that the loop was paused, or is overloaded. */
    private static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Loop loop;
    private final Runnable task;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isSet;
    private long dueNanos;
    private boolean isLagging;

    Alarm(Loop loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    long nowNanos() {
        return loop.nanoTime();
    }

    /** Whether the deadline has passed. If not, the task runs by then. */
    boolean hasPassed(long deadlineNanos) {
        boolean hasPassed = loop.nanoTime() - deadlineNanos >= 0;
        if (!hasPassed) {
            ringBy(deadlineNanos);
        }
        return hasPassed;
    }

    /**
     * Whether answers may be waiting for the loop to read them. If so, the task runs again soon.
     */
    boolean isLagging() {
        if (isLagging) {
            ringBy(loop.nanoTime() + MAX_LAG_NANOS);
        }
        return isLagging;
    }

    void ringBy(long deadlineNanos) {
        if (!isSet || deadlineNanos - dueNanos < 0) {
            timer.cancel();
            isSet = true;
            dueNanos = deadlineNanos;
            timer = loop.schedule(this::ring, Math.max(0, deadlineNanos - loop.nanoTime()));
        }
    }

    void cancel() {
        timer.cancel();
        isSet = false;
    }

    private void ring() {
        isSet = false;
        isLagging = loop.nanoTime() - dueNanos > MAX_LAG_NANOS;
        task.run();
    }
}
