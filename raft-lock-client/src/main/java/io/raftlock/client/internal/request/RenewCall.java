package io.raftlock.client.internal.request;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

/** Asks for the next spare tokens of a cached lock. */
public final class RenewCall extends NumberedRequest {
    private final Hold granted;

    public RenewCall(Hold granted) {
        this.granted = granted;
    }

    public Hold granted() {
        return granted;
    }

    @Override
    Request toRequest(SessionId in, long answeredUpTo) {
        return new Request.RenewTokens(
                in,
                number(),
                answeredUpTo,
                granted.name(),
                granted.owner(),
                granted.token().value());
    }
}
