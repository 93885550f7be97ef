package io.raftlock.client.internal.base;

import java.util.random.RandomGenerator;

/**
 * Random pauses that grow exponentially, each drawn from the upper half of the current interval.
 */
public final class Backoff {
    private final double firstNanos;
    private final double longestNanos;
    private final double growth;
    private final RandomGenerator random;
    private double intervalNanos;

    public Backoff(double firstNanos, double longestNanos, double growth, RandomGenerator random) {
        this.firstNanos = firstNanos;
        this.longestNanos = longestNanos;
        this.growth = growth;
        this.random = random;
        this.intervalNanos = firstNanos;
    }

    public long nextNanos() {
        double pause = intervalNanos;
        intervalNanos = Math.min(longestNanos, intervalNanos * growth);
        return (long) (pause * (1 + random.nextDouble()) / 2);
    }

    public void reset() {
        intervalNanos = firstNanos;
    }
}
