package io.raftlock.protocol;

import java.util.List;

/**
 * The less common options of an acquire. "Terms" means conditions here, and is unrelated to Raft
 * terms.
 *
 * @param minHoldMillis how long after the grant the lock stays unavailable, even if the hold ends
 *     earlier
 * @param others the other locks of a lock set, which are acquired atomically with {@link
 *     LockRequest#name}
 * @param isUntimed whether the owner blocks without a timeout until it has the lock. Such waits can
 *     deadlock
 * @param isCached whether the client wants to keep the lock after its use, until the cluster asks
 *     for it back with a {@link Response.Recall}
 * @param inUse the cached locks that the owner is using while it waits, each identified by the
 *     request number of its acquire
 */
public record AcquireTerms(
        long minHoldMillis,
        List<LockName> others,
        boolean isUntimed,
        boolean isCached,
        List<Long> inUse) {
    public static final AcquireTerms NONE = new AcquireTerms(0, List.of(), false);
    public static final AcquireTerms UNTIMED = new AcquireTerms(0, List.of(), true);

    public AcquireTerms {
        others = List.copyOf(others);
        inUse = List.copyOf(inUse);
    }

    /** Creates options that do not involve caching. */
    public AcquireTerms(long minHoldMillis, List<LockName> others, boolean isUntimed) {
        this(minHoldMillis, others, isUntimed, false, List.of());
    }

    /**
     * Returns options that do not involve caching. Common values share an instance, because there
     * may be millions of acquires.
     */
    public static AcquireTerms of(long minHoldMillis, List<LockName> others, boolean isUntimed) {
        if (minHoldMillis == 0 && others.isEmpty()) {
            return isUntimed ? UNTIMED : NONE;
        }
        return new AcquireTerms(minHoldMillis, others, isUntimed);
    }

    /** Returns a copy with the given caching options. */
    public AcquireTerms withCaching(boolean shouldCache, List<Long> holdsInUse) {
        return shouldCache || !holdsInUse.isEmpty()
                ? new AcquireTerms(minHoldMillis, others, isUntimed, shouldCache, holdsInUse)
                : of(minHoldMillis, others, isUntimed);
    }

    /** Whether any caching option is set. */
    public boolean hasCaching() {
        return isCached || !inUse.isEmpty();
    }
}
