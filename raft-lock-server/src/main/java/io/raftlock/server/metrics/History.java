package io.raftlock.server.metrics;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * The samples of the last 15 minutes, so that a newly opened console shows how a problem started.
 * For use by any thread: its methods are synchronized.
 */
final class History {
    static final Duration INTERVAL = Duration.ofSeconds(2);
    static final int CAPACITY = (int) Duration.ofMinutes(15).dividedBy(INTERVAL);

    /** The counts since startup from which {@link Activity.Rates} are derived. */
    record Totals(double granted, double queued, double refused) {}

    private final Deque<Activity.Sample> samples = new ArrayDeque<>();
    private final Window acquires;
    private final Window holds;
    private final Window commits;
    private final Window syncs;
    private @Nullable Totals lastTotals;
    private long lastNanos;

    History(Histogram acquires, Histogram holds, GroupMetrics group) {
        this.acquires = new Window(acquires);
        this.holds = new Window(holds);
        this.commits = new Window(group.commits());
        this.syncs = new Window(group.syncs());
    }

    /**
     * Adds a sample. The first sample has rates of zero, because its totals include the commands
     * replayed from the log at startup.
     */
    synchronized void sample(
            long timeMillis, long nowNanos, Activity.Counts counts, Totals totals) {
        Totals previousTotals = lastTotals == null ? totals : lastTotals;
        double seconds = (double) Math.max(1, nowNanos - lastNanos) / 1e9;
        lastTotals = totals;
        lastNanos = nowNanos;
        // If the wall clock was set back, drop the samples that would now be out of order.
        samples.removeIf(sample -> sample.timeMillis() >= timeMillis);
        if (samples.size() == CAPACITY) {
            samples.removeFirst();
        }
        Activity.Rates rates =
                new Activity.Rates(
                        (totals.granted() - previousTotals.granted()) / seconds,
                        (totals.queued() - previousTotals.queued()) / seconds,
                        (totals.refused() - previousTotals.refused()) / seconds);
        samples.addLast(
                new Activity.Sample(
                        timeMillis,
                        counts,
                        rates,
                        acquires.latencySinceLastCall(),
                        holds.latencySinceLastCall(),
                        commits.latencySinceLastCall(),
                        syncs.latencySinceLastCall()));
    }

    synchronized List<Activity.Sample> after(long timeMillis) {
        return samples.stream().filter(sample -> sample.timeMillis() > timeMillis).toList();
    }

    /** The values that a histogram has recorded since the previous sample. */
    private static final class Window {
        private final Histogram histogram;
        private long[] previousCounts;

        Window(Histogram histogram) {
            this.histogram = histogram;
            previousCounts = histogram.counts();
        }

        Activity.@Nullable Latency latencySinceLastCall() {
            long[] currentCounts = histogram.counts();
            if (Arrays.equals(currentCounts, previousCounts)) {
                return null;
            }
            long[] deltas = new long[currentCounts.length];
            Arrays.setAll(deltas, bucket -> currentCounts[bucket] - previousCounts[bucket]);
            previousCounts = currentCounts;
            return new Activity.Latency(
                    Histogram.quantileSeconds(0.5, deltas),
                    Histogram.quantileSeconds(0.99, deltas));
        }
    }
}
