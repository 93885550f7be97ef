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

    private final Supplier<SortedMap<String, Boolean>> reachabilityQuery;
    private final Executor executor;
    private volatile SortedMap<String, Boolean> lastResult = Collections.emptySortedMap();
    private CompletableFuture<Void> latestQuery = CompletableFuture.completedFuture(null);

    PeerWatch(Supplier<SortedMap<String, Boolean>> reachabilityQuery, Executor executor) {
        this.reachabilityQuery = reachabilityQuery;
        this.executor = executor;
    }

    /** Returns whether each peer is reachable, by member id. */
    synchronized SortedMap<String, Boolean> peers() {
        if (latestQuery.isDone()) {
            try {
                latestQuery =
                        CompletableFuture.runAsync(
                                () -> lastResult = reachabilityQuery.get(), executor);
            } catch (RejectedExecutionException stopped) {
                return lastResult;
            }
            latestQuery
                    .copy()
                    .completeOnTimeout(null, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return lastResult;
    }
}
