package io.raftlock.server.session;

import java.util.function.LongSupplier;

/**
 * The monotonic clock of a node, and the two clocks that are derived from it. For use by any
 * thread.
 *
 * @param monotonic {@link System#nanoTime}, or the virtual clock of a test
 * @param cluster the time that the leader stamps on log entries
 * @param leader the monotonic time without the pauses of this process, used to measure session TTLs
 */
public record NodeClock(LongSupplier monotonic, ClusterClock cluster, LeaderTime leader) {
    public NodeClock(LongSupplier monotonic) {
        this(monotonic, new ClusterClock(), new LeaderTime(monotonic.getAsLong()));
    }

    public long nanos() {
        return monotonic.getAsLong();
    }

    public long clusterMillis() {
        return cluster.millis(nanos());
    }

    public long leaderNanos() {
        return leader.at(nanos());
    }
}
