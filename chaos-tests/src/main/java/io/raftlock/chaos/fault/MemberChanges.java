package io.raftlock.chaos.fault;

import io.raftlock.chaos.history.Event;

/** Changes the members of the cluster, one at a time, as an operator does. */
public interface MemberChanges {
    /** Whether there is a leader that could accept a change. */
    boolean hasLeader();

    /**
     * Begins to ask for a change, and repeats the request until the change is complete.
     *
     * @param node to add, to remove, or to replace by itself with an empty disk
     */
    void begin(Event.Membership change, String node);

    /** Whether the cluster has accepted the last change. */
    boolean isAccepted();

    /** Whether the last change is complete: all members vote. */
    boolean isComplete();
}
