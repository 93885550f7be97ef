package io.raftlock.server.metrics;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;

/**
 * What a node has measured lately, for the console.
 *
 * @param nowMillis the node's time of day, since 1970
 * @param peers whether each other voter answers, by id; empty unless this node leads
 * @param samples the oldest first
 */
public record Activity(
        String version, long nowMillis, SortedMap<String, Boolean> peers, List<Sample> samples) {

    /**
     * The state at one time, and what happened since the sample before. A latency is null if
     * nothing of its kind happened.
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

    /** Acquires that were granted, at once or later; those that had to wait; refused commands. */
    public record Rates(double granted, double queued, double refused) {}

    /** The median and the 99th percentile, in seconds. */
    public record Latency(double p50, double p99) {}
}
