package io.raftlock.client;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

/**
 * A request that acquires nothing and concerns no hold. Its promise gets the answer, even a
 * refusal.
 */
final class CommandCall extends NumberedRequest {
    private final LockName name;
    private final Factory factory;
    private final CallPromise<Response> promise;

    /** Makes the request once it has a session and a number. */
    interface Factory {
        Request create(SessionId session, long number, long answeredUpTo);
    }

    CommandCall(LockName name, Factory factory, CallPromise<Response> promise) {
        this.name = name;
        this.factory = factory;
        this.promise = promise;
    }

    CallPromise<Response> promise() {
        return promise;
    }

    /** The session has ended, and with it the way to learn the outcome. */
    void lost(LossReason reason, String explanation) {
        if (wasSent()) {
            promise.fail(() -> Messages.commandUnconfirmed(name));
        } else {
            promise.fail(() -> new SessionExpiredException(reason, explanation));
        }
    }

    @Override
    Request toRequest(SessionId in, long answeredUpTo) {
        return factory.create(in, number(), answeredUpTo);
    }
}
