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
 * Sets another end for a hold. Until the cluster answers, the hold ends at the earlier of the old
 * and the new end, whichever of them the cluster has. Its promise fails if the hold has ended.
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

    public void lost(LossReason reason) {
        promise.fail(() -> hold.lostException(reason));
    }

    /** The request is about to be sent, and can take effect from now on. */
    public void begin(long nowNanos) {
        oldDeadline = hold.deadlineNanos();
        long earliest = LocalDeadlines.earliestEnd(nowNanos, holdMillis);
        if (oldDeadline == null || earliest - oldDeadline < 0) {
            boolean unused = hold.setDeadline(earliest);
        }
    }

    /** The request had no effect. Returns false if the hold has ended meanwhile. */
    public boolean refused(Response.Refused refused) {
        boolean isHeld = hold.setDeadline(oldDeadline);
        if (isHeld) {
            promise.fail(() -> Errors.refusal(hold.name(), refused));
        }
        return isHeld;
    }

    @Override
    Request toRequest(SessionId in, long answeredUpTo) {
        return new Request.ExtendHold(
                in,
                number(),
                answeredUpTo,
                hold.name(),
                hold.owner(),
                hold.grantedToken().value(),
                holdMillis);
    }
}
