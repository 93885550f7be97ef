package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * A loop that restarts its client when a task throws, because the client's state may then be half
 * updated. For use by any thread, like any {@link Loop}.
 *
 * <p>A failure ends the current {@link Generation} without allocating anything. The restart needs
 * memory, so it is tried again until it succeeds. No other task runs before the restart, and each
 * attempt fails the pending calls, so that no caller waits for a client that cannot restart.
 */
public final class SupervisedLoop implements Loop {
    private static final ClientLog LOG = new ClientLog(SupervisedLoop.class);

    /**
     * The amount of memory that must be free before a restart is attempted. A restart on a full
     * heap could make a class fail to initialize, and that class would stay unusable.
     */
    private static final int HEADROOM_BYTES = 256 * 1024;

    private final Loop loop;
    private final Throwable threadDeath = new ThreadDied();
    private final Runnable onThreadDeath = this::recordThreadDeath;
    private final Runnable restartTask = this::restartIfFailed;
    private final LossWatcher.Watch healthCheck = this::checkHealth;
    private final AwaitedCalls awaitedCalls = new AwaitedCalls();
    private volatile Generation currentGeneration = new Generation();
    private volatile Runnable restart = () -> {};
    private volatile boolean isShutDown;

    /** Keeps repeated restart failures from being logged again. Owned by the loop. */
    private boolean lastRestartFailed;

    /**
     * The period from a start or restart of the client to its next internal failure. Timers,
     * connections and leases end with the generation in which they were created.
     */
    public final class Generation {
        private volatile @Nullable Throwable failure;

        /** Returns the failure that ended this generation, or null. */
        public @Nullable Throwable failure() {
            return failure;
        }

        public boolean hasFailed() {
            return failure != null;
        }

        /** Runs the task, unless this generation has ended. Must be called on the loop. */
        public void run(Runnable task) {
            if (failure == null) {
                try {
                    task.run();
                } catch (Throwable thrown) {
                    fail(thrown);
                }
            }
        }

        /** Ends this generation, and schedules a restart of the client. Never throws. */
        public void fail(Throwable cause) {
            end(cause);
            try {
                loop.execute(restartTask);
            } catch (Throwable notPosted) {
                // The next health check tries again, unless the client is closed.
            }
        }

        private void end(Throwable cause) {
            if (failure == null) {
                failure = cause;
            }
        }
    }

    /**
     * Reports that the loop's thread has died. The instance is preallocated. It has no stack trace,
     * because a stack trace would retain the classes of the code that created the client.
     */
    private static final class ThreadDied extends Exception {
        private static final long serialVersionUID = 1;

        ThreadDied() {
            super(
                    "its I/O thread died, most likely because the JVM ran out of memory",
                    null,
                    false,
                    false);
        }
    }

    public SupervisedLoop(Loop loop) {
        this.loop = loop;
    }

    /**
     * Starts the supervision.
     *
     * @param restartClient replaces the client's state, on the loop; retried if it throws
     */
    public void start(Runnable restartClient) {
        restart = restartClient;
        loop.watch(healthCheck);
    }

    public Generation generation() {
        return currentGeneration;
    }

    /**
     * Runs the first step of a call on the loop, unless the call has completed or been abandoned by
     * then.
     *
     * @param onFailure fails the promise if the client restarts first
     * @throws RejectedExecutionException after {@link #shutDown}
     */
    public void submit(CallPromise<?> promise, Consumer<Throwable> onFailure, Runnable step) {
        AwaitedCalls.Entry call = awaitedCalls.add(promise, onFailure);
        try {
            loop.execute(
                    () -> {
                        restartIfFailed();
                        if (!promise.isSettled()) {
                            currentGeneration.run(step);
                        }
                    });
        } catch (RejectedExecutionException closed) {
            call.remove();
            throw closed;
        }
    }

    /** Runs the task on the loop, or drops it if the client has failed and cannot restart yet. */
    @Override
    public void execute(Runnable task) {
        loop.execute(
                () -> {
                    restartIfFailed();
                    currentGeneration.run(task);
                });
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
        Generation generation = currentGeneration;
        return loop.schedule(() -> generation.run(task), delayNanos);
    }

    private void recordThreadDeath() {
        currentGeneration.end(threadDeath);
    }

    private long checkHealth() {
        loop.replaceDeadThread(onThreadDeath);
        loop.catchUpTimers();
        if (currentGeneration.hasFailed() && !isShutDown) {
            loop.execute(restartTask);
        }
        return Long.MAX_VALUE; // Check again at the watcher's regular interval.
    }

    private void restartIfFailed() {
        Throwable cause = currentGeneration.failure;
        if (cause == null) {
            return;
        }
        try {
            // Throws OutOfMemoryError, which postpones the restart, if the heap is still full.
            byte[] _ = new byte[HEADROOM_BYTES];
            // Fail only the calls that are pending now. Later calls, such as a retry by a caller
            // that this failure wakes, belong to the next generation.
            List<AwaitedCalls.Entry> calls = awaitedCalls.all();
            currentGeneration = new Generation();
            Throwable restartFailure = tryRestart(cause);
            calls.forEach(call -> call.fail(cause));
            logRestartResult(cause, restartFailure);
        } catch (Throwable secondFailure) {
            currentGeneration.end(cause);
        }
    }

    /** Tries to restart the client. Returns the failure, or null on success. */
    private @Nullable Throwable tryRestart(Throwable cause) {
        try {
            restart.run();
            return null;
        } catch (Throwable restartFailure) {
            currentGeneration.end(cause);
            return restartFailure;
        }
    }

    private void logRestartResult(Throwable cause, @Nullable Throwable restartFailure) {
        if (isShutDown && cause instanceof RejectedExecutionException) {
            return;
        }
        if (restartFailure == null) {
            LOG.warn(
                    "the client failed internally and has restarted; its locks are lost, and become free when its session expires",
                    cause);
        } else if (!lastRestartFailed) {
            LOG.warn(
                    "the client failed internally ({}) and cannot restart; its locks are lost and its calls fail. If this persists, restart the application",
                    cause.toString(),
                    restartFailure);
        }
        lastRestartFailed = restartFailure != null;
    }

    @Override
    public void shutDown() {
        isShutDown = true;
        loop.execute(restartTask);
        loop.unwatch(healthCheck);
        loop.shutDown();
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public boolean inLoop() {
        return loop.inLoop();
    }

    @Override
    public void park(Object blocker, long nanos) {
        loop.park(blocker, nanos);
    }

    @Override
    public void unpark(Thread thread) {
        loop.unpark(thread);
    }

    @Override
    public void startThread(String name, Runnable task) {
        loop.startThread(name, task);
    }

    @Override
    public void watch(LossWatcher.Watch watch) {
        loop.watch(watch);
    }

    @Override
    public void unwatch(LossWatcher.Watch watch) {
        loop.unwatch(watch);
    }
}
