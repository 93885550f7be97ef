package io.raftlock.protocol;

/** Versions and limits that clients and nodes agree on. Lengths of text are in bytes of UTF-8. */
public final class ProtocolLimits {
    /** The lowest version that clients and nodes speak. */
    public static final int VERSION = 1;

    /** The highest version that clients and nodes speak. */
    public static final int NEWEST_VERSION = 4;

    /**
     * The only lock group. Requests name one so that locks can be spread over several groups later.
     */
    public static final int DEFAULT_GROUP = 0;

    /** Length of a frame without its length field. */
    public static final int MAX_FRAME_BYTES = 64 * 1024;

    public static final int MAX_NAME_BYTES = 512;

    /** Length of the metadata of a hold, and of each text that describes a client. */
    public static final int MAX_METADATA_BYTES = 1024;

    /** Members of a cluster. More than any cluster needs. */
    public static final int MAX_MEMBERS = 9;

    /** Length of an address in {@link ClientAddresses}. */
    public static final int MAX_ADDRESS_BYTES = 512;

    /** Addresses in {@link ClientAddresses}, so that they always fit into an answer. */
    public static final int MAX_ADDRESSES = 16;

    /**
     * Waiting acquires that one keep-alive asks about; a client with more asks about them in turn.
     */
    public static final int MAX_PENDING_PER_KEEP_ALIVE = 2_000;

    /** Requests of one session whose answers the client has not acknowledged. */
    public static final int MAX_UNANSWERED_REQUESTS = 8_192;

    /** Cached holds that one acquire names as in use. */
    public static final int MAX_HOLDS_IN_USE = 64;

    /** Locks of a set. */
    public static final int MAX_LOCKS_IN_SET = 32;

    /** Names in one {@link Request.ForceDelete}, so that the longest fit into a frame. */
    public static final int MAX_NAMES_PER_DELETE = 100;

    public static final long MIN_SESSION_TTL_MILLIS = 500;
    public static final long MAX_SESSION_TTL_MILLIS = 24L * 60 * 60 * 1000;

    /** Longest value for the limit of a hold: ten years. */
    public static final long MAX_HOLD_MILLIS = 3_650L * 24 * 60 * 60 * 1000;

    /**
     * From the end of a forced release's grace period until the lock passes on: the holder is to
     * stop before the next one starts. Part of the log's format.
     */
    public static final long FORCED_STOP_MILLIS = 500;

    private ProtocolLimits() {}
}
