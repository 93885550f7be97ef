package io.raftlock.client.internal.request;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import java.util.function.Consumer;

/**
 * Requests newer fencing tokens for a hold: a range for a cached lock, or one in place of an old
 * ticket.
 */
public final class RenewCall extends NumberedRequest {
    private final LockName name;
    private final long owner;
    private final long token;
    private final Consumer<Response> onResponse;

    /**
     * Creates the request for the hold with this owner and token in the cluster.
     *
     * @param onResponse receives the grant or the refusal
     */
    public RenewCall(LockName name, long owner, long token, Consumer<Response> onResponse) {
        this.name = name;
        this.owner = owner;
        this.token = token;
        this.onResponse = onResponse;
    }

    public void complete(Response response) {
        onResponse.accept(response);
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        return new Request.RenewTokens(session, number(), answeredUpTo, name, owner, token);
    }
}
