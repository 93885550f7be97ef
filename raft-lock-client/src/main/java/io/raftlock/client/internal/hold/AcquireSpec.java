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
 * @param whenUnavailable what to do while the cluster is unreachable, as set in the options or,
 *     failing that, in the client's settings
 * @param cacheNanos how long the lock stays cached after its release, or 0
 * @param asyncRelease whether the release returns without waiting for the cluster
 * @param handOff the limit on passing the cached lock among this client's callers; {@link
 *     HandOffLimit#NONE} unless the caller may wait in a queue inside the client
 * @param detached the {@link DetachedHold} to take over, or null for an ordinary acquire
 * @param inUse the cached locks that the owner is using, each identified by the request number of
 *     its acquire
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
     * @throws IllegalArgumentException if the options do not apply to the kind of the given lock
     */
    public static AcquireSpec of(
            LockKey lock, long owner, AcquireOptions options, ClientSettings settings) {
        OptionValues values = ApiAccess.get().valuesOf(options);
        UnavailablePolicy policy =
                Objects.requireNonNullElse(
                        ApiAccess.get().policyOf(options), settings.whenUnavailable());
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
        Duration cacheFor = Objects.requireNonNullElse(values.cacheFor, settings.cacheFor());
        if (values.handOff != null) {
            values.handOff.requireCaching(cacheFor);
        }
        long cacheNanos = values.isCacheable() && lock.isSingleMutex() ? cacheFor.toNanos() : 0;
        // A caller that wants its queue position must wait in the cluster, which reports it.
        HandOffLimit handOff =
                cacheNanos > 0 && values.onProgress == null
                        ? Objects.requireNonNullElse(values.handOff, settings.handOff())
                        : HandOffLimit.NONE;
        // The hold that is used to await a latch is always released synchronously. An async release
        // would report a lost hold to the application, but this hold is internal.
        boolean asyncRelease =
                lock.mode().kind() != LockMode.Kind.LATCH
                        && Objects.requireNonNullElse(values.asyncRelease, settings.asyncRelease());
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

    /** Whether this acquire may be served from the cache. A lock set never is. */
    public boolean isCacheable() {
        return options.isCacheable() && detached == null && lock.isSingleMutex();
    }

    /**
     * Adapts this acquire for a thread that holds other locks. Such a thread must wait in the
     * cluster, where deadlocks are detected.
     *
     * @param cachedInUse the request numbers of the cached locks that the thread is using
     * @param upgradedHold the read hold that the thread is upgrading, or null
     */
    public AcquireSpec whileHolding(List<Long> cachedInUse, @Nullable Hold upgradedHold) {
        return cachedInUse.isEmpty() && upgradedHold == null && !handOff.isEnabled()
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
                        upgradedHold);
    }

    /**
     * Returns the specification of a <i>proxy</i>: the one acquire that waits in the cluster on
     * behalf of all callers that are queued for the lock inside this client.
     */
    public AcquireSpec proxy(long owner) {
        OptionValues values = new OptionValues();
        values.extras = ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1);
        // Exempt the proxy from wait metrics and long-wait warnings, because the wait of each of
        // its callers is already counted.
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

    /**
     * Returns a copy that <i>takes up</i> a detached hold: the caller becomes its new owner. Only
     * the cluster can grant such an acquire, so {@link UnavailablePolicy#LOCAL} is treated as
     * {@link UnavailablePolicy#REFUSE}.
     */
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
     * Returns a <i>patient</i> copy: one that is expected to wait indefinitely, as an election
     * candidate does, and so is exempt from wait metrics and long-wait warnings. The lock is not
     * cached, and is released synchronously.
     */
    public AcquireSpec patient() {
        return new AcquireSpec(
                lock,
                options.with(copy -> copy.isPatient = true),
                whenUnavailable,
                0,
                false,
                HandOffLimit.NONE,
                detached,
                inUse,
                readHold);
    }
}
