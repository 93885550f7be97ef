package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Loop;

/**
 * One timer for a task that compares times: the task runs again when the earliest deadline that it
 * has asked about passes. Owned by the loop.
 */
final class Alarm {
    private final Loop loop;
    private final Runnable task;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isSet;
    private long dueNanos;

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
        task.run();
    }
}
