package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import java.util.List;

/**
 * The state of a lock as of one log position.
 *
 * @param holds the holds, oldest first; a mutex has at most one, and none while it is kept free for
 *     a lock set that is waiting for another lock
 * @param waiters the waiters in the order of the queue
 * @param inheritedLimit the permit count that a semaphore inherited from its oldest claim when its
 *     {@link SemaphoreLimit} was deleted; otherwise 0. It applies while the semaphore stays in use,
 *     and must be stored because the claims may declare different counts
 * @param floor see {@link Tickets}; 0 unless the lock has had a waiter with a ticket
 */
public record LockRecord(
        LockName name, List<Grant> holds, List<Claim> waiters, int inheritedLimit, long floor) {

    public LockRecord(LockName name, List<Grant> holds, List<Claim> waiters) {
        this(name, holds, waiters, 0, 0);
    }

    public LockRecord(LockName name, Grant hold, List<Claim> waiters) {
        this(name, List.of(hold), waiters);
    }

    /** Returns the oldest hold. */
    public Grant hold() {
        return holds.get(0);
    }

    /** Returns the mode of one of the claims. All claims have the same lock kind. */
    public LockMode mode() {
        Claim claim = holds.isEmpty() ? waiters.get(0) : holds.get(0).claim();
        return claim.lock().mode();
    }
}
