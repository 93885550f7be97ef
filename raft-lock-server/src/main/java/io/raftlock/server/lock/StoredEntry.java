package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

/**
 * A latch, resized semaphore or reservation: state that stays stored after the session that created
 * it has ended.
 *
 * @param client the client whose quota the entry counts against; empty if the entry was created
 *     before version 6 of the log format
 * @param count the initial count of a latch, or the permits of a semaphore; 1 for a reservation
 * @param remaining the current count of a latch; 0 for other kinds
 * @param deadlineMillis when it ends, on the cluster clock; 0 for never
 */
public record StoredEntry(
        LockName name, Kind kind, String client, int count, int remaining, long deadlineMillis) {

    /** What is stored. */
    public enum Kind {
        LATCH(Quota.Resource.LATCHES),
        SEMAPHORE(Quota.Resource.SEMAPHORES),
        RESERVATION(Quota.Resource.LOCKS);

        private final Quota.Resource resource;

        Kind(Quota.Resource resource) {
            this.resource = resource;
        }

        Quota.Resource resource() {
            return resource;
        }
    }
}
