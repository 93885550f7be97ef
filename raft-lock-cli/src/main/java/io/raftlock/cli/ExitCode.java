package io.raftlock.cli;

/** Exit codes of the process. Scripts rely on them. */
public final class ExitCode {
    /** The command succeeded, or was stopped on request. */
    public static final int OK = 0;

    /** The cluster has no leader. */
    public static final int NO_LEADER = 1;

    /** Invalid arguments or configuration, or the node cannot start. Nothing was changed. */
    public static final int CANNOT_START = 2;

    /** As the JVM itself exits when its heap is exhausted. */
    public static final int OUT_OF_MEMORY = 3;

    /** {@code status}: nodes that have applied the same entries have different states. */
    public static final int REPLICAS_DIFFER = 4;

    /**
     * {@code status}: the nodes belong to different clusters, or a running node is not a member.
     */
    public static final int MEMBERS_DIFFER = 5;

    /** {@code check}: the node has not caught up, or one more failure would cost the majority. */
    public static final int NOT_REDUNDANT = 6;

    /**
     * {@code server}: the node was removed from its cluster, or yields to another. Starting it
     * again does not help.
     */
    public static final int REMOVED = 7;

    /**
     * {@code members}, {@code release}, {@code transfer}: the change has begun, but did not finish
     * before the timeout. {@code users revoke}: the user keeps that access through another right.
     */
    public static final int NOT_FINISHED = 8;

    /** {@code run}: the cluster does not answer, so the command was not run. */
    public static final int UNAVAILABLE = 69;

    /** The node halted on a fatal error, such as a failing disk or a broken invariant. */
    public static final int FATAL = 70;

    /** {@code run}: the lock was not acquired before the timeout, so the command was not run. */
    public static final int NOT_ACQUIRED = 75;

    /** {@code run}: the lock was lost, and the command may not have finished its work. */
    public static final int LOCK_LOST = 76;

    /**
     * Standard output could no longer be written. Shells report the same code for a program killed
     * by SIGPIPE.
     */
    public static final int OUTPUT_CLOSED = 141;

    private ExitCode() {}
}
