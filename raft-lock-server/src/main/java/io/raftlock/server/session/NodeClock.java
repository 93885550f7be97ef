package io.raftlock.server.session;

import java.util.function.LongSupplier;

/**
 * The monotonic clock of a node, and the two clocks that are derived from it. For use by any
 * thread.
 *
 * @param monotonic {@link System#nanoTime}, or the virtual clock of a test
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
