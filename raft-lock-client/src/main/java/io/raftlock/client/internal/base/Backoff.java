package io.raftlock.client.internal.base;

import java.util.random.RandomGenerator;

/**
 * Random pauses that grow exponentially, each drawn from the upper half of the current interval.
 */
public final class Backoff {
    private final double initialIntervalNanos;
    private final double maxIntervalNanos;
    private final double growthFactor;
    private final RandomGenerator random;
    private double intervalNanos;

    public Backoff(
            double initialIntervalNanos,
            double maxIntervalNanos,
            double growthFactor,
            RandomGenerator random) {
        this.initialIntervalNanos = initialIntervalNanos;
        this.maxIntervalNanos = maxIntervalNanos;
        this.growthFactor = growthFactor;
        this.random = random;
        this.intervalNanos = initialIntervalNanos;
    }

    public long nextNanos() {
        double upperBoundNanos = intervalNanos;
        intervalNanos = Math.min(maxIntervalNanos, intervalNanos * growthFactor);
        return (long) (upperBoundNanos * (1 + random.nextDouble()) / 2);
    }

    public void reset() {
        intervalNanos = initialIntervalNanos;
    }
}
