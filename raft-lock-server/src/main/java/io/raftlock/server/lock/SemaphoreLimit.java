package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

/**
 * The permit count of a resized semaphore.
 *
 * @param client the client that first resized the semaphore; empty if that was before format 6
 * @param deadlineMillis when this limit is deleted, on the cluster clock; 0 for never
 */
public record SemaphoreLimit(LockName name, int permits, String client, long deadlineMillis) {

    /** Creates a limit without a client or deadline, as before format 6. */
    public SemaphoreLimit(LockName name, int permits) {
        this(name, permits, "", 0);
    }

    StoredEntry toEntry() {
        return new StoredEntry(
                name, StoredEntry.Kind.SEMAPHORE, client, permits, 0, deadlineMillis);
    }
}
