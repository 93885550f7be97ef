package io.raftlock.server.raft.progress;

/** What is wrong with a node of a {@link ModelCluster}, for the whole run. */
enum Condition {
    HEALTHY,
    DOWN,
    /** Its disk syncs nothing, so it acknowledges no entries and casts no votes. */
    STALLED,
    /** It receives no entries. As a leader, it never finishes replaying its log. */
    BEHIND,
    /** Its links carry heartbeats and votes, but no entries. */
    LOSSY_LINK,
    LOW_DISK,
    WRONG_ADDRESS
}
