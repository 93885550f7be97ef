package io.raftlock.client.internal.calls;

import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.hold.WatchedHolds;

/** The entry points through which application threads call a client. */
public record Calls(
        ClientContext context,
        BlockingAcquires blocking,
        AsyncAcquires async,
        HoldCalls holds,
        Queries queries,
        Commands commands) {
    public static Calls of(ClientContext context, AcquireRouter router, WatchedHolds watchedHolds) {
        AcquireSubmitter submitter = new AcquireSubmitter(context, router);
        HoldCalls holds = new HoldCalls(context, router, watchedHolds);
        return new Calls(
                context,
                new BlockingAcquires(context, submitter, holds),
                new AsyncAcquires(context, submitter, holds),
                holds,
                new Queries(context, router),
                new Commands(context, router));
    }
}
