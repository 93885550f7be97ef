package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Disruptions;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.history.Event.Noted;
import io.raftlock.chaos.history.Event.Stage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Set;

/** Checks of nodes with an empty disk and of harmless faults (invariants 16, 17). */
class NodeLifeChecksTest {
    private static final long MILLI = RunFixture.MILLI;
    private static final CheckSettings STEADY = CheckSettings.DEFAULT.withSteadyLeader(true);

    private final RunFixture run = new RunFixture();

    private RunFixture starts(boolean isEmpty, long at) {
        run.event(new Event.NodeStarted(at * MILLI, "n1", 2, 7));
        return isEmpty ? run.event(new Noted(at * MILLI, Noted.EMPTY_DISK, "n1", "life 2")) : run;
    }

    private List<Violation> lostDisks() {
        return new LostDiskCheck().check(run.evidence());
    }

    private List<Violation> leaders() {
        CheckSettings.Kinds slow =
                new CheckSettings.Kinds(Set.of(), Set.of(), Set.of(), Set.of("slow"));
        return new SteadyLeaderCheck().check(run.evidence(CheckSettings.DEFAULT.with(slow)));
    }

    @Test
    void aNodeThatLostItsDiskMayWaitAndMustNotTakePart() {
        starts(true, 10).seen("n1", "FOLLOWER", 0, 0, "", 20).seen("n2", "LEADER", 3, 9, "", 21);
        assertThat(lostDisks()).isEmpty();
        run.seen("n1", "FOLLOWER", 3, 0, "", 30).seen("n1", "FOLLOWER", 3, 9, "", 40);
        assertThat(lostDisks()).singleElement().asString().contains("n1", "term 3");
    }

    @Test
    void aNodeThatHasItsOldDiskAgainTakesPart() {
        starts(true, 10);
        starts(false, 20).seen("n1", "FOLLOWER", 3, 9, "", 30);
        assertThat(lostDisks()).isEmpty();
    }

    @Test
    void aRefusalNamesTheWayOut() {
        starts(true, 10)
                .event(new Noted(20 * MILLI, Noted.REFUSED, "n1", "the member has to be replaced"));
        assertThat(lostDisks()).isEmpty();
        run.event(new Noted(30 * MILLI, Noted.REFUSED, "n1", "port 9000 is in use"));
        assertThat(lostDisks()).singleElement().asString().contains("port 9000");
    }

    @ParameterizedTest
    @CsvSource({
        "DISK_FULL, the disk is full",
        "SYNC_ERROR, Input/output error",
        "DEAD_DISK, Input/output error",
        "POWER_CUT, Input/output error"
    })
    void aNodeWhoseNewDiskFailsReportsThatFailure(String kind, String error) {
        // The exit is noticed after the fault has ended.
        starts(true, 10)
                .fault(1, kind, "n1", 15, 18, "failed")
                .event(new Noted(20 * MILLI, Noted.REFUSED, "n1", "cannot be used: " + error));
        assertThat(lostDisks()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another node, DISK_FULL, n2, 15, 18, the disk is full",
        "before the start, DISK_FULL, n1, 5, 8, the disk is full",
        "after the exit, DISK_FULL, n1, 25, 28, the disk is full",
        "a disk that works, SLOW_DISK, n1, 15, 18, the disk is full",
        "another disk error, DEAD_DISK, n1, 15, 18, the disk is full",
        "no disk error, DISK_FULL, n1, 15, 18, port 9000 is in use"
    })
    void aFaultExplainsOnlyTheErrorThatItCaused(
            String name, String kind, String target, long from, long to, String text) {
        starts(true, 1);
        starts(true, 10)
                .fault(1, kind, target, from, to, "failed")
                .event(new Noted(20 * MILLI, Noted.REFUSED, "n1", text));
        assertThat(lostDisks()).singleElement().asString().contains(text);
    }

    @Test
    void aNodeWhoseNewDiskFailsStillMustNotParticipate() {
        starts(true, 10)
                .fault(1, "DISK_FULL", "n1", 15, 25, "failed")
                .seen("n1", "FOLLOWER", 3, 9, "", 20);
        assertThat(lostDisks()).singleElement().asString().contains("participates");
    }

    @Test
    void aNodeThatTheClusterWasAskedToReplaceMayTakePart() {
        starts(true, 10)
                .event(change(Membership.REPLACE, Stage.REQUESTED, 20))
                .seen("n1", "FOLLOWER", 3, 9, "", 30);
        assertThat(lostDisks()).isEmpty();
    }

    @Test
    void aNodeWithANewDiskHasForgottenItsTerm() {
        run.seen("n1", "FOLLOWER", 5, 9, "", 10)
                .event(change(Membership.REPLACE, Stage.REQUESTED, 20))
                .seen("n1", "FOLLOWER", 4, 9, "", 30);
        assertThat(new TermCheck().check(run.evidence())).isEmpty();
    }

    private static Event change(Membership change, Stage stage, long at) {
        return new Event.MemberChange(at * MILLI, "n1", change, stage, "");
    }

    private List<Violation> changes() {
        return new MemberChangeCheck().check(run.evidence());
    }

    @Test
    void aChangeThatIsNeverCompleteOrSlowWithoutAnotherFaultIsFound() {
        run.fault(0, "replace", "n1", 900, 50_000, "yes")
                .event(change(Membership.REPLACE, Stage.REQUESTED, 1_000));
        assertThat(changes()).singleElement().asString().contains("not completed");
        run.event(change(Membership.REPLACE, Stage.COMPLETE, 45_000));
        assertThat(changes()).singleElement().asString().contains("took 44 s");
        run.fault(1, "kill", "n2", 5_000, 40_000, "yes");
        assertThat(changes()).isEmpty();
    }

    @Test
    void aRemovedNodeThatRunsOnIsFound() {
        run.event(change(Membership.REMOVE, Stage.REQUESTED, 1_000))
                .event(change(Membership.REMOVE, Stage.COMPLETE, 2_000));
        assertThat(changes()).singleElement().asString().contains("exit by itself");
        run.event(new Event.NodeEnded(3_000 * MILLI, "n1", 1, 7, true));
        assertThat(changes()).isEmpty();
    }

    @Test
    void aHarmlessFaultThatChangesTheLeaderIsFound() {
        run.fault(0, "slow", "n1", 10_000, 15_000, "yes")
                .seen("n1", "LEADER", 1, 9, "", 11_000)
                .seen("n2", "LEADER", 2, 9, "", 16_000);
        assertThat(leaders()).isEmpty();
        run.seen("n2", "LEADER", 2, 9, "", 14_000);
        assertThat(leaders()).singleElement().asString().contains("n1 no longer led");
    }

    @Test
    void anOverloadDoesNotExcuseAnElectionUnderASlowLeader() {
        run.fault(0, "slow", "n1", 10_000, 15_000, "yes")
                .event(new Noted(12_000 * MILLI, Noted.OVERLOAD, "machine", ""))
                .seen("n2", "LEADER", 2, 9, "", 14_000);
        assertThat(leaders()).hasSize(1);
    }

    @Test
    void anElectionWithAnotherFaultOrAMachineThatStoodStillIsNotTheHarmlessOnesDoing() {
        run.fault(0, "slow", "n1", 10_000, 15_000, "yes")
                .fault(1, "kill", "n1", 7_500, 8_000, "yes")
                .fault(2, "slow", "n1", 30_000, 35_000, "yes")
                .event(new Event.MachineStalled(31_000 * MILLI, Event.Part.PROCESSORS, 200 * MILLI))
                .seen("n2", "LEADER", 2, 9, "", 14_000)
                .seen("n2", "LEADER", 3, 9, "", 32_000);
        assertThat(leaders()).isEmpty();
    }

    @Test
    void aScheduleThatRequiresASteadyLeaderAllowsNoElectionFromItsFirstFaultOn() {
        run.seen("n2", "LEADER", 2, 9, "", 500)
                .fault(0, "RESET", "n2", 1_000, 1_100, Disruptions.proof(7))
                .fault(1, "CLOSE", "n2", 2_000, 2_100, Disruptions.proof(5))
                .seen("n2", "LEADER", 2, 9, "", 2_500);
        assertThat(new SteadyLeaderCheck().check(run.evidence(STEADY))).isEmpty();

        run.seen("n3", "CANDIDATE", 3, 9, "", 9_000).seen("n1", "FOLLOWER", 3, 9, "", 9_100);
        assertThat(new SteadyLeaderCheck().check(run.evidence(STEADY)))
                .singleElement()
                .asString()
                .contains("term 3 after 2", "CLOSE");
        assertThat(Disruptions.of(run.evidence().history()))
                .asString()
                .startsWith("12 connections reset or closed, 1 elections (0 on");
    }

    @Test
    void anElectionAfterAStallOrInAnOverloadMakesSuchARunInvalidInstead() {
        run.seen("n2", "LEADER", 2, 9, "", 500)
                .fault(0, "RESET", "n2", 1_000, 1_100, Disruptions.proof(7))
                .event(new Event.MachineStalled(1_000 * MILLI, Event.Part.PROCESSORS, 700 * MILLI))
                .seen("n3", "LEADER", 3, 9, "", 2_000)
                .event(new Noted(8_000 * MILLI, Noted.OVERLOAD, "machine", ""))
                .seen("n1", "LEADER", 4, 9, "", 9_000);

        assertThat(new SteadyLeaderCheck().check(run.evidence(STEADY))).isEmpty();
        assertThat(Validity.of(run.evidence(STEADY)).reasons())
                .anyMatch(reason -> reason.contains("the leader had to stay"));
    }
}
