package io.raftlock.client;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

/** Asks for the next spare tokens of a cached lock. */
final class RenewCall extends NumberedRequest {
    private final Hold granted;

    RenewCall(Hold granted) {
        this.granted = granted;
    }

    Hold granted() {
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
