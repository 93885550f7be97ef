package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.List;

/**
 * Work that is carried over to later entries.
 *
 * @param admissions the locks with more grantable waiters than one entry could grant, in order
 * @param passes the state of each waiting lock set that other requests have bypassed
 * @param reviewMillis the cluster time of the next {@linkplain SetPassing review} of the locks that
 *     stay free because a lock set heads their queue
 * @param reviewedUpTo the lock name after which the review resumes; empty to start over
 */
public record Deferred(
        List<LockName> admissions, List<SetPass> passes, long reviewMillis, String reviewedUpTo) {
    public static final Deferred NONE = new Deferred(List.of(), List.of(), 0, "");
}
