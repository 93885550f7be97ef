package io.raftlock.client.internal.hold;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.base.OptionValues;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientSettings;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * What to acquire, for which owner, and how.
 *
 * @param whenUnavailable the policy of the options, or else of the client
 * @param cacheNanos how long the lock stays cached after its release, or 0
 * @param asyncRelease whether the release returns without waiting for the cluster
 * @param handOff none unless the caller may wait in a local queue
 * @param detached the hold to take up, or null
 * @param inUse numbers of the acquires whose cached locks the owner is using
 * @param readHold the read hold that the owner is upgrading, or null
 */
public record AcquireSpec(
        LockRequest lock,
        OptionValues options,
        UnavailablePolicy whenUnavailable,
        long cacheNanos,
        boolean asyncRelease,
        HandOffLimit handOff,
        @Nullable DetachedHold detached,
        List<Long> inUse,
        @Nullable Hold readHold) {

    /**
     * Combines the options with the defaults of the client.
     *
     * @throws IllegalArgumentException if the options do not apply to that kind of lock
     */
    public static AcquireSpec of(
            LockKey lock, long owner, AcquireOptions options, ClientSettings client) {
        OptionValues values = ApiAccess.get().valuesOf(options);
        UnavailablePolicy policy =
                Objects.requireNonNullElse(
                        ApiAccess.get().policyOf(options), client.whenUnavailable());
        boolean isLocal = policy == UnavailablePolicy.LOCAL;
        if ((values.minHoldMillis > 0 || isLocal) && !lock.isSingleMutex()) {
            throw new IllegalArgumentException(
                    "minHold and UnavailablePolicy.LOCAL apply only to a single mutex");
        }
        if (values.minHoldMillis > 0 && isLocal) {
            throw new IllegalArgumentException(
                    "minHold needs the cluster, so it cannot be combined with"
                            + " UnavailablePolicy.LOCAL");
        }
        Duration cacheFor = Objects.requireNonNullElse(values.cacheFor, client.cacheFor());
        if (values.handOff != null) {
            values.handOff.requireCaching(cacheFor);
        }
        long cacheNanos = values.isCacheable() && lock.isSingleMutex() ? cacheFor.toNanos() : 0;
        // Only the cluster can report a queue position.
        HandOffLimit handOff =
                cacheNanos > 0 && values.onProgress == null
                        ? Objects.requireNonNullElse(values.handOff, client.handOff())
                        : HandOffLimit.NONE;
        // The hold that is used to await a latch is internal, so its loss must not be reported to
        // the user.
        boolean asyncRelease =
                lock.mode().kind() != LockMode.Kind.LATCH
                        && Objects.requireNonNullElse(values.asyncRelease, client.asyncRelease());
        return new AcquireSpec(
                values.request(lock, owner),
                values,
                policy,
                cacheNanos,
                asyncRelease,
                handOff,
                null,
                List.of(),
                null);
    }

    /** Whether this acquire may be served from the cache. */
    public boolean isCacheable() {
        return options.isCacheable()
                && detached == null
                && lock.mode().equals(LockMode.MUTEX)
                && !lock.isSet();
    }

    /**
     * Adapts this acquire for a thread that holds other locks. It must wait in the cluster, where
     * deadlocks are detected.
     */
    public AcquireSpec whileHolding(List<Long> cachedInUse, @Nullable Hold read) {
        return cachedInUse.isEmpty() && read == null && !handOff.isEnabled()
                ? this
                : new AcquireSpec(
                        lock,
                        options,
                        whenUnavailable,
                        cacheNanos,
                        asyncRelease,
                        HandOffLimit.NONE,
                        detached,
                        cachedInUse,
                        read);
    }

    /** Returns the proxy that waits in the cluster on behalf of this acquire's local queue. */
    public AcquireSpec proxy(long owner) {
        OptionValues values = new OptionValues();
        values.extras = ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1);
        // Metrics and long-wait warnings cover the callers' waits instead.
        values.isPatient = true;
        return new AcquireSpec(
                new LockRequest(lock.name(), owner, 0, lock.metadata()),
                values,
                UnavailablePolicy.WAIT,
                cacheNanos,
                asyncRelease,
                HandOffLimit.NONE,
                null,
                List.of(),
                null);
    }

    /** Returns the take-up of a hold. Only the cluster can grant it, so it is never local. */
    public AcquireSpec takingUp(DetachedHold hold) {
        boolean isLocal = whenUnavailable == UnavailablePolicy.LOCAL;
        return new AcquireSpec(
                lock,
                options,
                isLocal ? UnavailablePolicy.REFUSE : whenUnavailable,
                0,
                asyncRelease,
                HandOffLimit.NONE,
                hold,
                inUse,
                readHold);
    }

    /**
     * Adapts this acquire for an election candidate, which may wait indefinitely. Its release is
     * synchronous.
     */
    public AcquireSpec patient() {
        return new AcquireSpec(
                lock,
                options.with(next -> next.isPatient = true),
                whenUnavailable,
                0,
                false,
                HandOffLimit.NONE,
                detached,
                inUse,
                readHold);
    }
}
