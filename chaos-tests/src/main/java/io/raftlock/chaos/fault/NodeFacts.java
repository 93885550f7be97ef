package io.raftlock.chaos.fault;

/** Observations of nodes from outside. */
public interface NodeFacts {
    /** Returns the last applied index that a node reported, or 0. */
    long appliedIndex(String node);

    /** Whether a node has reported a term since a certain time. */
    boolean hasParticipated(String node, long sinceNanos);

    /** Whether a node has just reported that it knows a leader. */
    boolean knowsLeader(String node);

    /** Returns the index of the last snapshot that a node loaded, or 0. */
    long loadedSnapshot(String node);
}
