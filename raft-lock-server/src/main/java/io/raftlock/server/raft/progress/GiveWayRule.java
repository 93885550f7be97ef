package io.raftlock.server.raft.progress;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a node leaves leadership to others: if its work has been pending for too long, and
 * the voters that are doing much better form a majority without it. Reads no clock.
 *
 * <p>Some causes, such as narrow links everywhere, show on whichever node leads. So each handover
 * quadruples the patience of all nodes, until a leader has worked well for a while.
 */
final class GiveWayRule {
    /** Leaves time for an election within five seconds, and outlasts the longest entries. */
    static final long PATIENCE_MILLIS = 2_000;

    private static final int MAX_HANDOVERS = 4;
    private static final int MUCH_BETTER = 4;
    private static final long FRESH_MILLIS = 1_500;
    private static final long RECOVERY_MILLIS = 3_000;

    private int handovers;
    private long troubledMillis;

    /** Whether this node has led well since its election, which outdates the counts of others. */
    private boolean hasLedWell;

    int handovers() {
        return handovers;
    }

    /** Must be called for each sample. */
    void observe(boolean isLeader, long delayMillis, List<Voter> others, long nowMillis) {
        long ofLeader =
                isLeader
                        ? delayMillis
                        : others.stream()
                                .filter(Voter::isLeader)
                                .mapToLong(Voter::delayMillis)
                                .min()
                                .orElse(Long.MAX_VALUE);
        if (ofLeader >= PATIENCE_MILLIS / 2) {
            troubledMillis = nowMillis;
        }
        boolean hasRecovered = nowMillis - troubledMillis >= RECOVERY_MILLIS;
        hasLedWell = isLeader && (hasLedWell || hasRecovered);
        if (hasRecovered) {
            handovers = 0;
        } else if (!hasLedWell) {
            handovers = others.stream().mapToInt(Voter::handovers).reduce(handovers, Math::max);
        }
    }

    /**
     * Returns the voter that should lead instead of this node, if any.
     *
     * @param voters how many there are, including this node and unreachable ones
     */
    Optional<String> successor(long delayMillis, List<Voter> others, int voters) {
        if (delayMillis < PATIENCE_MILLIS << (2 * handovers)) {
            return Optional.empty();
        }
        List<Voter> better =
                others.stream()
                        .filter(voter -> voter.silentMillis() < FRESH_MILLIS)
                        .filter(voter -> voter.delayMillis() < delayMillis / MUCH_BETTER)
                        .toList();
        return better.size() > voters / 2
                ? better.stream().max(Comparator.comparingLong(Voter::position)).map(Voter::id)
                : Optional.empty();
    }

    void gaveWay() {
        handovers = Math.min(handovers + 1, MAX_HANDOVERS);
    }
}
