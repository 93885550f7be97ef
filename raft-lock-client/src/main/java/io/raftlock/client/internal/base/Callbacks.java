package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs user code, never on the event loop, and logs any exception that the code throws. For use by
 * any thread.
 *
 * <p>Without an executor from the user, callbacks run on daemon threads: as many as needed so that
 * blocked callbacks do not delay the others. Session listeners and election observers have a
 * separate pool, because the callback pool can need seconds to start thousands of threads.
 */
public final class Callbacks {
    private static final ClientLog LOG = new ClientLog(Callbacks.class);

    private final Loop loop;
    private final CallbackThreads callbackThreads;
    private final CallbackThreads eventThreads;
    private final @Nullable Executor userExecutor;

    /** The callbacks that the loop has yet to dispatch. Owned by the loop. */
    private List<GuardedCallback> batch = new ArrayList<>();

    public Callbacks(Loop loop, String threadName, @Nullable Executor userExecutor) {
        this.loop = loop;
        callbackThreads =
                new CallbackThreads(
                        task -> ClientThreads.daemon(threadName, task),
                        LossWatcher.SHARED::runOnSpareThread);
        eventThreads =
                new CallbackThreads(
                        task -> ClientThreads.daemon(threadName + "-event", task),
                        LossWatcher.SHARED::runOnSpareThread);
        this.userExecutor = userExecutor;
    }

    public void run(Runnable userCode) {
        GuardedCallback callback = new GuardedCallback(userCode, callbackThreads);
        if (loop.inLoop()) {
            addToBatch(callback);
        } else {
            dispatch(callback);
        }
    }

    /**
     * Runs a session listener or an election observer. It is dispatched at once, and does not queue
     * behind ordinary callbacks in the client's own pool.
     */
    public void runEvent(Runnable userCode) {
        dispatch(new GuardedCallback(userCode, eventThreads));
    }

    /**
     * Returns threads for the client's own tasks that may block. These must not depend on the
     * user's executor, which the work that they stop may be occupying.
     */
    public Executor ownThreads() {
        return eventThreads;
    }

    /**
     * Defers dispatch until the loop has read all input. Responses arrive in batches, and
     * dispatching their callbacks one by one would wake a thread for each.
     */
    private void addToBatch(GuardedCallback callback) {
        batch.add(callback);
        if (batch.size() == 1) {
            try {
                loop.execute(this::handOverGathered);
            } catch (RejectedExecutionException closed) {
                handOverGathered();
            }
        }
    }

    /**
     * Submits the callbacks gathered by {@link #addToBatch} to their executor. Must be called on
     * the loop, and can be retried if it throws.
     */
    public void handOverGathered() {
        if (batch.isEmpty()) {
            return;
        }
        if (userExecutor == null) {
            callbackThreads.executeAll(batch);
        } else {
            batch.forEach(this::dispatch);
        }
        batch = new ArrayList<>();
    }

    /** Runs callbacks that are still queued because memory or threads ran out. */
    public void resume() {
        eventThreads.resume();
        callbackThreads.resume();
    }

    private void dispatch(GuardedCallback callback) {
        if (userExecutor != null && ClientThreads.isCurrent()) {
            // The executor is application code too, and may block when it is full.
            callback.clientExecutor.execute(() -> submit(callback));
        } else {
            submit(callback);
        }
    }

    private void submit(GuardedCallback callback) {
        Executor executor = userExecutor == null ? callback.clientExecutor : userExecutor;
        try {
            executor.execute(callback);
            if (executor instanceof ExecutorService service && service.isShutdown()) {
                // Some executors silently drop tasks after their shutdown.
                callback.clientExecutor.execute(callback);
            }
        } catch (RuntimeException | Error rejection) {
            // The user's executor is full, shut down, or has no thread: futures must still
            // complete.
            LOG.debug(
                    "the callback executor refused a task, which now runs on a thread of the client",
                    rejection);
            callback.clientExecutor.execute(callback);
        }
    }

    /**
     * A callback that runs at most once, and never on the event loop, where blocking would endanger
     * every held lock. The user's executor guarantees neither property: it may throw (for example,
     * for lack of a thread) and still run the task, or run the task on the calling thread when
     * saturated.
     */
    private final class GuardedCallback implements Runnable {
        private final Runnable userCode;

        /** The threads that run the callback if the user's executor does not. */
        private final CallbackThreads clientExecutor;

        private final AtomicBoolean started = new AtomicBoolean();

        GuardedCallback(Runnable userCode, CallbackThreads clientExecutor) {
            this.clientExecutor = clientExecutor;
            this.userCode = userCode;
        }

        @Override
        public void run() {
            if (loop.inLoop()) {
                clientExecutor.execute(this);
                return;
            }
            if (!started.compareAndSet(false, true)) {
                return;
            }
            try {
                userCode.run();
            } catch (Throwable thrown) {
                // Throwable, because some languages throw checked exceptions without declaring
                // them.
                LOG.warn("a callback threw an exception", thrown);
            }
        }
    }

    /** Lets the client's own threads end as soon as they are idle. */
    public void shutDown() {
        callbackThreads.shutDown();
        eventThreads.shutDown();
    }
}
