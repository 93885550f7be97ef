package io.raftlock.server.raft.group;

/** The log to which entries are appended: the engine's in a node, a fake in tests. */
interface EntryLog {
    /**
     * Appends the entry if this node leads in {@code term}. Returns at once. The result is
     * delivered to {@code pending} later: through {@link PendingEntry#applied} if the entry was
     * applied, or through {@link PendingEntry#run} if the entry was refused or its outcome is
     * unknown.
     */
    void append(long term, byte[] entry, PendingEntry pending);
}
