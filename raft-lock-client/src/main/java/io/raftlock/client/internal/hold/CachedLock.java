package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.RejectedExecutionException;

/**
 * A lock that stays with this client between its uses. The cluster sees one hold; here each use is
 * a hold with a token of its own. Any thread may take and return it, since a way over the loop
 * would cost more than all the rest: so a few lines are {@code synchronized}. They run no code of
 * users, and leave all messages to the owner.
 */
public final class CachedLock {
    private final Owner cache;
    private final Hold granted;
    private final Loop loop;
    private final ClientMetrics metrics;

    /** Owned by the loop. */
    private Loop.Timer timer = Loop.Timer.NONE;

    // Guarded by this.
    private final SpareTokens tokens;
    private @Nullable Hold use;
    private boolean isEvicted;

    /** How long the lock stays after the present use. */
    private long cacheNanos;

    /** When it is given back, while nobody uses it. */
    private long expiryNanos;

    /** When the loop checks the expiry at the latest, or null if it does not. */
    private @Nullable Long checkNanos;

    /** The cache that the lock is in. Called on the loop. */
    public interface Owner {
        /** Asks for the next tokens. */
        void renew(CachedLock lock);

        /** Evicts the lock of that acquire, if it is cached. */
        void evict(long number);
    }

    /**
     * @param granted the hold as the cluster knows it, which no owner ever has
     */
    public CachedLock(
            Owner cache, Hold granted, SpareTokens tokens, Loop loop, ClientMetrics metrics) {
        this.cache = cache;
        this.granted = granted;
        this.tokens = tokens;
        this.loop = loop;
        this.metrics = metrics;
    }

    public Hold granted() {
        return granted;
    }

    /** Returns the hold of whoever uses the lock, or null. */
    public synchronized @Nullable Hold use() {
        return use;
    }

    /** Begins the use for which the cluster has granted the lock. */
    public Hold firstUse(AcquireSpec spec) {
        return begin(spec, granted.token());
    }

    private synchronized Hold begin(AcquireSpec spec, FencingToken token) {
        Hold hold = new Hold(this, token);
        hold.measure(metrics);
        cacheNanos = spec.cacheNanos();
        use = hold;
        return hold;
    }

    /** Begins another use; null if the call cannot have the lock from here now. */
    public @Nullable Hold take(AcquireSpec spec, long nowNanos) {
        Hold hold;
        boolean needsTokens;
        synchronized (this) {
            if (!isFreeFor(spec, nowNanos) || tokens.isEmpty()) {
                return null;
            }
            hold = begin(spec, tokens.take());
            needsTokens = tokens.startRenewal();
        }
        if (needsTokens) {
            post(() -> cache.renew(this));
        }
        metrics.cached(-1);
        metrics.cacheHit(spec.lock());
        return hold;
    }

    /** Whether the call could have the lock, if the tokens that were asked for had arrived. */
    public synchronized boolean lacksOnlyTokens(AcquireSpec spec, long nowNanos) {
        return isFreeFor(spec, nowNanos) && tokens.isEmpty();
    }

    /** With other metadata, the cluster would describe the holder wrongly. */
    private boolean isFreeFor(AcquireSpec spec, long nowNanos) {
        return use == null
                && !isEvicted
                && nowNanos - expiryNanos < 0
                && spec.isCacheable()
                && spec.lock().metadata().equals(granted.metadata());
    }

    /** See {@link SpareTokens#renewed}. */
    public synchronized boolean renewed(Response.Grant range) {
        return tokens.renewed(range);
    }

    /** The present use was released. Returns false if the lock has to go back to the cluster. */
    public boolean keep() {
        long now = loop.nanoTime();
        boolean needsCheck;
        synchronized (this) {
            if (isEvicted || cacheNanos == 0) {
                return false;
            }
            metrics.cached(1);
            use = null;
            expiryNanos = now + cacheNanos;
            needsCheck = checkNanos == null || expiryNanos - checkNanos < 0;
            if (needsCheck) {
                checkNanos = expiryNanos;
            }
        }
        if (needsCheck) {
            post(this::checkExpiry);
        }
        return true;
    }

    private void checkExpiry() {
        timer.cancel();
        long leftNanos;
        synchronized (this) {
            if (isEvicted || use != null) {
                checkNanos = null;
                return;
            }
            checkNanos = expiryNanos;
            leftNanos = expiryNanos - loop.nanoTime();
        }
        if (leftNanos > 0) {
            timer = loop.schedule(this::checkExpiry, leftNanos);
        } else {
            cache.evict(granted.number());
        }
    }

    /**
     * Allows no further use. Loop thread.
     *
     * @return the present use, whose release goes to the cluster, or null if there is none
     */
    public synchronized @Nullable Hold evict() {
        timer.cancel();
        isEvicted = true;
        if (use == null) {
            metrics.cached(-1);
        }
        return use;
    }

    private void post(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException closed) {
            // The lock has ended with the session.
        }
    }
}
