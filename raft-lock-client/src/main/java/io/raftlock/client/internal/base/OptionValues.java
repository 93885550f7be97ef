package io.raftlock.client.internal.base;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The values of a set of acquire options. Effectively immutable: fields are only assigned on a new
 * instance, such as the copy that {@link #with} makes.
 */
public final class OptionValues implements Cloneable {
    /** The minimum hold time, or 0. */
    public long minHoldMillis;

    /** The time limit of the hold, or 0 for none. */
    public long maxHoldMillis;

    public String metadata = "";

    /** Further numeric options to send with the acquire. */
    public ExtraTerms extras = ExtraTerms.NONE;

    /** Receives the acquire's position in the lock's wait queue. */
    public @Nullable IntConsumer onProgress;

    /**
     * The number derived from the name passed to {@code AcquireOptions.owner}, or 0 if no name is
     * set.
     */
    public long owner;

    /** How long the lock stays cached while unused, or null for the client's default. */
    public @Nullable Duration cacheFor;

    /** The hand-off limit, or null for the client's default. */
    public @Nullable HandOffLimit handOff;

    /**
     * Whether the acquire is expected to wait indefinitely, as an election candidate does. Such a
     * wait is neither measured nor logged as a long wait.
     */
    public boolean isPatient;

    /** Whether the release is asynchronous, or null for the client's default. */
    public @Nullable Boolean asyncRelease;

    /**
     * Whether a reservation's minimum hold time is discarded when {@code RaftLockClient.takeUp}
     * turns the reservation into a hold of this session.
     */
    public boolean replacesMinHold;

    /**
     * Whether an acquire that times out throws {@code ClusterUnavailableException}. It does not
     * throw if the cluster has reported that the lock is held and the client is still connected to
     * a leader.
     */
    public boolean failsIfUnavailable;

    /** Returns a changed copy. */
    public OptionValues with(Consumer<OptionValues> change) {
        try {
            OptionValues copy = (OptionValues) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Returns the lock request to send to the cluster. */
    public LockRequest request(LockKey lock, long ownerNumber) {
        return new LockRequest(
                lock.name(),
                ownerNumber,
                maxHoldMillis,
                metadata,
                lock.mode(),
                AcquireTerms.of(minHoldMillis, lock.others(), /* isUntimed= */ false));
    }

    /**
     * Whether these options allow the client to cache the lock. Options such as hold times rule out
     * caching, because the cluster does not see when each hold of a cached lock begins and ends.
     */
    public boolean isCacheable() {
        return minHoldMillis == 0
                && maxHoldMillis == 0
                && owner == 0
                && !isPatient
                && extras.isEmpty();
    }
}
