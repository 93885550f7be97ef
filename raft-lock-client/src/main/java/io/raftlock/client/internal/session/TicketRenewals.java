package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.RenewCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.Response;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Gets a current token for a caller that has waited long. Its ticket is as old as its wait, and
 * {@link io.raftlock.client.guard.HighWaterMarks} may have forgotten higher tokens of other locks
 * since. Only the client knows that the ticket has never been used. Owned by the loop.
 */
final class TicketRenewals {
    private static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A queue that moves faster keeps its lock's mark in use, and would feel the extra commit. */
    private static final long LONG_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long PENDING = Long.MAX_VALUE;

    private final ClientSession session;
    private final Loop loop;
    private final RequestSender sender;
    private final BiConsumer<AcquireCall, Response.Grant> onRenewed;

    /** The lowest token that each acquire accepts, by request number. */
    private final Map<Long, Long> lowestTokens = new HashMap<>();

    TicketRenewals(
            ClientSession session,
            Loop loop,
            RequestSender sender,
            BiConsumer<AcquireCall, Response.Grant> onRenewed) {
        this.session = session;
        this.loop = loop;
        this.sender = sender;
        this.onRenewed = onRenewed;
    }

    /** Whether the call has waited too long to use its ticket. Once true, this stays true. */
    boolean isTicketOld(AcquireCall call) {
        return call.isQueued()
                && call.isMarked()
                && loop.nanoTime() - call.queuedNanos()
                        > Math.max(LONG_WAIT_NANOS, call.firstPosition() * LONG_TURN_NANOS);
    }

    /**
     * Returns whether the committed grant may go to the caller. If not, a newer one will follow.
     */
    boolean accept(AcquireCall call, Response.Grant grant) {
        if (!isTicketOld(call) || call.promise().isSettled()) {
            return true;
        }
        Long lowestToken = lowestTokens.putIfAbsent(call.number(), PENDING);
        if (lowestToken == null) {
            new Renewal(call, grant).start();
        }
        return lowestToken != null && grant.token() >= lowestToken;
    }

    void forget(AcquireCall call) {
        if (!lowestTokens.isEmpty()) {
            lowestTokens.remove(call.number());
        }
    }

    private final class Renewal {
        private final AcquireCall call;
        private final Response.Grant old;
        private final RenewCall request;

        Renewal(AcquireCall call, Response.Grant old) {
            this.call = call;
            this.old = old;
            request = new RenewCall(call.name(), call.owner(), old.token(), this::answered);
        }

        void start() {
            request.join(session);
            sender.submitUrgent(request);
        }

        private void answered(Response response) {
            Response.Grant renewed =
                    response instanceof Response.Granted granted ? granted.grant() : old;
            boolean isWaiting = lowestTokens.replace(old.number(), PENDING, renewed.token());

            if (isWaiting && response instanceof Response.Granted && request.wasSentOnce()) {
                onRenewed.accept(
                        call,
                        new Response.Grant(
                                old.number(), renewed.token(), renewed.deadlineMillis()));
            } else if (isWaiting) {
                // After a refusal or a stored response, the hold may have ended.
                session.poll();
            }
        }
    }
}
