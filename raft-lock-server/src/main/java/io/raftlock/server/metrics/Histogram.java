package io.raftlock.server.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.DoubleAdder;

/**
 * Counts durations in fixed buckets. Unlike Micrometer's timers it keeps no time windows, so
 * recording reads no clock and is two atomic additions. For use by any thread.
 */
public final class Histogram {
    private static final double NANOS_PER_SECOND = 1e9;

    private static final double[] BOUNDS_SECONDS = {
        0.0001,
        0.00025,
        0.0005,
        0.001,
        0.0025,
        0.005,
        0.01,
        0.025,
        0.05,
        0.1,
        0.25,
        0.5,
        1,
        2.5,
        5,
        10,
        30,
        60,
        300,
        900,
        3600,
        Double.POSITIVE_INFINITY
    };

    private static final long[] BOUNDS_NANOS =
            Arrays.stream(BOUNDS_SECONDS)
                    .mapToLong(bound -> Math.round(bound * NANOS_PER_SECOND))
                    .toArray();

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length);

    /**
     * The sum of all durations. It is a double, because a million holds of three hours would
     * overflow a long.
     */
    private final DoubleAdder sumNanos = new DoubleAdder();

    /** Records a duration. A negative duration counts as zero. */
    public void record(long nanos) {
        int bucket = 0;
        while (nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumNanos.add((double) Math.max(0, nanos));
    }

    /** Returns the non-cumulative count of each bucket. */
    long[] counts() {
        long[] copy = new long[counts.length()];
        Arrays.setAll(copy, counts::get);
        return copy;
    }

    HistogramDataPointSnapshot snapshot() {
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_SECONDS, counts()))
                .sum(sumNanos.sum() / NANOS_PER_SECOND)
                .build();
    }

    /**
     * Estimates a quantile as Prometheus does: interpolated linearly within its bucket, and capped
     * at the highest finite bound.
     *
     * @param counts the count of each bucket; not all zero
     */
    static double quantileSeconds(double quantile, long[] counts) {
        double rank = quantile * (double) Arrays.stream(counts).sum();
        double lowerBound = 0;
        for (int bucket = 0; bucket < counts.length - 1; bucket++) {
            double count = (double) counts[bucket];
            if (rank <= count) {
                return lowerBound + (BOUNDS_SECONDS[bucket] - lowerBound) * rank / count;
            }
            rank -= count;
            lowerBound = BOUNDS_SECONDS[bucket];
        }
        return lowerBound;
    }
}
