package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.raft.transport.PeerReport;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class GiveWayRuleTest {
    private static final List<Voter> WELL = List.of(voter("n2", 10, 0, 0), voter("n3", 11, 0, 0));

    private final GiveWayRule rule = new GiveWayRule();

    private static Voter voter(String id, long position, long delayMillis, int handovers) {
        return new Voter(
                id,
                0,
                Optional.of(
                        new PeerReport(false, position, delayMillis, handovers, false, "", "")));
    }

    @Test
    void aStuckLeaderGivesWayToTheVoterThatIsFurthest() {
        assertThat(rule.successor(1_999, WELL, 3)).isEmpty();
        assertThat(rule.successor(2_000, WELL, 3)).contains("n3");
    }

    @Test
    void itStaysIfTheOthersNeedItForAMajority() {
        assertThat(rule.successor(60_000, List.of(), 1)).isEmpty();
        assertThat(rule.successor(60_000, WELL.subList(0, 1), 3)).isEmpty();
        assertThat(rule.successor(60_000, WELL, 4)).isEmpty();
        assertThat(
                        rule.successor(
                                60_000,
                                List.of(WELL.get(0), new Voter("n3", 2_000, Optional.empty())),
                                3))
                .isEmpty();
    }

    @Test
    void itStaysUnlessTheOthersDoMuchBetter() {
        List<Voter> slow = List.of(voter("n2", 10, 1_000, 0), voter("n3", 10, 0, 0));
        assertThat(rule.successor(3_000, slow, 3)).isEmpty();
        assertThat(rule.successor(5_000, slow, 3)).isPresent();
    }

    @Test
    void aSuccessorThatDoesNoBetterIsMorePatient() {
        List<Voter> others = List.of(voter("n2", 10, 0, 1), voter("n3", 10, 0, 0));
        rule.observe(true, 2_000, others, 50_000);
        assertThat(rule.successor(7_999, others, 3)).isEmpty();
        assertThat(rule.successor(8_000, others, 3)).isPresent();

        rule.recordHandover();
        assertThat(rule.successor(31_999, others, 3)).isEmpty();
    }

    @Test
    void aSuccessorThatHasLedWellIgnoresEarlierHandovers() {
        List<Voter> others = List.of(voter("n2", 10, 0, 3), voter("n3", 10, 0, 3));
        rule.observe(false, 0, others, 50_000);
        rule.observe(true, 0, others, 53_000);
        rule.observe(true, 2_000, others, 55_000);
        assertThat(rule.successor(2_000, others, 3)).isPresent();
    }
}
