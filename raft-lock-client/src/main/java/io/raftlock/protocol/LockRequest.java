package io.raftlock.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * What a client asks for in an acquire, from its call to the replicated state. New options of an
 * acquire belong here.
 *
 * @param owner number of the thread or grant, within the session, that is to hold the lock
 * @param maxHoldMillis after which the hold ends in any case; 0 for no limit
 * @param metadata shown to anyone who asks for the holder of the lock
 */
public record LockRequest(
        LockName name,
        long owner,
        long maxHoldMillis,
        String metadata,
        LockMode mode,
        AcquireTerms terms) {

    /** Makes a request for a mutex. */
    public LockRequest(LockName name, long owner, long maxHoldMillis, String metadata) {
        this(name, owner, maxHoldMillis, metadata, LockMode.MUTEX);
    }

    /** Makes a request without further terms. */
    public LockRequest(
            LockName name, long owner, long maxHoldMillis, String metadata, LockMode mode) {
        this(name, owner, maxHoldMillis, metadata, mode, AcquireTerms.NONE);
    }

    /** Returns the names of all locks that are asked for. */
    public List<LockName> names() {
        if (!isSet()) {
            return List.of(name);
        }
        List<LockName> names = new ArrayList<>(terms.others().size() + 1);
        names.add(name);
        names.addAll(terms.others());
        return names;
    }

    /** Whether several locks are asked for. */
    public boolean isSet() {
        return !terms.others().isEmpty();
    }

    /** Returns the same request of an owner that gives up some time. */
    public LockRequest timed() {
        return withUntimed(false);
    }

    /** Returns the same request of an owner that does nothing else until it has the lock. */
    public LockRequest untimed() {
        return withUntimed(true);
    }

    /**
     * Returns the same request for a take-up that inherits the minimum hold of its reservation. A
     * take-up never waits, so the flag of untimed waits says that; older clients never set it.
     */
    public LockRequest keepingMinHold() {
        return withUntimed(true);
    }

    /** Whether a take-up with this request inherits the minimum hold of its reservation. */
    public boolean keepsMinHold() {
        return terms.isUntimed();
    }

    private LockRequest withUntimed(boolean isUntimed) {
        return with(
                AcquireTerms.of(terms.minHoldMillis(), terms.others(), isUntimed)
                        .withCaching(terms.isCached(), terms.inUse()));
    }

    /** Returns the same request, but for what concerns cached locks; see {@link AcquireTerms}. */
    public LockRequest withCaching(boolean isCached, List<Long> inUse) {
        boolean staysWithout = !isCached && inUse.isEmpty() && !terms.hasCaching();
        return staysWithout ? this : with(terms.withCaching(isCached, inUse));
    }

    private LockRequest with(AcquireTerms other) {
        return new LockRequest(name, owner, maxHoldMillis, metadata, mode, other);
    }

    /** Whether version 1 of the protocol has all that is asked for. */
    boolean isPlain() {
        return mode.equals(LockMode.MUTEX) && terms.minHoldMillis() == 0 && !isSet();
    }
}
