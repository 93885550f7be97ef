package io.raftlock.client.internal.request;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.LocalDeadlines;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

/**
 * Sets a new deadline for a hold. Until the response arrives, the cluster may have either deadline,
 * so the client uses the earlier one. The promise fails if the hold has ended.
 */
public final class ExtendCall extends NumberedRequest {
    private final Hold hold;
    private final long holdMillis;
    private final CallPromise<Hold> promise;
    private @Nullable Long oldDeadline;

    public ExtendCall(Hold hold, long holdMillis, CallPromise<Hold> promise) {
        this.hold = hold;
        this.holdMillis = holdMillis;
        this.promise = promise;
    }

    public Hold hold() {
        return hold;
    }

    public long holdMillis() {
        return holdMillis;
    }

    public CallPromise<Hold> promise() {
        return promise;
    }

    /** Fails the call because the hold was lost. */
    public void lost(LossReason reason) {
        promise.fail(() -> hold.lostException(reason));
    }

    /**
     * Applies the new deadline now if it is earlier than the current one. Called just before
     * sending, since the request can take effect from then on.
     */
    public void begin(long nowNanos) {
        oldDeadline = hold.deadlineNanos();
        long earliest = LocalDeadlines.earliestEnd(nowNanos, holdMillis);
        if (oldDeadline == null || earliest - oldDeadline < 0) {
            boolean _ = hold.setDeadline(earliest);
        }
    }

    /**
     * Handles a refusal by restoring the old deadline and failing the call. Does neither, and
     * returns false, if the hold has ended in the meantime.
     */
    public boolean refused(Response.Refused refused) {
        boolean isHeld = hold.setDeadline(oldDeadline);
        if (isHeld) {
            promise.fail(() -> Errors.refusal(hold.name(), refused));
        }
        return isHeld;
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        return new Request.ExtendHold(
                session,
                number(),
                answeredUpTo,
                hold.name(),
                hold.owner(),
                hold.grantedToken().value(),
                holdMillis);
    }
}
