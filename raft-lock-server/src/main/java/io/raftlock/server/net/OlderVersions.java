package io.raftlock.server.net;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

/**
 * Translates responses for clients of older protocol versions, which close the connection at a kind
 * or code that they do not know.
 */
final class OlderVersions {
    /** Later versions add only responses to their own requests. */
    private static final int FIRST_UNTRANSLATED = 3;

    private OlderVersions() {}

    static boolean isFirst(ClientConnection connection) {
        return connection.version() == ProtocolLimits.VERSION;
    }

    /** Returns the frame as a client of that version understands it. */
    static ResponseFrame adapt(int version, ResponseFrame frame) {
        if (version >= FIRST_UNTRANSLATED) {
            return frame;
        }
        Response second = toSecond(frame.response());
        Response adapted = version == ProtocolLimits.VERSION ? toFirst(second) : second;
        return new ResponseFrame(frame.callId(), adapted, frame.members());
    }

    private static Response toSecond(Response response) {
        if (response instanceof Response.WaitRefused refused) {
            // These clients end a wait when they hear that its hold has ended.
            return new Response.HoldEnded(refused.number(), 0, EndReason.FORCED);
        }
        return recode(response, ErrorCode.TOO_MANY_PERMITS, ErrorCode.WRONG_KIND);
    }

    private static Response toFirst(Response response) {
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
        return recode(response, ErrorCode.LIMIT_REACHED, ErrorCode.QUEUE_FULL);
    }

    private static Response recode(Response response, ErrorCode unknown, ErrorCode known) {
        return response instanceof Response.Refused refused && refused.code() == unknown
                ? new Response.Refused(known, refused.message())
                : response;
    }

    /** Returns the refusal of a session or a connection beyond a limit. */
    static Response noSession(ClientConnection to, String why) {
        return new Response.Refused(
                isFirst(to) ? ErrorCode.TOO_MANY_SESSIONS : ErrorCode.LIMIT_REACHED, why);
    }
}
