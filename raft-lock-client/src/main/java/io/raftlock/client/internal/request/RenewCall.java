package io.raftlock.client.internal.request;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

/** Requests the next range of fencing tokens for further uses of a cached lock. */
public final class RenewCall extends NumberedRequest {
    private final Hold clusterHold;

    public RenewCall(Hold clusterHold) {
        this.clusterHold = clusterHold;
    }

    /** Returns the hold that the cluster granted, which spans all uses of the cached lock. */
    public Hold granted() {
        return clusterHold;
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        return new Request.RenewTokens(
                session,
                number(),
                answeredUpTo,
                clusterHold.name(),
                clusterHold.owner(),
                clusterHold.token().value());
    }
}
