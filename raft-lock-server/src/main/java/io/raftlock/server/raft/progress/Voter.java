package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.transport.PeerReport;

import java.util.Optional;
import java.util.Set;

/**
 * What this node knows about a voter, which may be itself.
 *
 * @param isReachable whether the voter has just answered a ping
 * @param report empty if the voter is down, or has not answered a ping yet
 * @param lastIndex the last log index that the voter is known to have
 * @param logLagMillis how long ago another voter applied the entry after {@code lastIndex}
 * @param applyLagMillis how long ago another voter applied the first entry that this one has not
 */
record Voter(
        String id,
        boolean isReachable,
        Optional<PeerReport> report,
        boolean hasWrongAddress,
        long lastIndex,
        long logLagMillis,
        long applyLagMillis) {
    /** Returns the longest recent delay in the voter's work, or 0 if that is unknown. */
    long delayMillis() {
        return report.isPresent() ? report.get().delayMillis() : 0;
    }

    boolean isLeader() {
        return report.isPresent() && report.get().isLeader();
    }

    Optional<PeerReport.Condition> condition() {
        return report.map(PeerReport::condition);
    }

    boolean isReplaying() {
        return condition().filter(PeerReport.Condition::isReplaying).isPresent();
    }

    boolean isCatchingUp() {
        return isReplaying() || applyLagMillis >= Fitness.SLOW_LAG_MILLIS;
    }

    /** Returns the voters that receive this one's link probes, or empty if it is not probing. */
    Optional<Set<String>> reach() {
        return condition().flatMap(PeerReport.Condition::reach);
    }
}
