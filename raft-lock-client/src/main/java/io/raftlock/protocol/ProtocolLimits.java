package io.raftlock.protocol;

/** Versions and limits that clients and nodes agree on. Lengths of text are in bytes of UTF-8. */
public final class ProtocolLimits {

    /** The newest version of the protocol, which is the only one that clients and nodes speak. */
    public static final int NEWEST_VERSION = 6;

    /**
     * The only lock group. Each request names its group, so that locks can be spread over several
     * groups later.
     */
    public static final int DEFAULT_GROUP = 0;

    /** The maximum length of a frame without its length field. */
    public static final int MAX_FRAME_BYTES = 64 * 1024;

    public static final int MAX_NAME_BYTES = 512;

    /** The maximum length of the metadata of a hold, and of each string that describes a client. */
    public static final int MAX_METADATA_BYTES = 1024;

    /** The maximum number of members. No cluster is expected to need this many. */
    public static final int MAX_MEMBERS = 9;

    /** The maximum length of an address in {@link ClientAddresses}. */
    public static final int MAX_ADDRESS_BYTES = 512;

    /**
     * The maximum number of addresses in {@link ClientAddresses}, so that they always fit into a
     * response.
     */
    public static final int MAX_ADDRESSES = 16;

    /**
     * The maximum number of queued acquires that one keep-alive asks about. A client with more uses
     * several keep-alives.
     */
    public static final int MAX_PENDING_PER_KEEP_ALIVE = 2_000;

    /** The maximum number of unacknowledged responses per session. */
    public static final int MAX_UNANSWERED_REQUESTS = 8_192;

    /** The maximum number of cached holds that one acquire declares as in use. */
    public static final int MAX_HOLDS_IN_USE = 64;

    /** The maximum number of locks in a set. */
    public static final int MAX_LOCKS_IN_SET = 32;

    /**
     * The maximum number of names in one {@link Request.ForceDelete}, chosen so that the request
     * fits into a frame even if every name has the maximum length.
     */
    public static final int MAX_NAMES_PER_DELETE = 100;

    public static final long MIN_SESSION_TTL_MILLIS = 500;
    public static final long MAX_SESSION_TTL_MILLIS = 24L * 60 * 60 * 1000;

    /** The maximum time limit of a hold: ten years. */
    public static final long MAX_HOLD_MILLIS = 3_650L * 24 * 60 * 60 * 1000;

    /**
     * The time allowed for a holder to stop after a forced release, before the next holder starts.
     * This time runs from the end of the revocation grace period to the next grant. The value is
     * part of the log format.
     */
    public static final long FORCED_STOP_MILLIS = 500;

    private ProtocolLimits() {}
}
