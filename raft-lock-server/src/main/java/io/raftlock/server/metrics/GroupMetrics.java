package io.raftlock.server.metrics;

import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The metrics of the Raft group. For use by any thread. */
public final class GroupMetrics {
    private final Histogram syncs = new Histogram();
    private final Histogram commits = new Histogram();
    private final AtomicLong lastTermWithLeader = new AtomicLong();
    private final AtomicLong elections = new AtomicLong();
    private final AtomicLong failedSnapshots = new AtomicLong();
    private final Supplier<SortedMap<String, Boolean>> peers;

    /** When the current snapshot was written, or 0 if there is none. */
    private volatile long snapshotEpochMillis;

    /**
     * Creates empty metrics.
     *
     * @param peers supplies the reachability of each other voter, by id; empty unless this node is
     *     the leader
     */
    public GroupMetrics(Supplier<SortedMap<String, Boolean>> peers) {
        this.peers = peers;
    }

    /** Returns the latency of log writes, including the sync. */
    public Histogram syncs() {
        return syncs;
    }

    /** Returns the latency of this node's entries from proposal to commit. */
    public Histogram commits() {
        return commits;
    }

    /** Counts an election the first time this node learns of the term's leader. */
    public void leaderKnown(long term) {
        if (lastTermWithLeader.getAndSet(term) != term) {
            elections.incrementAndGet();
        }
    }

    /** Records that this node has just written a snapshot. */
    public void snapshotTaken() {
        snapshotEpochMillis = System.currentTimeMillis();
    }

    /** Records that this node has loaded a snapshot written at the given time. */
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

    /** Returns the age of the snapshot, or NaN if there is none. */
    double snapshotAgeSeconds() {
        long writtenEpochMillis = snapshotEpochMillis;
        return writtenEpochMillis == 0
                ? Double.NaN
                : (double) Math.max(0, System.currentTimeMillis() - writtenEpochMillis) / 1e3;
    }

    SortedMap<String, Boolean> peers() {
        return peers.get();
    }
}
