package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

/**
 * A response with the header and the optional fields of its frame.
 *
 * @param callId the call id of the request, or {@link #PUSH}
 * @param members the members, if the request asked for them and the client's list differs;
 *     otherwise null
 */
public record ResponseFrame(long callId, Response response, @Nullable ClientAddresses members) {
    /** The call id of responses without a request. */
    public static final long PUSH = 0;

    public ResponseFrame(long callId, Response response) {
        this(callId, response, null);
    }

    public boolean isPush() {
        return callId == PUSH;
    }
}
