package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs user code, never on the loop, and logs what it throws. For use by any thread.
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
            handOverLater(callback);
        } else {
            handOver(callback);
        }
    }

    /** Runs a listener of the session or of an election, ahead of other callbacks. */
    public void runEvent(Runnable userCode) {
        handOver(new GuardedCallback(userCode, eventThreads));
    }

    /**
     * Defers dispatch until the loop has read all input. Responses arrive in batches, and
     * dispatching their callbacks one by one would wake a thread for each.
     */
    private void handOverLater(GuardedCallback callback) {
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
     * Dispatches the callbacks that the loop has collected. Can be retried if it throws. Loop
     * thread.
     */
    public void handOverGathered() {
        if (batch.isEmpty()) {
            return;
        }
        if (userExecutor == null) {
            callbackThreads.executeAll(batch);
        } else {
            batch.forEach(this::handOver);
        }
        batch = new ArrayList<>();
    }

    /** Runs callbacks that were stranded for lack of memory or threads. */
    public void resume() {
        eventThreads.resume();
        callbackThreads.resume();
    }

    private void handOver(GuardedCallback callback) {
        if (userExecutor != null && ClientThreads.isCurrent()) {
            // The executor is application code too, and may block when it is full.
            callback.threads.execute(() -> submit(callback));
        } else {
            submit(callback);
        }
    }

    private void submit(GuardedCallback callback) {
        Executor executor = userExecutor == null ? callback.threads : userExecutor;
        try {
            executor.execute(callback);
            if (executor instanceof ExecutorService service && service.isShutdown()) {
                // Some executors silently drop tasks after their shutdown.
                callback.threads.execute(callback);
            }
        } catch (RuntimeException | Error rejection) {
            // The user's executor is full, shut down, or has no thread: futures must still
            // complete.
            LOG.debug(
                    "the callback executor refused a task, which now runs on a thread of the client",
                    rejection);
            callback.threads.execute(callback);
        }
    }

    /**
     * A callback that runs at most once, and never on the loop, on which all holds depend. Both
     * properties must be enforced here: an executor may throw, for example for lack of a thread,
     * and still run the task, and some executors run tasks on the calling thread when they are
     * saturated.
     */
    private final class GuardedCallback implements Runnable {
        private final Runnable userCode;

        /** The threads that run the callback if the user's executor does not. */
        private final CallbackThreads threads;

        private final AtomicBoolean started = new AtomicBoolean();

        GuardedCallback(Runnable userCode, CallbackThreads threads) {
            this.threads = threads;
            this.userCode = userCode;
        }

        @Override
        public void run() {
            if (loop.inLoop()) {
                threads.execute(this);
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
