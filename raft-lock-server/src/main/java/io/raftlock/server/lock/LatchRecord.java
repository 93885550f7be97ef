package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

/**
 * The immutable state of a countdown latch.
 *
 * @param count the initial count
 * @param remaining the current count; 0 if the latch is open
 * @param client the client that first counted it down; empty if that happened before version 6 of
 *     the log format
 * @param deadlineMillis when it is deleted, on the cluster clock; 0 for never
 */
public record LatchRecord(
        LockName name, int count, int remaining, String client, long deadlineMillis) {

    /**
     * Creates a latch without a client or deadline, as stored before version 6 of the log format.
     */
    public LatchRecord(LockName name, int count, int remaining) {
        this(name, count, remaining, "", 0);
    }

    boolean isOpen() {
        return remaining == 0;
    }

    StoredEntry toEntry() {
        return new StoredEntry(
                name, StoredEntry.Kind.LATCH, client, count, remaining, deadlineMillis);
    }
}
