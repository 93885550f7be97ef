package io.raftlock.client.internal.calls;

import io.raftlock.client.internal.bridge.ClientContext;

/** Everything that the threads of an application can ask of a client. */
public record Calls(
        ClientContext context,
        BlockingAcquires blocking,
        AsyncAcquires async,
        HoldCalls holds,
        Queries queries,
        Commands commands) {
    public static Calls of(ClientContext context, AcquireRouter router) {
        AcquireHandover handover = new AcquireHandover(context, router);
        HoldCalls holds = new HoldCalls(context, router);
        return new Calls(
                context,
                new BlockingAcquires(context, handover, holds),
                new AsyncAcquires(context, handover, holds),
                holds,
                new Queries(context, router.keeper()),
                new Commands(context, router.keeper()));
    }
}
