package io.raftlock.client.internal.base;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * The event loop: the one thread that owns a client's state. Also provides the monotonic clock, and
 * the means for other threads to wait. Tests use a simulated loop.
 */
public interface Loop {

    /** Returns the time of the monotonic clock, which includes suspends. Thread-safe. */
    long nanoTime();

    /**
     * Runs the task on the loop, after all earlier ones. Thread-safe.
     *
     * @throws RejectedExecutionException after {@link #shutDown}
     */
    void execute(Runnable task);

    /** Like {@link #execute}, for a task that is pointless once the client is closed. */
    default void executeUnlessShutDown(Runnable task) {
        try {
            execute(task);
        } catch (RejectedExecutionException closed) {
            // All holds have ended with their session.
        }
    }

    /** Runs the task on the loop after the delay. Loop thread only. */
    Timer schedule(Runnable task, long delayNanos);

    /** Whether the caller is on the loop, where nothing may block. Thread-safe. */
    boolean inLoop();

    /** Runs the tasks submitted so far, then stops the loop. Thread-safe. */
    void shutDown();

    /**
     * Blocks the calling thread until it is unparked or interrupted, or the time is up. May return
     * earlier.
     *
     * @param nanos {@link Long#MAX_VALUE} for no limit
     */
    default void park(Object blocker, long nanos) {
        if (nanos == Long.MAX_VALUE) {
            LockSupport.park(blocker);
        } else {
            LockSupport.parkNanos(blocker, nanos);
        }
    }

    /** Ends the thread's current or next {@link #park}. Thread-safe. */
    default void unpark(Thread thread) {
        LockSupport.unpark(thread);
    }

    /** Starts a new thread for a task that may block. Thread-safe. */
    default void startThread(String name, Runnable task) {
        ClientThreads.daemon(name, task).start();
    }

    /**
     * Checks that the caller is not on the loop, where a blocking call would stall the whole
     * client.
     *
     * @throws IllegalStateException if this is the loop thread
     */
    default void requireOffLoop() {
        if (inLoop()) {
            throw new IllegalStateException(
                    "a blocking call was made on the client's I/O thread; give the client a"
                            + " callback executor that does not run tasks in the calling thread");
        }
    }

    /**
     * Registers a periodic check with a {@link LossWatcher}, until {@link #unwatch}. Thread-safe.
     */
    default void watch(LossWatcher.Watch watch) {}

    default void unwatch(LossWatcher.Watch watch) {}

    /**
     * Replaces the loop's thread if it has died. The dead thread's tasks and timers are lost.
     * Called from a {@link LossWatcher.Watch}.
     *
     * @param onDeath runs before any task can reach the new thread
     */
    default void replaceDeadThread(Runnable onDeath) {}

    /**
     * Shortens the timers by the time for which the machine was suspended since the last call.
     * Called from a {@link LossWatcher.Watch}.
     */
    default void catchUpTimers() {}

    /** A scheduled task. */
    interface Timer {
        Timer NONE = () -> {};

        /** Cancels the task, unless it has already run. Loop thread only. */
        void cancel();
    }
}
