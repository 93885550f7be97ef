package io.raftlock.protocol;

/**
 * A request with the header and the optional fields of its frame.
 *
 * @param group the target lock group; see {@link ProtocolLimits#DEFAULT_GROUP}
 * @param callId chosen by the client and echoed in the response; not 0
 * @param knownMembers the version of the {@link ClientAddresses} that the client has, 0 if it has
 *     none, or {@link #NOT_ASKED}
 * @param unsupportedField the number of the first field that the receiver does not recognize and is
 *     not allowed to skip, or 0 if there is none. A request with such a field must be refused
 */
public record RequestFrame(
        int group, long callId, Request request, long knownMembers, int unsupportedField) {
    /** The value of {@code knownMembers} if the client does not ask for the members. */
    public static final long NOT_ASKED = -1;

    public RequestFrame(int group, long callId, Request request) {
        this(group, callId, request, NOT_ASKED, 0);
    }
}
