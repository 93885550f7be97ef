package io.raftlock.chaos.schedule;

/** The targets of a fault. They are resolved to hosts when it begins. */
public enum Role {
    LEADER,
    FOLLOWER,
    /** The largest minority that includes the leader. */
    MINORITY,
    /** The smallest majority that includes the leader. */
    MAJORITY,
    /** The node at the index that the step picks, whatever its role. */
    NODE,
    ALL_NODES,
    /** One client's process. */
    CLIENT,
    ALL_CLIENTS,
    /** All nodes and all clients. */
    EVERYBODY
}
