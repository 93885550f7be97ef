package io.raftlock.server.metrics;

import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What the Raft group measures of itself. For use by any thread. */
public final class GroupMetrics {
    private final Histogram syncs = new Histogram();
    private final Histogram commits = new Histogram();
    private final AtomicLong lastLedTerm = new AtomicLong();
    private final AtomicLong elections = new AtomicLong();
    private final AtomicLong failedSnapshots = new AtomicLong();
    private final Supplier<SortedMap<String, Boolean>> peers;

    /** 0 without a snapshot. */
    private volatile long snapshotEpochMillis;

    /**
     * Starts with nothing measured.
     *
     * @param peers returns whether each other voter answers, by id; empty unless this node leads
     */
    public GroupMetrics(Supplier<SortedMap<String, Boolean>> peers) {
        this.peers = peers;
    }

    /** Returns how long writes to the log took, with their sync. */
    public Histogram syncs() {
        return syncs;
    }

    /** Returns how long this node's entries took from their proposal to a majority. */
    public Histogram commits() {
        return commits;
    }

    /** Counts an election, unless this node has known the leader of that term before. */
    public void leaderKnown(long term) {
        if (lastLedTerm.getAndSet(term) != term) {
            elections.incrementAndGet();
        }
    }

    /** This node has written a snapshot just now. */
    public void snapshotTaken() {
        snapshotEpochMillis = System.currentTimeMillis();
    }

    /** This node has loaded a snapshot whose file was written at that time. */
    public void snapshotLoaded(long epochMillis) {
        snapshotEpochMillis = epochMillis;
    }

    public void snapshotFailed() {
        failedSnapshots.incrementAndGet();
    }

    long elections() {
        return elections.get();
    }

    long failedSnapshots() {
        return failedSnapshots.get();
    }

    /** Returns NaN without a snapshot. */
    double snapshotAgeSeconds() {
        long written = snapshotEpochMillis;
        return written == 0
                ? Double.NaN
                : (double) Math.max(0, System.currentTimeMillis() - written) / 1e3;
    }

    SortedMap<String, Boolean> peers() {
        return peers.get();
    }
}
