package io.raftlock.server;

/** Exit codes of the process. Scripts rely on them. */
public final class ExitCode {
    /** Done, or stopped as asked. */
    public static final int OK = 0;

    /** No node leads. */
    public static final int NO_LEADER = 1;

    /** Wrong arguments or configuration, or the node cannot start. Nothing was changed. */
    public static final int CANNOT_START = 2;

    /** {@code status}: nodes that have applied the same entries have different states. */
    public static final int REPLICAS_DIFFER = 4;

    /** {@code status}: the nodes belong to different clusters, or one that is not a member runs. */
    public static final int MEMBERS_DIFFER = 5;

    /** {@code check}: the node has not caught up, or one more failure would cost the majority. */
    public static final int NOT_REDUNDANT = 6;

    /** {@code server}: the node was removed from its cluster. Starting it again does not help. */
    public static final int REMOVED = 7;

    /**
     * {@code members}, {@code release}, {@code transfer}: the change has begun, but was not
     * finished in the time to wait for it.
     */
    public static final int NOT_FINISHED = 8;

    /** {@code run}: the cluster does not answer, so the command was not run. */
    public static final int UNAVAILABLE = 69;

    /** The node could not go on (a failing disk, a broken invariant) and ended at once. */
    public static final int FATAL = 70;

    /** {@code run}: the lock was taken for all the time to wait, so the command was not run. */
    public static final int NOT_ACQUIRED = 75;

    /** {@code run}: the command could not keep the lock, and may not have finished its work. */
    public static final int LOCK_LOST = 76;

    /** The standard output took no more. Shells report the same for a program that SIGPIPE ends. */
    public static final int OUTPUT_CLOSED = 141;

    private ExitCode() {}
}
