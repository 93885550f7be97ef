package io.raftlock.client.internal.base;

import java.time.Duration;
import java.util.Objects;

/**
 * Limits how many times, and for how long, a client passes a cached lock among its own callers
 * while another client waits for the lock. Each such transfer is a <i>hand-off</i>.
 *
 * @param maxTurns the maximum number of hand-offs, or 0 to disable them, so that all callers wait
 *     in the cluster's queue
 */
public record HandOffLimit(int maxTurns, Duration maxTime) {
    public static final HandOffLimit NONE = new HandOffLimit(0, Duration.ZERO);

    public HandOffLimit {
        Objects.requireNonNull(maxTime, "maxTime");
        if (maxTurns < 0) {
            throw new IllegalArgumentException(
                    "maxTurns of localHandOff must not be negative, but was " + maxTurns);
        }
        if (maxTime.isNegative() || (maxTime.isZero() && maxTurns > 0)) {
            throw new IllegalArgumentException(
                    "maxTime of localHandOff must be positive, but was "
                            + Durations.seconds(maxTime));
        }
    }

    public boolean isEnabled() {
        return maxTurns > 0;
    }

    /**
     * Whether another hand-off is allowed, given the number of hand-offs ({@code turns}) and the
     * time elapsed since another client began to wait.
     */
    public boolean allows(int turns, long waitedNanos) {
        return turns < maxTurns && waitedNanos < Durations.nanos(maxTime);
    }

    /**
     * Checks that hand-offs are not enabled without caching, which they require.
     *
     * @throws IllegalArgumentException if hand-offs are enabled and the cache time is zero
     */
    public void requireCaching(Duration cacheFor) {
        if (isEnabled() && cacheFor.isZero()) {
            throw new IllegalArgumentException(
                    "localHandOff works only for cached locks: set cacheFor as well");
        }
    }

    @Override
    public String toString() {
        return maxTurns + " turns, " + Durations.seconds(maxTime);
    }
}
