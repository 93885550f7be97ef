package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Answers requests for past holds and the busiest locks. For use by any thread; never blocks. */
public interface HistorySource {
    /** Refuses all requests, for a node whose history is disabled. */
    HistorySource NONE =
            (request, isVisible) ->
                    CompletableFuture.completedFuture(
                            new Response.Refused(
                                    ErrorCode.CHANGE_REFUSED,
                                    "the history is switched off on the leader: set"
                                            + " history.size-mib above 0 on all nodes"));

    /**
     * Queries the history. The returned future never completes exceptionally.
     *
     * @param isVisible tests whether the caller may inspect the named lock
     */
    CompletableFuture<Response> ask(Request request, Predicate<String> isVisible);

    /** Counts a failed non-blocking acquire that was answered without a log entry. */
    default void failedUnlogged(LockName name) {}
}
