package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.Claims.claim;
import static io.raftlock.chaos.checker.Claims.found;
import static io.raftlock.chaos.checker.Claims.held;
import static io.raftlock.chaos.checker.Claims.waited;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Checks of lock sets and detached holds (invariants 19 and 20, and what others say of them). */
class LockSetChecksTest {
    private static final long RESERVED_MILLIS = 300;

    private final RunFixture run = new RunFixture();

    @BeforeEach
    void raiseFormat() {
        run.log().append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
    }

    private static long unfair(List<LoggedHold> holds, List<LoggedWait> waits) {
        return found(
                findings -> LockSetCheck.check(holds, waits, Set.of(), new Deferrals(), findings));
    }

    @Test
    void aSetWaitsAsLongAsOneOfItsLocksIsTakenAndNoLonger() {
        LoggedHold one = held(claim(1, 1, "b"), 1, 5);
        Claim set = claim(1, 2, "a", "b");
        assertThat(unfair(List.of(one, held(set, 5, 9)), List.of(waited(set, 2, 5)))).isZero();
        assertThat(unfair(List.of(one, held(set, 7, 9)), List.of(waited(set, 2, 7)))).isEqualTo(1);
    }

    @Test
    void nobodyOvertakesASetOnItsFreeLocks() {
        LoggedHold one = held(claim(1, 1, "b"), 1, 5);
        Claim set = claim(1, 2, "a", "b");
        LoggedHold late = held(claim(1, 3, "a"), 3, 4);
        assertThat(unfair(List.of(one, late, held(set, 5, 9)), List.of(waited(set, 2, 5))))
                .isEqualTo(1);
    }

    @Test
    void clientsMayNotBelieveInSetsThatShareALock() {
        believeInSet("A", 10, 50, "a", "b");
        believeInSet("B", 20, 50, "c", "d");
        assertThat(new BeliefCheck().check(run.evidence())).isEmpty();
        run.log().expire(run.session("A"));
        believeInSet("C", 30, 60, "b", "e");
        assertThat(new BeliefCheck().check(run.evidence())).hasSize(1);
    }

    private void believeInSet(String client, long from, long until, String... names) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.LOCK, String.join(", ", names), 0, from);
        run.log().acquireSet(session, call, true, names);
        run.returned(call, Result.OK, run.log().position(), from + 5).believes(call, until);
    }

    @Test
    void aSetIsReleasedByOneOfItsNames() {
        believeInSet("A", 10, 50, "a", "b");
        long token = run.log().position();
        long owner = run.log().lastNumber();
        long release = run.invoked("A", Action.RELEASE, "a, b", token, 51);
        run.log().release(run.session("A"), "b", owner, token);
        run.returned(release, Result.OK, 0, 55);
        believeInSet("B", 60, 70, "b", "c");
        run.assertAnswersPass();
    }

    // -- detached holds

    /** Detaches a hold from 30 ms on, and returns its token. */
    private long detach() {
        long token = run.lock("A", "k", 10, 15);
        long owner = run.log().lastNumber();
        long detach = run.invoked("A", Action.DETACH, "k", token, 30);
        run.log().detach(run.session("A"), "k", owner, token, RESERVED_MILLIS);
        run.returned(detach, Result.OK, 0, 35);
        return token;
    }

    private void takeUp(String client, long token, Result result, long at) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.TAKE_UP, "k", token, at);
        Outcome outcome = run.log().takeUp(session, "k", call, token);
        long taken = outcome instanceof Outcome.Granted granted ? granted.token() : 0;
        run.returned(call, result, result == Result.OK ? taken : 0, at + 5);
    }

    private List<Violation> ofDetached() {
        return new DetachedHoldCheck().check(run.evidence());
    }

    @Test
    void aDetachedHoldIsTakenUpOnce() {
        long token = detach();
        takeUp("B", token, Result.OK, 100);
        takeUp("C", token, Result.FAIL, 110);
        run.assertAnswersPass();
        takeUp("C", token, Result.OK, 120);
        assertThat(ofDetached()).hasSize(1);
    }

    @Test
    void aDetachedHoldIsThereUntilItsTimeIsOver() {
        long token = detach();
        takeUp("B", token, Result.FAIL, 400);
        assertThat(ofDetached()).isEmpty();
        long early = run.lock("D", "m", 10, 15);
        long owner = run.log().lastNumber();
        long detach = run.invoked("D", Action.DETACH, "m", early, 30);
        run.log().detach(run.session("D"), "m", owner, early, RESERVED_MILLIS);
        run.returned(detach, Result.OK, 0, 35);
        long call = run.invoked("B", Action.TAKE_UP, "m", early, 200);
        run.returned(call, Result.FAIL, 0, 205);
        assertThat(ofDetached()).hasSize(1);
    }

    @Test
    void nobodyMayBelieveInALockWhoseHoldIsDetached() {
        detach();
        run.believes(1, 200);
        long call = run.invoked("B", Action.LOCK, "k", 0, 100);
        run.returned(call, Result.OK, 9_999, 105).believes(call, 110);
        assertThat(new BeliefCheck().check(run.evidence())).hasSize(1);
    }

    private void takeUpAndCancel(long token) {
        takeUp("B", token, Result.INFO, 100);
        run.log().cancel(run.session("B"), run.log().lastNumber());
    }

    @Test
    void aHoldCanBeTakenUpAgainAfterACancelledAttempt() {
        long token = detach();
        run.log().acquireSet(run.session("S"), 0, true, "j", "k");
        takeUpAndCancel(token);
        takeUp("C", token, Result.OK, 120);
        run.assertAnswersPass();
    }

    @Test
    void aRefusalAfterACancelledAttemptIsFound() {
        long token = detach();
        takeUpAndCancel(token);
        run.returned(run.invoked("C", Action.TAKE_UP, "k", token, 120), Result.FAIL, 0, 125);
        assertThat(ofDetached()).hasSize(1);
    }
}
