package io.raftlock.client;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 * blocked callbacks do not delay the others.
 */
final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    private final Loop loop;
    private final CallbackThreads ownThreads;
    private final Executor executor;

    /** What the loop has yet to hand over. Owned by the loop. */
    private List<Runnable> gathered = new ArrayList<>();

    Callbacks(Loop loop, String threadName, @Nullable Executor usersExecutor) {
        this.loop = loop;
        ownThreads = new CallbackThreads(task -> ClientThreads.daemon(threadName, task));
        executor = usersExecutor == null ? ownThreads : usersExecutor;
    }

    void run(Runnable usersCode) {
        Runnable guarded = new Guarded(usersCode);
        if (loop.inLoop()) {
            handOverLater(guarded);
        } else {
            handOver(guarded);
        }
    }

    /**
     * Hands over after the loop has read all input. Answers arrive together: handed over one by
     * one, each would wake a thread.
     */
    private void handOverLater(Runnable guarded) {
        gathered.add(guarded);
        if (gathered.size() == 1) {
            try {
                loop.execute(this::handOverGathered);
            } catch (RejectedExecutionException | Error closed) {
                handOverGathered();
            }
        }
    }

    private void handOverGathered() {
        List<Runnable> batch = gathered;
        gathered = new ArrayList<>();
        if (executor == ownThreads) {
            ownThreads.executeAll(batch);
        } else {
            batch.forEach(this::handOver);
        }
    }

    private void handOver(Runnable guarded) {
        try {
            executor.execute(guarded);
            if (executor instanceof ExecutorService service && service.isShutdown()) {
                // Some executors silently drop tasks after their shutdown.
                ownThreads.execute(guarded);
            }
        } catch (RuntimeException | Error refused) {
            // The user's executor is full, shut down, or has no thread: futures must still
            // complete.
            LOG.debug(
                    "the callback executor refused a task, which now runs on a thread of the client",
                    refused);
            ownThreads.execute(guarded);
        }
    }

    /**
     * Runs once, although an executor may throw, for example because it has no thread, and still
     * run the task. Never runs on the loop, on which all holds depend: some executors run tasks on
     * the calling thread when they are full.
     */
    private final class Guarded implements Runnable {
        private final Runnable usersCode;
        private final AtomicBoolean started = new AtomicBoolean();

        Guarded(Runnable usersCode) {
            this.usersCode = usersCode;
        }

        @Override
        public void run() {
            if (loop.inLoop()) {
                ownThreads.execute(this);
                return;
            }
            if (!started.compareAndSet(false, true)) {
                return;
            }
            try {
                usersCode.run();
            } catch (Throwable thrown) {
                // Throwable, because some languages throw checked exceptions without declaring
                // them.
                LOG.warn("a callback threw", thrown);
            }
        }
    }

    /** The client is closed: its own threads end as soon as they are idle. */
    void shutDown() {
        ownThreads.shutDown();
    }
}
