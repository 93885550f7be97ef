package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

/**
 * An estimate of the heap that the state takes, on a JVM with compressed references. It follows
 * from the state alone and decides nothing in it: the leader refuses new state by it.
 */
final class Footprint {
    private static final int SESSION_BYTES = 900;
    private static final int CLAIM_BYTES = 160;

    /** The entries of a claim in the indexes of one of its locks. */
    private static final int SHARED_OR_WAITING_BYTES = 220;

    private static final int DEADLINE_BYTES = 80;
    private static final int MUTEX_BYTES = 100;
    private static final int QUEUE_OR_HOLDS_BYTES = 360;
    private static final int STORED_BYTES = 330;
    private static final int NAME_BYTES = 64;

    private long bytes;

    long bytes() {
        return bytes;
    }

    void add(long more) {
        bytes += more;
    }

    static long ofSession(ClientMetadata client) {
        return SESSION_BYTES + ofText(client.name()) + ofText(client.host());
    }

    static long ofWait(Claim claim) {
        return ofClaim(claim) + (long) claim.lockCount() * SHARED_OR_WAITING_BYTES;
    }

    static long ofHold(Grant hold) {
        boolean isShared = hold.claim().lock().mode().kind() != LockMode.Kind.MUTEX;
        Grant takenUp = hold.takenUp();
        return ofClaim(hold.claim())
                + (isShared ? SHARED_OR_WAITING_BYTES : 0)
                + (hold.hasDeadline() ? (isShared ? 2 : 1) * DEADLINE_BYTES : 0)
                + (takenUp == null ? 0 : ofClaim(takenUp.claim()));
    }

    private static long ofClaim(Claim claim) {
        LockRequest request = claim.lock();
        long total = CLAIM_BYTES + ofName(request.name()) + ofText(request.metadata());
        for (LockName other : request.terms().others()) {
            total += ofName(other);
        }
        return total + (long) request.terms().inUse().size() * DEADLINE_BYTES;
    }

    /** Returns the size of a lock without its claims and its name, which a claim has. */
    static long ofLock(Lock lock) {
        return MUTEX_BYTES + (lock.kind() == LockMode.Kind.MUTEX ? 0 : QUEUE_OR_HOLDS_BYTES);
    }

    static long ofQueue() {
        return QUEUE_OR_HOLDS_BYTES;
    }

    static long ofStored(StoredEntry entry) {
        return entry.kind() == StoredEntry.Kind.RESERVATION
                ? 2 * DEADLINE_BYTES
                : STORED_BYTES + ofName(entry.name());
    }

    private static long ofName(LockName name) {
        return NAME_BYTES + ofText(name.value());
    }

    /** A string takes one byte for each character if all are in Latin-1, and two otherwise. */
    private static long ofText(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
