package io.raftlock.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The arguments of an acquire, carried from the client's call to the replicated state. New options
 * belong in {@link ExtraTerm}.
 *
 * @param owner identifies the thread or {@code LockGrant} that is to hold the lock, within its
 *     session
 * @param maxHoldMillis the hold's time limit; 0 for none
 * @param metadata shown to anyone who asks for the holder of the lock
 * @param terms the less common options
 */
public record LockRequest(
        LockName name,
        long owner,
        long maxHoldMillis,
        String metadata,
        LockMode mode,
        AcquireTerms terms) {

    /** Creates a request for a mutex. */
    public LockRequest(LockName name, long owner, long maxHoldMillis, String metadata) {
        this(name, owner, maxHoldMillis, metadata, LockMode.MUTEX);
    }

    /** Creates a request with no {@link AcquireTerms}. */
    public LockRequest(
            LockName name, long owner, long maxHoldMillis, String metadata, LockMode mode) {
        this(name, owner, maxHoldMillis, metadata, mode, AcquireTerms.NONE);
    }

    /** Returns the names of all requested locks. */
    public List<LockName> names() {
        if (!isSet()) {
            return List.of(name);
        }
        List<LockName> names = new ArrayList<>(terms.others().size() + 1);
        names.add(name);
        names.addAll(terms.others());
        return Collections.unmodifiableList(names);
    }

    /** Whether this requests a lock set rather than a single lock. */
    public boolean isSet() {
        return !terms.others().isEmpty();
    }

    public boolean isSingleMutex() {
        return mode.equals(LockMode.MUTEX) && !isSet();
    }

    /** Returns a copy marked as untimed: its owner blocks until it has the lock. */
    public LockRequest untimed() {
        return with(
                AcquireTerms.of(terms.minHoldMillis(), terms.others(), /* isUntimed= */ true)
                        .withCaching(terms.isCached(), terms.inUse()));
    }

    /**
     * Returns a copy that keeps the minimum hold time of the detached lock that it acquires. Only
     * for a {@link Request.TakeUp}. Such a request never waits, so its untimed flag is reused for
     * this option.
     */
    public LockRequest keepingMinHold() {
        return untimed();
    }

    /**
     * Whether this request, in a {@link Request.TakeUp}, keeps the minimum hold time of the
     * detached lock.
     */
    public boolean keepsMinHold() {
        return terms.isUntimed();
    }

    /** Returns a copy with the given caching options; see {@link AcquireTerms}. */
    public LockRequest withCaching(boolean isCached, List<Long> inUse) {
        boolean isUnchanged = !isCached && inUse.isEmpty() && !terms.hasCaching();
        return isUnchanged ? this : with(terms.withCaching(isCached, inUse));
    }

    /** Returns a copy with other metadata. */
    public LockRequest withMetadata(String text) {
        return new LockRequest(name, owner, maxHoldMillis, text, mode, terms);
    }

    private LockRequest with(AcquireTerms newTerms) {
        return new LockRequest(name, owner, maxHoldMillis, metadata, mode, newTerms);
    }

    /**
     * Whether this request has none of the options of {@link Request.Kind#ACQUIRE_WITH_OPTIONS}.
     */
    boolean isPlain() {
        return isSingleMutex() && terms.minHoldMillis() == 0;
    }

    /** Whether the acquire may be {@linkplain ExtraTerm#EARLY_HAND_OVER marked}. */
    public boolean allowsEarlyHandOver() {
        return isPlain() && maxHoldMillis == 0 && !terms.isCached();
    }
}
