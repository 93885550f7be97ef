package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;

import java.util.List;

/**
 * What later entries go on with.
 *
 * @param admissions locks whose waiters fit, but were too many for one entry; in order
 * @param passes of the waiting sets that have been passed
 * @param reviewMillis when the locks that sets keep free are reviewed next, on the cluster clock
 * @param reviewedUpTo the name after which that review goes on; empty to begin anew
 */
public record Deferred(
        List<LockName> admissions, List<SetPass> passes, long reviewMillis, String reviewedUpTo) {
    public static final Deferred NONE = new Deferred(List.of(), List.of(), 0, "");
}
