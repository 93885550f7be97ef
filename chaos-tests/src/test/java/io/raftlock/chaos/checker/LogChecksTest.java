package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.Claims.exclusions;
import static io.raftlock.chaos.checker.Claims.found;
import static io.raftlock.chaos.ledger.EndReason.CANCELLED;
import static io.raftlock.chaos.ledger.EndReason.GRANTED;
import static io.raftlock.chaos.ledger.EndReason.NONE;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Claim;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Checks of the log and of nodes (invariants 1, 3, 8, 9, 13, 15). */
class LogChecksTest {
    private final RunFixture run = new RunFixture();

    private static LoggedHold held(long granted, long ended) {
        return new LoggedHold(claim(granted), granted, granted, granted, ended, EndReason.RELEASED);
    }

    private static LoggedWait wait(long enqueued, long ended, EndReason how) {
        return new LoggedWait(claim(enqueued), enqueued, enqueued, 1, ended, how);
    }

    private static Claim claim(long number) {
        return Claims.claim(number, LockMode.MUTEX);
    }

    private static long wrongTokens(LoggedHold... holds) {
        return found(findings -> TokenCheck.checkLog(List.of(holds), findings));
    }

    private static long overtaken(LoggedWait... waits) {
        return found(findings -> QueueCheck.checkOrder(List.of(waits), Set.of(), findings));
    }

    private static long missedWakeUps(LoggedWait wait, List<LoggedHold> holds) {
        return found(
                findings ->
                        QueueCheck.checkWakeUps(List.of(wait), holds, new Deferrals(), findings));
    }

    @Test
    void aHoldMayBeginWhereTheOneBeforeEndsAndNotEarlier() {
        assertThat(exclusions(held(1, 5), held(5, 9))).isZero();
        assertThat(exclusions(held(1, 8), held(3, 4), held(7, 9))).isEqualTo(2);
    }

    @Test
    void aTokenIsThePositionOfItsGrantAndRises() {
        LoggedHold misplaced = new LoggedHold(claim(1), 1, 4, 7, 8, EndReason.RELEASED);

        assertThat(wrongTokens(held(1, 5), held(5, 9))).isZero();
        assertThat(wrongTokens(held(5, 6), misplaced)).isEqualTo(2);
    }

    @Test
    void whoWaitsLongerIsGrantedFirstUnlessItGaveUp() {
        assertThat(overtaken(wait(1, 5, CANCELLED), wait(2, 6, GRANTED), wait(3, 6, NONE)))
                .isZero();
        assertThat(overtaken(wait(1, 9, GRANTED), wait(2, 6, GRANTED))).isEqualTo(1);
    }

    @Test
    void aLockThatIsFreeHasNobodyWaiting() {
        List<LoggedHold> holds = List.of(held(1, 5), held(8, 9));

        assertThat(missedWakeUps(wait(2, 4, CANCELLED), holds)).isZero();
        assertThat(missedWakeUps(wait(6, 8, GRANTED), holds)).isZero();
        assertThat(missedWakeUps(wait(2, 8, GRANTED), holds)).isEqualTo(1);
    }

    @Test
    void aStateThatIsNotThatOfACleanReplayIsRejected() {
        run.lock("A", "k", 1, 2);
        run.seenWell("n1", "LEADER", 5).seenWell("n2", "FOLLOWER", 6);
        assertThat(new ReplicaCheck().check(run.evidence())).isEmpty();
        assertThat(new ReplicaCheck().run(run.evidence()).examined()).isEqualTo(6);
        run.seen("n3", "FOLLOWER", 1, run.log().index(), "bad", 7);
        assertThat(new ReplicaCheck().run(run.evidence()).found()).isEqualTo(2);
    }

    @Test
    void statesThatDifferAreRejectedAlsoWhereTheLogHasNone() {
        run.lock("A", "k", 1, 2);
        run.seen("n1", "LEADER", 1, 77, "one", 5).seen("n2", "FOLLOWER", 1, 77, "two", 6);
        assertThat(new ReplicaCheck().run(run.evidence()).found()).isEqualTo(1);
    }

    @Test
    void anAppliedIndexThatFallsIsRejectedWithinOneLifeOnly() {
        run.event(new Event.NodeStarted(1, "n1", 1, 1));
        run.seen("n1", "FOLLOWER", 1, 9, "", 5);
        run.event(new Event.NodeStarted(6 * RunFixture.MILLI, "n1", 2, 2));
        run.seen("n1", "FOLLOWER", 1, 7, "", 7);
        assertThat(new ReplicaCheck().check(run.evidence())).isEmpty();
        run.seen("n1", "FOLLOWER", 1, 6, "", 8);
        assertThat(new ReplicaCheck().check(run.evidence())).hasSize(1);
    }

    @Test
    void twoLeadersOfOneTermAreRejected() {
        run.seen("n1", "LEADER", 1, 0, "", 1).seen("n2", "LEADER", 2, 0, "", 2);
        assertThat(new TermCheck().check(run.evidence())).isEmpty();
        run.seen("n2", "LEADER", 1, 0, "", 1);
        assertThat(new TermCheck().run(run.evidence()).found()).isEqualTo(1);
    }

    @Test
    void aTermThatFallsIsRejected() {
        run.seen("n1", "FOLLOWER", 5, 0, "", 1);
        run.seen("n1", "FOLLOWER", 4, 0, "", 5);
        assertThat(new TermCheck().check(run.evidence())).hasSize(1);
    }

    @Test
    void aClientThatEndsBadlyIsRejected() {
        run.event(new Event.ClientEnded(1, "host", "c1", 137));
        run.event(new Event.ClientEnded(2, "host", "c2", 4));
        run.phase(Event.Phase.FINAL, 10);
        run.event(new Event.ClientEnded(11 * RunFixture.MILLI, "host", "c3", 0));
        assertThat(new InternalCheck().check(run.evidence())).isEmpty();
        run.event(new Event.ClientEnded(11 * RunFixture.MILLI, "host", "c4", 4));
        run.event(new Event.ClientEnded(1, "host", "c5", 1));
        assertThat(new InternalCheck().check(run.evidence())).hasSize(2);
    }

    @Test
    void aNodeThatEndsUnaskedIsRejected() {
        run.event(new Event.NodeStarted(1, "n1", 1, 1));
        run.event(new Event.NodeEnded(2, "n1", 1, 137, true));
        assertThat(new InternalCheck().check(run.evidence())).isEmpty();
        run.event(new Event.NodeEnded(3, "n1", 2, 70, false));
        run.event(new Event.Noted(4, "internal", "n2", "a thread is stuck"));
        run.event(new Event.Noted(4, "unexpected", "c1", "NullPointerException"));
        assertThat(new InternalCheck().check(run.evidence())).hasSize(3);
    }

    @Test
    void aRestoredReservationHasTheTokenFromBeforeTheCancelledTakeUp() {
        LoggedHold cancelled = new LoggedHold(held(5, 7).claim(), 0, 5, 5, 7, CANCELLED);
        LockName lock = cancelled.claim().name();

        assertThat(wrongTokens(held(1, 5), cancelled, LoggedHold.reservation(lock, 1, 7))).isZero();
        assertThat(wrongTokens(held(1, 5), cancelled, LoggedHold.reservation(lock, 5, 7)))
                .isEqualTo(1);
    }
}
