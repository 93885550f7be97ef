package io.raftlock.client.internal.request;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

/**
 * Cancels an acquire that its caller no longer wants, whether it is queued, granted or still in
 * transit.
 */
public final class CancelCall extends NumberedRequest {
    private final AcquireCall acquire;

    CancelCall(AcquireCall acquire) {
        this.acquire = acquire;
    }

    public AcquireCall acquire() {
        return acquire;
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        return new Request.CancelAcquire(session, number(), answeredUpTo, acquire.number());
    }
}
