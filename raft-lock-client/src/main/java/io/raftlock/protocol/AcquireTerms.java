package io.raftlock.protocol;

import java.util.List;

/**
 * Terms of an acquire that most do without.
 *
 * @param minHoldMillis for how long after the grant the lock stays taken, though its hold ends
 *     earlier
 * @param others locks that are acquired together with the named one: all of them or none
 * @param isUntimed whether the owner does nothing else until it has the lock, however long that
 *     takes. Owners that wait like this for each other would wait for ever.
 * @param isCached whether the client wants to keep the lock after its use, until it is recalled
 * @param inUse numbers of the acquires whose cached locks the owner is using while it waits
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

    /** Makes terms that have nothing to do with cached locks. */
    public AcquireTerms(long minHoldMillis, List<LockName> others, boolean isUntimed) {
        this(minHoldMillis, others, isUntimed, false, List.of());
    }

    /** Returns the terms; the usual ones share an object, as there may be millions. */
    public static AcquireTerms of(long minHoldMillis, List<LockName> others, boolean isUntimed) {
        if (minHoldMillis == 0 && others.isEmpty()) {
            return isUntimed ? UNTIMED : NONE;
        }
        return new AcquireTerms(minHoldMillis, others, isUntimed);
    }

    /** Returns the same terms, but for what concerns cached locks. */
    public AcquireTerms withCaching(boolean cached, List<Long> used) {
        return cached || !used.isEmpty()
                ? new AcquireTerms(minHoldMillis, others, isUntimed, cached, used)
                : of(minHoldMillis, others, isUntimed);
    }

    /** Whether the terms say anything about cached locks. */
    public boolean hasCaching() {
        return isCached || !inUse.isEmpty();
    }
}
