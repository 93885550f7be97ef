package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.transport.PeerReport;

import java.util.Optional;

/**
 * A reachable voter, with its latest {@link PeerReport}.
 *
 * @param silentMillis the time since its last answer
 * @param report empty if the voter runs an older version that sends no reports; such a voter is
 *     assumed to be healthy
 */
record Voter(String id, long silentMillis, Optional<PeerReport> report) {
    /**
     * Returns the longest recent delay in the voter's work, such as syncing or applying entries.
     */
    long delayMillis() {
        return report.map(PeerReport::delayMillis).orElse(0L);
    }

    /** Returns the last log index that the voter has both synced and applied. */
    long position() {
        return report.map(PeerReport::position).orElse(0L);
    }

    /**
     * Returns how many times in a row, according to this voter, a slow leader has handed over
     * leadership without the cluster recovering.
     */
    int handovers() {
        return report.map(PeerReport::handovers).orElse(0);
    }

    boolean isLeader() {
        return report.map(PeerReport::isLeader).orElse(false);
    }
}
