package io.raftlock.server.net;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;

/**
 * Says what is new in the words of protocol version 1, whose clients close the connection at any
 * other.
 */
final class FirstVersion {
    private FirstVersion() {}

    static boolean isSpokenBy(ClientConnection connection) {
        return connection.version() == ProtocolLimits.VERSION;
    }

    /** Returns a response about a lock as the client understands it. */
    static Response adapt(ClientConnection to, Response response) {
        if (!isSpokenBy(to)) {
            return response;
        }
        if (response instanceof Response.HoldEnded ended && ended.reason() == EndReason.FORCED) {
            return new Response.HoldEnded(
                    ended.number(), ended.token(), EndReason.MAX_HOLD_REACHED);
        }
        if (response instanceof Response.LockHeld held) {
            return new Response.LockHeld(
                    held.token(), held.session(), held.client(), held.metadata(), held.waiters());
        }
        if (response instanceof Response.Granted granted && granted.grant().spareTokens() != 0) {
            Response.Grant grant = granted.grant();
            return new Response.Granted(
                    new Response.Grant(grant.number(), grant.token(), grant.deadlineMillis()),
                    granted.clockMillis());
        }
        return response instanceof Response.Refused refused
                        && refused.code() == ErrorCode.LIMIT_REACHED
                ? new Response.Refused(ErrorCode.QUEUE_FULL, refused.message())
                : response;
    }

    /** Returns the refusal of a session or a connection beyond a quota. */
    static Response overQuota(ClientConnection to, String why) {
        return new Response.Refused(
                isSpokenBy(to) ? ErrorCode.TOO_MANY_SESSIONS : ErrorCode.LIMIT_REACHED, why);
    }
}
