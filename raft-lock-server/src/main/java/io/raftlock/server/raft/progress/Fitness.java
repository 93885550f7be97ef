package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.transport.PeerReport;

import java.util.Comparator;
import java.util.List;

/** How fit a voter is to lead, from best to worst. The worst of a voter's problems counts. */
enum Fitness {
    HEALTHY,
    /** Has caught up, but has not reported on its problems yet. */
    UNREPORTED,
    LOW_DISK,
    SLOW,
    /** The cluster may send clients to an address at which they cannot reach this voter. */
    WRONG_ADDRESS,
    /** Could serve only after applying a long log, as after a restart. */
    REPLAYING,
    /** Its link probes do not reach a majority. */
    CUT_OFF,
    /** Stalled, or far behind. */
    BEHIND,
    UNREACHABLE;

    static final long SLOW_DELAY_MILLIS = 500;

    /** Longer than a healthy follower lags: it learns of a commit with the next heartbeat. */
    static final long SLOW_LAG_MILLIS = 1_000;

    /** The delay at which a node counts as stalled, and the lag at which it counts as behind. */
    static final long STALLED_MILLIS = 5_000;

    /** Returns the fitness of one of {@code voterCount} voters. */
    static Fitness of(Voter voter, int voterCount) {
        PeerReport.Condition condition = voter.condition().orElse(null);
        if (voter.applyLagMillis() >= STALLED_MILLIS
                || voter.report().filter(PeerReport::isStalled).isPresent()) {
            return BEHIND;
        } else if (!voter.isReachable()) {
            return UNREACHABLE;
        } else if (voter.reach().filter(reach -> reach.size() < voterCount / 2).isPresent()) {
            return CUT_OFF;
        } else if (voter.isReplaying()) {
            return REPLAYING;
        } else if (voter.hasWrongAddress()) {
            return WRONG_ADDRESS;
        } else if (voter.delayMillis() >= SLOW_DELAY_MILLIS
                || voter.applyLagMillis() >= SLOW_LAG_MILLIS) {
            return SLOW;
        } else if (condition == null) {
            return UNREPORTED;
        }
        return condition.isLowOnDisk() ? LOW_DISK : HEALTHY;
    }

    /**
     * Ranks a node's possible successors, best first. Equally fit voters keep their order.
     *
     * @param others all voters except that node
     */
    static List<Voter> rank(List<Voter> others) {
        return others.stream()
                .sorted(Comparator.comparing(voter -> of(voter, others.size() + 1)))
                .toList();
    }

    boolean isBetterThan(Fitness other) {
        return compareTo(other) < 0;
    }
}
