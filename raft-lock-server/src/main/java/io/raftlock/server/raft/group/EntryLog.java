package io.raftlock.server.raft.group;

/** The log to which entries are appended: the engine's in a node, a fake in tests. */
interface EntryLog {
    /**
     * Appends the entry if this node leads in {@code term}. Returns at once. Later, {@code pending}
     * is either applied, or {@link PendingEntry#run} is called because the entry was refused or its
     * outcome is unknown.
     */
    void append(long term, byte[] entry, PendingEntry pending);
}
