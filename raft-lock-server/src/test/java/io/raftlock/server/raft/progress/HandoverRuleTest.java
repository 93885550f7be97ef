package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.raft.progress.Delay.Stage;
import io.raftlock.server.raft.transport.PeerReport;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rule's thresholds, and conditions that change. {@link WhoLeadsTest} has constant ones. */
class HandoverRuleTest implements HandoverRule.Actions {
    private static final Optional<Set<String>> REACHES_ALL = Optional.of(Set.of("n1", "n2", "n3"));
    private static final List<Voter> WELL = List.of(voter("n2", 0, 0, 0), voter("n3", 0, 0, 0));

    private final HandoverRule rule = new HandoverRule(this, 800);
    private final List<String> actions = new ArrayList<>();
    private long term = 1;
    private boolean isLowOnDisk;
    private boolean isWithdrawn;
    private boolean isDeferring;

    private static Voter voter(String id, long delayMillis, int handovers, long lagMillis) {
        PeerReport report = report(delayMillis, handovers, false, REACHES_ALL);
        return new Voter(id, true, Optional.of(report), false, 10, lagMillis, lagMillis);
    }

    private static PeerReport report(
            long delayMillis, int handovers, boolean isLowOnDisk, Optional<Set<String>> reach) {
        PeerReport.Condition condition = new PeerReport.Condition(isLowOnDisk, false, reach);
        return new PeerReport(false, 10, delayMillis, handovers, false, "", "", condition);
    }

    private Optional<String> apply(Sample sample, Delay delay, List<Voter> others, long now) {
        PeerReport own = report(delay.millis(), 0, isLowOnDisk, Optional.empty());
        Voter self = new Voter("n1", true, Optional.of(own), false, 10, 0, 0);
        return rule.apply(new HandoverRule.View(sample, delay, self, others), now)
                .map(HandoverRule.Handover::successor);
    }

    private Optional<String> lead(Stage stage, long delayMillis, List<Voter> others, long now) {
        Sample sample = new Sample(term, true, true, 0, true, 10, 10, 10, 10);
        return apply(sample, new Delay(stage, delayMillis), others, now);
    }

    private void follow(long leaderlessMillis, List<Voter> others) {
        Sample sample = new Sample(term, false, false, leaderlessMillis, false, 10, 10, 10, 10);
        apply(sample, new Delay(Stage.SYNC, 0), others, 0);
    }

    @Test
    void aVoterWithoutAReportRanksBelowAHealthyOne() {
        PeerReport report = report(0, 0, false, REACHES_ALL);
        Voter unreported = new Voter("n2", true, Optional.empty(), false, 10, 0, 0);
        Voter healthy = new Voter("n3", true, Optional.of(report), false, 10, 0, 0);
        assertThat(Fitness.rank(List.of(unreported, healthy))).containsExactly(healthy, unreported);
    }

    @Test
    void aStuckLeaderTriesATransferAndThenNominatesItsSuccessorOnce() {
        assertThat(lead(Stage.SYNC, 1_999, WELL, 1_999)).isEmpty();
        assertThat(lead(Stage.SYNC, 2_000, WELL, 2_000)).contains("n2");
        assertThat(actions).containsExactly("transfer to n2");
        assertThat(isWithdrawn).isFalse();

        lead(Stage.SYNC, 2_400, WELL, 2_400);
        lead(Stage.SYNC, 2_600, WELL, 2_600);
        assertThat(actions).containsExactly("transfer to n2", "nominate n2 in term 1");
        assertThat(isWithdrawn).isTrue();

        lead(Stage.SYNC, 5_400, WELL, 5_400);
        assertThat(isWithdrawn).as("nobody took over").isFalse();
    }

    @Test
    void aNodeThatLeadsAgainIsNoLongerWithdrawn() {
        lead(Stage.COMMIT, 2_000, WELL, 2_000);
        assertThat(isWithdrawn).isTrue();

        term += 2;
        lead(Stage.COMMIT, 0, WELL, 2_200);

        assertThat(isWithdrawn).isFalse();
    }

    @Test
    void itStaysUnlessTheOthersDoMuchBetter() {
        List<Voter> slow = List.of(voter("n2", 1_000, 0, 0), voter("n3", 0, 0, 0));
        assertThat(lead(Stage.SYNC, 3_000, slow, 3_000)).isEmpty();
        assertThat(lead(Stage.SYNC, 5_000, slow, 5_000)).contains("n3");
    }

    @Test
    void aLaggingFollowerCountsOnlyIfTheLeadersLinksMayBeTheCause() {
        List<Voter> lagging = List.of(voter("n2", 0, 0, 9_000), voter("n3", 0, 0, 0));
        assertThat(lead(Stage.SYNC, 3_000, lagging, 3_000)).isEmpty();
        assertThat(lead(Stage.COMMIT, 3_000, lagging, 3_200)).contains("n3");
    }

    @Test
    void aSuccessorThatDoesNoBetterIsMorePatient() {
        List<Voter> others = List.of(voter("n2", 0, 1, 0), voter("n3", 0, 0, 0));
        assertThat(lead(Stage.COMMIT, 7_999, others, 50_000)).isEmpty();
        assertThat(lead(Stage.COMMIT, 8_000, others, 50_200)).isPresent();
        assertThat(rule.handovers()).isEqualTo(2);
    }

    @Test
    void aSuccessorThatHasLedWellIgnoresEarlierHandovers() {
        List<Voter> others = List.of(voter("n2", 0, 3, 0), voter("n3", 0, 3, 0));
        follow(0, others);
        lead(Stage.COMMIT, 0, others, 3_000);
        assertThat(lead(Stage.COMMIT, 2_000, others, 5_000)).isPresent();
    }

    @Test
    void transfersThatFailAreRepeatedAtGrowingIntervals() {
        isLowOnDisk = true;
        List<Long> seconds = new ArrayList<>();
        for (long second = 0; second < 1_200; second++) {
            if (lead(Stage.SYNC, 0, WELL, 1_000 * second).isPresent()) {
                seconds.add(second);
            }
        }
        assertThat(seconds).containsExactly(2L, 10L, 42L, 170L, 682L, 1_194L);
        assertThat(isWithdrawn).isFalse();
    }

    @Test
    void theIntervalsStartAgainOnceTheNodeHasBeenHealthy() {
        isLowOnDisk = true;
        assertThat(lead(Stage.SYNC, 0, WELL, 2_000)).isPresent();
        isLowOnDisk = false;
        lead(Stage.SYNC, 0, WELL, 2_200);
        isLowOnDisk = true;
        assertThat(lead(Stage.SYNC, 0, WELL, 4_000)).isPresent();
    }

    @Test
    void anUnfitNodeGivesFitterOnesAHeadStartOfOneSecond() {
        follow(0, WELL);
        assertThat(isDeferring).isFalse();
        isLowOnDisk = true;
        follow(999, WELL);
        assertThat(isDeferring).isTrue();
        follow(1_000, WELL);
        assertThat(isDeferring).isFalse();
        follow(0, List.of(voter("n2", 900, 0, 0), voter("n3", 900, 0, 0)));
        assertThat(isDeferring).isFalse();
    }

    @Override
    public void transferTo(String voterId) {
        actions.add("transfer to " + voterId);
    }

    @Override
    public void nominate(String voterId, long leaderTerm) {
        actions.add("nominate %s in term %d".formatted(voterId, leaderTerm));
    }

    @Override
    public void setWithdrawn(boolean withdrawn) {
        isWithdrawn = withdrawn;
    }

    @Override
    public void setDeferring(boolean deferring) {
        isDeferring = deferring;
    }

    @Override
    public void setSeekingSuccessor(boolean isSeeking) {}
}
