package io.raftlock.client.internal.base;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** The values of a set of acquire options. They are only changed in {@link #with}, on a copy. */
public final class OptionValues implements Cloneable {
    /** The shortest hold, or 0. */
    public long minHoldMillis;

    /** The longest hold, or 0 for no limit. */
    public long maxHoldMillis;

    public String metadata = "";

    /** What else the cluster is asked for. */
    public ExtraTerms extras = ExtraTerms.NONE;

    /** Receives the place in the queue. */
    public @Nullable IntConsumer onProgress;

    /** Number of a named owner, or 0. */
    public long owner;

    /** Null for that of the client. */
    public @Nullable Duration cacheFor;

    /** Null for that of the client. */
    public @Nullable HandOffLimit handOff;

    /** Whether nobody expects the wait to end: it is neither timed nor warned of. */
    public boolean isPatient;

    /** Null for that of the client. */
    public @Nullable Boolean asyncRelease;

    public boolean replacesMinHold;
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

    /** Returns what the cluster is asked for. */
    public LockRequest request(LockKey lock, long ownerNumber) {
        return new LockRequest(
                lock.name(),
                ownerNumber,
                maxHoldMillis,
                metadata,
                lock.mode(),
                AcquireTerms.of(minHoldMillis, lock.others(), false));
    }

    /** Whether the cluster need not know when such a hold begins and ends. */
    public boolean isCacheable() {
        return minHoldMillis == 0
                && maxHoldMillis == 0
                && owner == 0
                && !isPatient
                && extras.isEmpty();
    }
}
