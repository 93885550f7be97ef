package io.raftlock.server.metrics;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;

/**
 * A node's recent measurements, for the console.
 *
 * @param nowMillis the node's wall-clock time, in milliseconds since the epoch
 * @param peers the reachability of each other voter, by id; empty unless this node is the leader
 * @param samples the samples, oldest first
 */
public record Activity(
        String version, long nowMillis, SortedMap<String, Boolean> peers, List<Sample> samples) {

    /**
     * The state at one instant, and the activity since the previous sample. The latencies are the
     * durations of acquires, holds, commits and log syncs. Each is null if no event of its kind
     * occurred in the interval.
     */
    public record Sample(
            long timeMillis,
            Counts counts,
            Rates perSecond,
            @Nullable Latency acquire,
            @Nullable Latency hold,
            @Nullable Latency commit,
            @Nullable Latency sync) {}

    /** The size of the replicated state. */
    public record Counts(int sessions, int holds, int waiters) {}

    /** The rates of grants (immediate or after waiting), queued acquires and refused commands. */
    public record Rates(double granted, double queued, double refused) {}

    /** The median and the 99th percentile, in seconds. */
    public record Latency(double p50, double p99) {}
}
