package io.raftlock.server.raft.group;

import io.raftlock.thread.Daemons;

import java.util.concurrent.locks.LockSupport;

/** A reusable one-shot timer that runs a task on a dedicated thread. */
final class Alarm {
    private final Runnable task;
    private final Thread thread;

    private volatile long deadlineNanos;
    private volatile boolean isSet;
    private volatile boolean isStopped;

    Alarm(Runnable task, String threadName) {
        this.task = task;
        thread = Daemons.newThread(threadName, this::run);
    }

    void start() {
        thread.start();
    }

    /**
     * Sets the alarm, unless it is already set to an earlier time. Any thread may call this.
     *
     * @param deadlineNanos when to run the task, by {@link System#nanoTime}
     */
    synchronized void set(long deadlineNanos) {
        if (!isSet || deadlineNanos - this.deadlineNanos < 0) {
            this.deadlineNanos = deadlineNanos;
            isSet = true;
            LockSupport.unpark(thread);
        }
    }

    /**
     * Stops the thread: the task does not run after this returns. The task itself must not call
     * this method.
     */
    void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!isStopped) {
            long remainingNanos = isSet ? deadlineNanos - System.nanoTime() : Long.MAX_VALUE;
            if (remainingNanos > 0) {
                LockSupport.parkNanos(this, remainingNanos);
            } else {
                // Clear the flag first, as the task may set the alarm again.
                isSet = false;
                task.run();
            }
        }
    }
}
