package io.raftlock.client.internal.request;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

/**
 * A request that acquires nothing and concerns no hold, such as counting down a latch. Its promise
 * completes with the response, even if that is a refusal.
 */
public final class CommandCall extends NumberedRequest {
    private final LockName name;
    private final Factory factory;
    private final CallPromise<Response> promise;

    /**
     * Creates the protocol message once the call has a session and a request number; see {@link
     * NumberedRequest#toRequest}.
     */
    public interface Factory {
        Request create(SessionId session, long number, long answeredUpTo);
    }

    public CommandCall(LockName name, Factory factory, CallPromise<Response> promise) {
        this.name = name;
        this.factory = factory;
        this.promise = promise;
    }

    public CallPromise<Response> promise() {
        return promise;
    }

    /**
     * Fails the call because its session has ended. If the request was sent, its outcome is
     * unknown.
     */
    public void lost(LossReason reason, String explanation) {
        if (wasSent()) {
            promise.fail(() -> Errors.commandUnconfirmed(name));
        } else {
            promise.fail(() -> Errors.sessionExpired(reason, explanation));
        }
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        return factory.create(session, number(), answeredUpTo);
    }
}
