package io.raftlock.server.raft.progress;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a slow leader gives way, that is, hands leadership over to another voter. It does so
 * when its <i>delay</i> (the age of its pending work) is too long, and other voters with much
 * shorter delays form a majority. The caller supplies the current time.
 *
 * <p>Some causes of delay, such as low bandwidth on all links, affect whichever node leads. Each
 * handover therefore quadruples the tolerated delay on all nodes, until a leader has been healthy
 * for a while.
 */
final class GiveWayRule {
    /**
     * The delay tolerated before any handover. It is short enough for a new leader to be elected
     * within five seconds of the start of a stall, but longer than a healthy node takes to process
     * its slowest entries.
     */
    static final long TOLERATED_DELAY_MILLIS = 2_000;

    private static final int MAX_COUNTED_HANDOVERS = 4;

    /** How many times shorter than this node's delay a successor's delay must be. */
    private static final int MIN_DELAY_RATIO = 4;

    private static final long MAX_REPORT_AGE_MILLIS = 1_500;

    /** How long the leader must stay healthy before the handover count is reset. */
    private static final long RECOVERY_MILLIS = 3_000;

    /** The number of handovers in the cluster since it last had a healthy leader. */
    private int handovers;

    private long lastUnhealthyMillis;

    /**
     * Whether this node leads and has proved healthy since its election. If so, it ignores the
     * handover counts that its peers report, as they are out of date.
     */
    private boolean isProvenLeader;

    int handovers() {
        return handovers;
    }

    /** Updates the handover count from the leader's health. Must be called for each sample. */
    void observe(boolean isLeader, long delayMillis, List<Voter> others, long nowMillis) {
        long leaderDelayMillis =
                isLeader
                        ? delayMillis
                        : others.stream()
                                .filter(Voter::isLeader)
                                .mapToLong(Voter::delayMillis)
                                .min()
                                .orElse(Long.MAX_VALUE);
        if (leaderDelayMillis >= TOLERATED_DELAY_MILLIS / 2) {
            lastUnhealthyMillis = nowMillis;
        }
        boolean hasRecovered = nowMillis - lastUnhealthyMillis >= RECOVERY_MILLIS;
        isProvenLeader = isLeader && (isProvenLeader || hasRecovered);
        if (hasRecovered) {
            handovers = 0;
        } else if (!isProvenLeader) {
            handovers = others.stream().mapToInt(Voter::handovers).reduce(handovers, Math::max);
        }
    }

    /**
     * Returns the voter that should lead instead of this node, if any.
     *
     * @param voters the number of voters, including this node and unreachable ones
     */
    Optional<String> successor(long delayMillis, List<Voter> others, int voters) {
        if (delayMillis < TOLERATED_DELAY_MILLIS << (2 * handovers)) {
            return Optional.empty();
        }
        List<Voter> better =
                others.stream()
                        .filter(voter -> voter.silentMillis() < MAX_REPORT_AGE_MILLIS)
                        .filter(voter -> voter.delayMillis() < delayMillis / MIN_DELAY_RATIO)
                        .toList();
        return better.size() > voters / 2
                ? better.stream().max(Comparator.comparingLong(Voter::position)).map(Voter::id)
                : Optional.empty();
    }

    /** Records that this node has yielded leadership. */
    void recordHandover() {
        handovers = Math.min(handovers + 1, MAX_COUNTED_HANDOVERS);
    }
}
