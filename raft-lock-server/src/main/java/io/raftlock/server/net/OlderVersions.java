package io.raftlock.server.net;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

/**
 * Translates responses for clients of older protocol versions, which close the connection on an
 * unknown response kind or error code.
 */
final class OlderVersions {
    /**
     * The first protocol version that needs no translation. Response kinds added since then are
     * sent only in reply to new request kinds.
     */
    private static final int FIRST_UNTRANSLATED_VERSION = 3;

    private OlderVersions() {}

    static boolean isVersion1(ClientConnection connection) {
        // ProtocolLimits.VERSION is the oldest protocol version, not the current one.
        return connection.version() == ProtocolLimits.VERSION;
    }

    /** Translates the frame for a client of the given protocol version. */
    static ResponseFrame adapt(int version, ResponseFrame frame) {
        if (version >= FIRST_UNTRANSLATED_VERSION) {
            return frame;
        }
        Response version2 = toVersion2(frame.response());
        Response adapted = version == ProtocolLimits.VERSION ? toVersion1(version2) : version2;
        return new ResponseFrame(frame.callId(), adapted, frame.members());
    }

    private static Response toVersion2(Response response) {
        if (response instanceof Response.WaitRefused refused) {
            // Clients of versions 1 and 2 end a wait when they receive HoldEnded for it.
            return new Response.HoldEnded(refused.number(), 0, EndReason.FORCED);
        }
        return replaceErrorCode(response, ErrorCode.TOO_MANY_PERMITS, ErrorCode.WRONG_KIND);
    }

    private static Response toVersion1(Response response) {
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
        return replaceErrorCode(response, ErrorCode.LIMIT_REACHED, ErrorCode.QUEUE_FULL);
    }

    private static Response replaceErrorCode(
            Response response, ErrorCode newCode, ErrorCode fallbackCode) {
        return response instanceof Response.Refused refused && refused.code() == newCode
                ? new Response.Refused(fallbackCode, refused.message())
                : response;
    }

    /** Returns the refusal for exceeding a session or connection limit. */
    static Response sessionLimitRefusal(ClientConnection connection, String message) {
        return new Response.Refused(
                isVersion1(connection) ? ErrorCode.TOO_MANY_SESSIONS : ErrorCode.LIMIT_REACHED,
                message);
    }
}
