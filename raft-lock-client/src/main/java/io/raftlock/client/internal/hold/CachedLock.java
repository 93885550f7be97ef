package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/**
 * A lock that this client keeps between uses. The cluster sees one hold; in the client, each
 * <i>use</i> is a hold with its own token.
 *
 * <p>Any thread may acquire and release it, because switching to the event loop would cost more
 * than the operation itself. The short {@code synchronized} sections run no user code, and leave
 * all messaging to the {@linkplain Owner cache}.
 */
public final class CachedLock {
    private final Owner cache;
    private final Hold clusterHold;
    private final Loop loop;
    private final ClientMetrics metrics;

    /** Owned by the loop. */
    private Loop.Timer expiryTimer = Loop.Timer.NONE;

    // Guarded by this.
    private final SpareTokens tokens;
    private @Nullable Hold currentUse;
    private boolean isEvicted;

    /**
     * Whether callers are queued for the lock in this client. New callers must not overtake them.
     */
    private boolean hasLocalWaiters;

    /** When this client learned that another client is waiting, or null. */
    private @Nullable Long recalledNanos;

    /** The number of uses that have begun since the first {@linkplain #recall recall}. */
    private int usesSinceRecall;

    /** How long the lock stays cached after the current use. */
    private long cacheNanos;

    /** When the lock is returned to the cluster if it stays idle. */
    private long expiryNanos;

    /** The time by which the loop will check for expiry, or null if no check is scheduled. */
    private @Nullable Long nextCheckNanos;

    /** The cache that contains the lock, not the owner of a hold. Called on the event loop. */
    public interface Owner {
        /** Requests the next range of tokens. */
        void renew(CachedLock lock);

        /**
         * Called when a use ends while callers in this or another client are waiting for the lock.
         */
        void released(CachedLock lock);

        /** Evicts the lock that was acquired with the given request number, if it is cached. */
        void evict(long number);
    }

    /**
     * Creates a cached lock whose first use has not yet begun.
     *
     * @param clusterHold the hold as the cluster knows it, which the application never receives
     */
    public CachedLock(
            Owner cache, Hold clusterHold, SpareTokens tokens, Loop loop, ClientMetrics metrics) {
        this.cache = cache;
        this.clusterHold = clusterHold;
        this.tokens = tokens;
        this.loop = loop;
        this.metrics = metrics;
    }

    /** Returns the hold that the cluster granted, which spans all uses. */
    public Hold granted() {
        return clusterHold;
    }

    /** Returns the current use, or null if the lock is idle. */
    public synchronized @Nullable Hold use() {
        return currentUse;
    }

    /** Begins the use for which the cluster has granted the lock. */
    public Hold firstUse(AcquireSpec spec) {
        return beginUse(spec, clusterHold.token());
    }

    private synchronized Hold beginUse(AcquireSpec spec, FencingToken token) {
        Hold hold = new Hold(this, token);
        hold.measure(metrics);
        cacheNanos = spec.cacheNanos();
        currentUse = hold;
        return hold;
    }

    /** Begins another use. Returns null if the cache cannot serve the acquire now. */
    public @Nullable Hold take(AcquireSpec spec, long nowNanos) {
        return beginUseIf(() -> isFreeFor(spec, nowNanos), spec);
    }

    /**
     * Whether the first caller in the local queue may take the lock now. After a {@linkplain
     * #recall recall}, the caller's hand-off limit applies.
     */
    public synchronized boolean mayHandOffTo(AcquireSpec spec, long nowNanos) {
        return isIdleAndCompatible(spec)
                && (recalledNanos == null
                        || spec.handOff().allows(usesSinceRecall, nowNanos - recalledNanos));
    }

    /**
     * Begins a use for a queued caller, after {@link #mayHandOffTo} has returned true. Returns null
     * if no token is left. Loop thread.
     */
    public @Nullable Hold handOff(AcquireSpec spec) {
        return beginUseIf(() -> isIdleAndCompatible(spec), spec);
    }

    private @Nullable Hold beginUseIf(BooleanSupplier isFree, AcquireSpec spec) {
        Hold hold;
        boolean needsTokens;
        synchronized (this) {
            if (!isFree.getAsBoolean() || tokens.isEmpty()) {
                return null;
            }
            hold = beginUse(spec, tokens.take());
            usesSinceRecall += recalledNanos == null ? 0 : 1;
            needsTokens = tokens.startRenewal();
        }
        if (needsTokens) {
            loop.executeUnlessShutDown(() -> cache.renew(this));
        }
        metrics.cached(-1);
        metrics.cacheHit(spec.lock());
        return hold;
    }

    /** Whether the cache could serve the acquire, except that it has run out of fencing tokens. */
    public synchronized boolean lacksOnlyTokens(AcquireSpec spec, long nowNanos) {
        return isFreeFor(spec, nowNanos) && tokens.isEmpty();
    }

    private boolean isFreeFor(AcquireSpec spec, long nowNanos) {
        return isIdleAndCompatible(spec) && !hasWaiters() && nowNanos - expiryNanos < 0;
    }

    /**
     * Whether the lock is idle and can serve the acquire. The metadata must match, or the cluster
     * would describe the holder wrongly.
     */
    private boolean isIdleAndCompatible(AcquireSpec spec) {
        return currentUse == null
                && !isEvicted
                && spec.isCacheable()
                && spec.lock().metadata().equals(clusterHold.metadata());
    }

    private boolean hasWaiters() {
        return hasLocalWaiters || recalledNanos != null;
    }

    /** Whether a caller of this client uses the lock or waits for it. */
    public synchronized boolean isBusy() {
        return currentUse != null || hasLocalWaiters;
    }

    /** Sets whether callers in this client are queued for the lock. Loop thread. */
    public synchronized void setAwaited(boolean hasLocalWaiters) {
        this.hasLocalWaiters = hasLocalWaiters;
    }

    /**
     * Records a <i>recall</i>: the cluster's request to return the lock because another client is
     * waiting. Hand-off limits count from the first recall. Loop thread.
     */
    public synchronized void recall(long sinceNanos) {
        if (recalledNanos == null) {
            recalledNanos = sinceNanos;
        }
    }

    public synchronized boolean isRecalledAndUnused() {
        return recalledNanos != null && currentUse == null;
    }

    /** Adds the next range of tokens. Returns false if the range has no new tokens. */
    public synchronized boolean renewed(Response.Grant range) {
        return tokens.addRange(range);
    }

    /**
     * Ends the current use and keeps the lock cached. Returns false if the lock must be released to
     * the cluster instead.
     */
    public boolean keep() {
        long now = loop.nanoTime();
        boolean needsCheck;
        boolean hasWaiters;
        synchronized (this) {
            if (isEvicted || cacheNanos == 0) {
                return false;
            }
            metrics.cached(1);
            currentUse = null;
            hasWaiters = hasWaiters();
            expiryNanos = now + cacheNanos;
            needsCheck = nextCheckNanos == null || expiryNanos - nextCheckNanos < 0;
            if (needsCheck) {
                nextCheckNanos = expiryNanos;
            }
        }
        if (hasWaiters) {
            loop.executeUnlessShutDown(() -> cache.released(this));
        }
        if (needsCheck) {
            loop.executeUnlessShutDown(this::checkExpiry);
        }
        return true;
    }

    private void checkExpiry() {
        expiryTimer.cancel();
        long leftNanos;
        synchronized (this) {
            if (isEvicted || currentUse != null) {
                nextCheckNanos = null;
                return;
            }
            nextCheckNanos = expiryNanos;
            leftNanos = expiryNanos - loop.nanoTime();
        }
        if (leftNanos > 0) {
            expiryTimer = loop.schedule(this::checkExpiry, leftNanos);
        } else {
            cache.evict(clusterHold.number());
        }
    }

    /**
     * Marks the lock as evicted, so that no further use can begin. Loop thread.
     *
     * @return the current use, whose release goes to the cluster, or null if there is none
     */
    public synchronized @Nullable Hold evict() {
        expiryTimer.cancel();
        isEvicted = true;
        if (currentUse == null) {
            metrics.cached(-1);
        }
        return currentUse;
    }
}
