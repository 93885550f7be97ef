package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.PastHold;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class LockHistoryCheckTest {
    private static final long START_MILLIS = 1_000_000;
    private static final long RUN_MILLIS = 100;

    private final RunFixture run = new RunFixture();
    private PastHold released;
    private PastHold lost;

    @BeforeEach
    void releaseOneHoldAndLoseAnother() {
        long first = run.lock("a", "k", 0, 1);
        run.release("a", "k", first, 2, 3);
        released = endedNow("a", first, Outcome.RELEASED);
        long second = run.lock("b", "k", 4, 5);
        run.log().expire(run.session("b"));
        lost = endedNow("b", second, Outcome.SESSION_EXPIRED);
    }

    private PastHold endedNow(String client, long token, Outcome outcome) {
        return new PastHold(
                new HoldRecord.Id(run.log().position(), 0),
                "k",
                token,
                run.session(client).value(),
                outcome,
                START_MILLIS + 1,
                START_MILLIS + 3,
                false);
    }

    private PastHold lost(int ordinal, Outcome outcome, long endedMillis, boolean isEstimated) {
        return new PastHold(
                new HoldRecord.Id(lost.id().position(), ordinal),
                lost.lock(),
                lost.token(),
                lost.session(),
                outcome,
                lost.beganMillis(),
                endedMillis,
                isEstimated);
    }

    private void read(String node, long position, List<HistoryGap> gaps, PastHold... holds) {
        run.event(
                new Event.HistoryRead(
                        RUN_MILLIS * RunFixture.MILLI,
                        START_MILLIS + RUN_MILLIS,
                        node,
                        position,
                        List.of(holds),
                        gaps));
    }

    private void read(String node, PastHold... holds) {
        read(node, run.log().position(), List.of(), holds);
    }

    private List<String> findings() {
        return new LockHistoryCheck().check(run.evidence()).stream().map(Violation::what).toList();
    }

    private void assertFound(String text) {
        assertThat(findings()).singleElement().asString().contains(text);
    }

    @Test
    void aHistoryPassesWithOrWithoutItsOrdinaryHolds() {
        read("n1", lost, released);
        read("n2", lost);
        assertThat(findings()).isEmpty();
        assertThat(HistoryComparison.count(run.evidence()))
                .isEqualTo(new HistoryComparison.Counts(3, 2, 0, 0));
    }

    @Test
    void anInventedHoldIsFound() {
        read("n1", lost, endedNow("a", lost.token() + 1, Outcome.RELEASED));
        assertFound("no such hold");
    }

    @Test
    void aHoldThatIsOnTwoPagesIsFound() {
        read("n1", lost);
        read("n1", lost);
        assertFound("twice");
    }

    @Test
    void aHoldWithTwoIdsIsFound() {
        read("n1", lost, lost(1, lost.outcome(), lost.endedMillis(), false));
        assertFound("twice");
    }

    @Test
    void aLossThatIsRecordedAsAReleaseIsFound() {
        read("n1", lost(0, Outcome.RELEASED, lost.endedMillis(), false));
        assertFound("the outcome [SESSION_EXPIRED]");
    }

    @Test
    void aLossThatOneNodeLacksIsFound() {
        read("n1", lost, released);
        read("n2", released);
        assertFound("n2 lacks the loss");
    }

    @Test
    void aNodeNeedNotHaveALossThatItHasNotApplied() {
        read("n1", released.id().position(), List.of(), released);
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_RECORDED, -1, 0, true",
        "DELETED_LOST, -1, 0, true",
        "DELETED_OFTEN_LOST, -1, 0, true",
        "NOT_RECORDED, 0, 1, false",
        "NOT_RECORDED, -2, -1, false",
        "DELETED_LONG, -1, 0, false",
        "COUNTED, -1, 0, false"
    })
    void onlyAGapThatCanHideALossExcusesIt(
            HistoryGap.Kind kind, long after, long last, boolean isExcused) {
        long at = lost.id().position();
        read("n1", at, List.of(new HistoryGap(kind, at + after, at + last, 0, 0, 0)));
        long hidden = isExcused ? 1 : 0;
        assertThat(findings()).hasSize(isExcused ? 0 : 1);
        assertThat(HistoryComparison.count(run.evidence()))
                .isEqualTo(new HistoryComparison.Counts(0, 0, hidden, hidden));
    }

    @Test
    void aTimeOutsideTheRunIsFoundUnlessItIsEstimatedOrAFaultExplainsIt() {
        long late = lost.endedMillis() + 5_000;
        read("n1", lost(0, lost.outcome(), late, true));
        assertThat(findings()).isEmpty();
        read("n2", lost(0, lost.outcome(), late, false));
        assertFound("not within the run");
        CheckSettings shifted = CheckSettings.DEFAULT.withClockShifts(List.of(5_000));
        assertThat(new LockHistoryCheck().check(run.evidence(shifted))).isEmpty();
    }
}
