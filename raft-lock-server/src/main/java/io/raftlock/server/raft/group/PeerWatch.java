package io.raftlock.server.raft.group;

import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Queries the engine for reachable peers. The engine may block during a disk stall, just when
 * metrics are needed most, so the query runs on another thread and callers get the previous result
 * if it is slow. Thread-safe; at most one query runs at a time.
 */
final class PeerWatch {
    private static final long MAX_WAIT_MILLIS = 50;

    private final Supplier<SortedMap<String, Boolean>> engine;
    private final Executor executor;
    private volatile SortedMap<String, Boolean> lastResult = Collections.emptySortedMap();
    private CompletableFuture<Void> query = CompletableFuture.completedFuture(null);

    PeerWatch(Supplier<SortedMap<String, Boolean>> engine, Executor executor) {
        this.engine = engine;
        this.executor = executor;
    }

    synchronized SortedMap<String, Boolean> peers() {
        if (query.isDone()) {
            try {
                query = CompletableFuture.runAsync(() -> lastResult = engine.get(), executor);
            } catch (RejectedExecutionException stopped) {
                return lastResult;
            }
            query.copy().completeOnTimeout(null, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
        }
        return lastResult;
    }
}
