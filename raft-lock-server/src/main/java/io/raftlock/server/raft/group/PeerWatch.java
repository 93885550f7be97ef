package io.raftlock.server.raft.group;

import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the engine which peers answer. The engine may block for as long as a disk stalls, which is
 * when metrics are needed most: so another thread asks, and callers get the last answer if it takes
 * long. For use by any thread; one question is under way at a time.
 */
final class PeerWatch {
    private static final long PATIENCE_MILLIS = 50;

    private final Supplier<SortedMap<String, Boolean>> engine;
    private final Executor thread;
    private volatile SortedMap<String, Boolean> last = Collections.emptySortedMap();
    private CompletableFuture<Void> question = CompletableFuture.completedFuture(null);

    PeerWatch(Supplier<SortedMap<String, Boolean>> engine, Executor thread) {
        this.engine = engine;
        this.thread = thread;
    }

    synchronized SortedMap<String, Boolean> peers() {
        if (question.isDone()) {
            try {
                question = CompletableFuture.runAsync(() -> last = engine.get(), thread);
            } catch (RejectedExecutionException stopped) {
                return last;
            }
            question.copy().completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join();
        }
        return last;
    }
}
