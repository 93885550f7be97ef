package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.progress.Delay.Stage;
import io.raftlock.server.raft.transport.PeerReport;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a leader gives way and to whom, and when a follower delays its candidacy. Owned by
 * the {@link ProgressWatch} thread, which supplies all input, including the time.
 *
 * <p>A leader gives way only to a voter that is {@linkplain Fitness fitter} and has a majority that
 * can commit. Otherwise it stays, because it may still confirm keep-alives, whereas a successor
 * confirms none until it has committed an entry.
 */
final class HandoverRule {
    /**
     * The delay at which a leader is stuck. It is longer than a healthy node takes for its slowest
     * entries, and short enough for two handovers within the default TTL.
     */
    static final long STUCK_MILLIS = 2_000;

    /** How many times shorter than a stuck leader's delay those of the new majority must be. */
    private static final int MIN_DELAY_RATIO = 4;

    /** The limit on how often a wait is quadrupled. */
    private static final int MAX_BACKOFFS = 4;

    /** How long a leader must stay healthy before the handover count is reset. */
    private static final long RECOVERY_MILLIS = 3_000;

    /** How long the other voters may take to probe their links and report the results. */
    private static final long PROBE_MILLIS = 1_500;

    /** How long a stuck leader waits for a regular transfer before it withdraws. */
    private static final long TRANSFER_WAIT_MILLIS = 400;

    /** How long a leader stays withdrawn after its followers' election timeout has expired. */
    private static final long ELECTION_WAIT_MILLIS = 2_200;

    /** The head start that an unfit node gives to fitter ones in an election. */
    private static final long DEFER_MILLIS = 1_000;

    /** The means by which a node gives way. None of them blocks. */
    interface Actions {
        /** Starts a regular leadership transfer, which needs an engine that works. */
        void transferTo(String voterId);

        /** Tells a voter to start an election now, unless {@code term} is over. */
        void nominate(String voterId, long term);

        /**
         * Sets whether this node is withdrawn: it then sends nothing that would keep the others
         * from electing a leader, and does not run for election. It still votes and follows.
         */
        void setWithdrawn(boolean isWithdrawn);

        /** Sets whether this node refrains from running for election. It still votes. */
        void setDeferring(boolean isDeferring);

        /** Sets whether to fetch reports often, and to have the other voters probe their links. */
        void setSeekingSuccessor(boolean isSeeking);
    }

    /**
     * The input of one decision.
     *
     * @param others the other voters, starting with the one after this node. As equally fit voters
     *     keep that order, each gets its turn before any leads twice
     */
    record View(Sample sample, Delay delay, Voter self, List<Voter> others) {
        int voterCount() {
            return others.size() + 1;
        }

        Fitness fitnessOf(Voter voter) {
            return Fitness.of(voter, voterCount());
        }
    }

    /** A handover that has been started. */
    record Handover(String successor, String reason) {}

    private final Actions node;
    private final long electionTimeoutMillis;

    /** How many stuck leaders have given way since the cluster last had a healthy one. */
    private int handovers;

    private long lastUnhealthyMillis;

    /** Whether this node leads and has been healthy, so that others' counts are out of date. */
    private boolean isProvenLeader;

    /** How often this node has given way while it was unfit, but not stuck. */
    private int plannedHandovers;

    private long nextPlannedMillis;
    private long lastContentMillis;

    private String nominee = "";
    private long withdrawnTerm;
    private long withdrawFromMillis;
    private long withdrawUntilMillis;

    HandoverRule(Actions node, long electionTimeoutMillis) {
        this.node = node;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    int handovers() {
        return handovers;
    }

    /** Acts on a new sample, and returns the handover that it started, if any. */
    Optional<Handover> apply(View view, long nowMillis) {
        Sample sample = view.sample();
        Fitness own = view.fitnessOf(view.self());
        boolean isUnfitLeader =
                sample.isLeader() && (own == Fitness.LOW_DISK || own == Fitness.WRONG_ADDRESS);
        if (!isUnfitLeader) {
            lastContentMillis = nowMillis;
        }
        if (own == Fitness.HEALTHY) {
            plannedHandovers = 0;
            nextPlannedMillis = 0;
        }
        if (sample.isLeader() && sample.term() != withdrawnTerm) {
            withdrawUntilMillis = 0;
        }
        countHandovers(view, nowMillis);

        Optional<Handover> handover = Optional.empty();
        if (sample.isLeader() && nowMillis >= withdrawUntilMillis) {
            handover =
                    giveWayIfStuck(view, nowMillis).or(() -> giveWayIfUnfit(view, own, nowMillis));
        }
        continueWithdrawal(sample, nowMillis);
        node.setDeferring(shouldDefer(view, own));
        node.setSeekingSuccessor(
                isUnfitLeader || (sample.isLeader() && view.delay().millis() >= STUCK_MILLIS / 5));
        return handover;
    }

    private void countHandovers(View view, long nowMillis) {
        boolean isLeader = view.sample().isLeader();
        long leaderDelayMillis = isLeader ? view.delay().millis() : Long.MAX_VALUE;
        int reportedHandovers = 0;
        for (Voter voter : view.others()) {
            if (!isLeader && voter.isLeader()) {
                leaderDelayMillis = Math.min(leaderDelayMillis, voter.delayMillis());
            }
            reportedHandovers =
                    Math.max(
                            reportedHandovers, voter.report().map(PeerReport::handovers).orElse(0));
        }
        if (leaderDelayMillis >= STUCK_MILLIS / 2) {
            lastUnhealthyMillis = nowMillis;
        }
        boolean hasRecovered = nowMillis - lastUnhealthyMillis >= RECOVERY_MILLIS;
        isProvenLeader = isLeader && (isProvenLeader || hasRecovered);
        if (hasRecovered) {
            handovers = 0;
        } else if (!isProvenLeader) {
            handovers = Math.max(handovers, reportedHandovers);
        }
    }

    /**
     * Returns the delay at which this leader gives way. A minority of the voters may be at fault,
     * so that many handovers are quick. After those, the cause probably affects whichever node
     * leads. A leader that does not serve yet has less to lose, and is quick for twice as long.
     */
    private long toleratedMillis(View view) {
        int quickHandovers = view.others().size() / 2 * (view.sample().isServing() ? 1 : 2);
        return handovers < Math.min(quickHandovers, MAX_BACKOFFS)
                ? STUCK_MILLIS
                : STUCK_MILLIS << (2 * handovers);
    }

    private Optional<Handover> giveWayIfStuck(View view, long nowMillis) {
        Delay delay = view.delay();
        if (delay.millis() < toleratedMillis(view)) {
            return Optional.empty();
        }
        // If only the acknowledgments are missing, a voter's lag may be due to this leader's links.
        boolean isOwnWork = delay.stage() != Stage.COMMIT;
        boolean canTransfer = isOwnWork && view.sample().isServing();
        Predicate<Voter> canCommit =
                voter ->
                        !voter.equals(view.self())
                                && voter.delayMillis() < delay.millis() / MIN_DELAY_RATIO
                                && (!isOwnWork || isCaughtUp(voter));
        Optional<String> successor =
                successor(view, voter -> !voter.isReplaying(), canCommit, canTransfer);
        if (successor.isPresent()) {
            handovers = Math.min(handovers + 1, MAX_BACKOFFS);
            if (canTransfer) {
                node.transferTo(successor.get());
            }
            withdraw(view, successor.get(), nowMillis + (canTransfer ? TRANSFER_WAIT_MILLIS : 0));
        }
        return successor.map(id -> new Handover(id, delay.describe()));
    }

    private Optional<Handover> giveWayIfUnfit(View view, Fitness own, long nowMillis) {
        Sample sample = view.sample();
        boolean isReplaying = !sample.isServing() && sample.hasLongBacklog();
        if (nowMillis < nextPlannedMillis
                || !(isReplaying
                        || (sample.isServing() && nowMillis - lastContentMillis >= PROBE_MILLIS))) {
            return Optional.empty();
        }
        Predicate<Voter> canCommit =
                voter ->
                        voter.equals(view.self())
                                || (voter.delayMillis() < Fitness.SLOW_DELAY_MILLIS
                                        && isCaughtUp(voter));
        Fitness problem = isReplaying ? Fitness.REPLAYING : own;
        Predicate<Voter> isFitter = voter -> view.fitnessOf(voter).isBetterThan(problem);
        Optional<String> successor = successor(view, isFitter, canCommit, !isReplaying);
        if (successor.isPresent()) {
            // The successor may fail to take over, or turn out to be no better and hand back.
            plannedHandovers = Math.min(plannedHandovers + 1, MAX_BACKOFFS);
            nextPlannedMillis = nowMillis + (STUCK_MILLIS << (2 * plannedHandovers));
            if (isReplaying) {
                withdraw(view, successor.get(), nowMillis);
            } else {
                node.transferTo(successor.get());
            }
        }
        return successor.map(id -> new Handover(id, describe(problem, sample)));
    }

    private static String describe(Fitness problem, Sample sample) {
        if (problem == Fitness.REPLAYING) {
            return "it has %s entries left to apply".formatted(sample.backlog());
        }
        return problem == Fitness.LOW_DISK
                ? "its disk space is low"
                : "its client address differs from the cluster's";
    }

    /**
     * Returns the best voter that is fitter than this leader and has a majority.
     *
     * @param canCommit whether a reachable voter may be part of that majority
     * @param canCatchUp whether this leader sends the successor its log first. If not, voters with
     *     longer logs would not elect it
     */
    private static Optional<String> successor(
            View view, Predicate<Voter> isFitter, Predicate<Voter> canCommit, boolean canCatchUp) {
        Predicate<Voter> isUsable = canCommit.and(Voter::isReachable);
        for (Voter candidate : Fitness.rank(view.others())) {
            if (isUsable.test(candidate) && isFitter.test(candidate)) {
                Predicate<Voter> follows =
                        isUsable.and(voter -> isLinked(candidate, voter, view))
                                .and(v -> canCatchUp || v.lastIndex() <= candidate.lastIndex());
                long majority =
                        view.others().stream().filter(follows).count()
                                + (follows.test(view.self()) ? 1 : 0);
                if (majority > view.voterCount() / 2) {
                    return Optional.of(candidate.id());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the candidate's entries would reach the voter. Its probes tell. A leader that does
     * not serve yet need not wait for probes.
     */
    private static boolean isLinked(Voter candidate, Voter voter, View view) {
        if (candidate.id().equals(voter.id())) {
            return true;
        } else if (candidate.reach().isPresent()) {
            return candidate.reach().get().contains(voter.id());
        }
        return !view.sample().isServing()
                && isCaughtUp(voter)
                && voter.reach().map(reach -> reach.contains(candidate.id())).orElse(true);
    }

    private static boolean isCaughtUp(Voter voter) {
        return voter.logLagMillis() < Fitness.SLOW_LAG_MILLIS;
    }

    private void withdraw(View view, String successor, long fromMillis) {
        nominee = successor;
        withdrawnTerm = view.sample().term();
        withdrawFromMillis = fromMillis;
        withdrawUntilMillis = fromMillis + electionTimeoutMillis + ELECTION_WAIT_MILLIS;
    }

    /** Nominates the successor once. If that one does not win, a regular election follows. */
    private void continueWithdrawal(Sample sample, long nowMillis) {
        boolean isWithdrawn = nowMillis >= withdrawFromMillis && nowMillis < withdrawUntilMillis;
        node.setWithdrawn(isWithdrawn);
        if (isWithdrawn && sample.isLeader() && !nominee.isEmpty()) {
            node.nominate(nominee, withdrawnTerm);
            nominee = "";
        }
    }

    /** The head start is short, because this node may be the only one that can win. */
    private static boolean shouldDefer(View view, Fitness own) {
        return own != Fitness.HEALTHY
                && view.sample().leaderlessMillis() < DEFER_MILLIS
                && view.others().stream()
                        .anyMatch(
                                voter ->
                                        !voter.isLeader()
                                                && view.fitnessOf(voter).isBetterThan(own));
    }
}
