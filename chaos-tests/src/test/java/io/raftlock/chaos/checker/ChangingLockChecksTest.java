package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks of resized semaphores and of latches (invariants 1, 6, 11, 13 and 21). */
class ChangingLockChecksTest {
    private static final int COUNT = 2;

    private final RunFixture run = new RunFixture();

    @BeforeEach
    void raiseFormat() {
        run.log().append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
    }

    // -- semaphores

    /** Takes permits of a semaphore that had three. The client believes in them until some time. */
    private void take(String client, int permits, long from, long until) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.LOCK, "s", 0, from);
        run.log().acquire(session, "s", call, LockMode.semaphore(permits, 3));
        run.returned(call, Result.OK, run.log().position(), from + 5).believes(call, until);
    }

    private void resize(int permits, long from) {
        SessionId session = run.session("R");
        long call = run.invoked("R", Action.RESIZE, "s", permits, from);
        run.log().resize(session, "s", permits);
        run.returned(call, Result.OK, 0, from + 5);
    }

    @Test
    void permitsThatAreHeldWhenASemaphoreShrinksStay() {
        take("A", 1, 10, 90);
        take("B", 2, 20, 90);
        resize(1, 30);
        run.assertAnswersPass();
    }

    @Test
    void nobodyMayGetPermitsBeyondTheNewNumber() {
        take("A", 1, 10, 90);
        resize(1, 20);
        take("B", 1, 30, 90); // waits according to the log
        assertThat(new BeliefCheck().check(run.evidence())).hasSize(1);
    }

    @Test
    void morePermitsThanClientsKnowCanBeHeldAfterASemaphoreHasGrown() {
        take("A", 3, 10, 90);
        resize(5, 20);
        take("B", 2, 30, 90);
        run.assertAnswersPass();
        take("C", 1, 40, 90);
        assertThat(new BeliefCheck().check(run.evidence())).isNotEmpty();
    }

    @Test
    void aResizeIsInTheLogOnceIfItSucceededAndNeverIfItFailed() {
        resize(2, 10);
        assertThat(new ChangeCheck().check(run.evidence())).isEmpty();
        run.returned(run.invoked("R", Action.RESIZE, "s", 2, 20), Result.OK, 0, 25);
        assertThat(new ChangeCheck().check(run.evidence())).hasSize(1);
        run.log().resize(run.session("R"), "s", 2);
        run.returned(run.invoked("R", Action.RESIZE, "s", 4, 30), Result.FAIL, 0, 35);
        assertThat(new ChangeCheck().check(run.evidence())).isEmpty();
        run.log().resize(run.session("R"), "s", 4);
        assertThat(new ChangeCheck().check(run.evidence())).hasSize(1);
    }

    /** Asks for permits, and is told that they are too many. */
    private void askForTooMany(String client, int permits) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.LOCK, "s", 0, 20);
        run.log().acquire(session, "s", call, LockMode.semaphore(permits, 3));
        run.event(
                new Event.Returned(
                        50 * RunFixture.MILLI, call, Result.FAIL, 0, "TOO_MANY_PERMITS"));
    }

    @Test
    void aCallIsToldOfTooManyPermitsOnlyIfTheLogRefusedIt() {
        take("A", 2, 10, 90);
        askForTooMany("B", 3);
        resize(2, 30);
        askForTooMany("C", 3);
        run.assertAnswersPass();
        askForTooMany("D", 2);
        assertThat(new FailCheck().check(run.evidence())).hasSize(1);
    }

    // -- latches

    @Test
    void readingALatchIsNoChangeAndDoesNotFixItsCount() {
        run.log().append(new Request.CountDown(run.session("A"), 99, 0, new LockName("l"), 7, 0));
        countDown("A", 10);
        countDown("B", 20);
        run.assertAnswersPass();
    }

    private void countDown(String client, long from) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.COUNT_DOWN, "l", 0, from);
        Outcome.Counted counted = (Outcome.Counted) run.log().countDown(session, "l", COUNT);
        run.returned(call, Result.OK, counted.remaining(), from + 5);
    }

    private void await(String client, long from, long until) {
        run.returned(run.invoked(client, Action.AWAIT, "l", 0, from), Result.OK, 0, until);
    }

    private long ofLatches() {
        return new LatchCheck().check(run.evidence()).size();
    }

    @Test
    void aLatchOpensWhenItHasBeenCountedDown() {
        run.log().acquire(run.session("W"), "l", 0, LockMode.latch(COUNT));
        countDown("A", 10);
        countDown("B", 20);
        await("W", 5, 22);
        await("W", 30, 35);
        countDown("A", 40);
        run.assertAnswersPass();
    }

    @Test
    void nobodyMayFindALatchOpenBeforeItsLastCountDownHasBegun() {
        countDown("A", 10);
        countDown("B", 20);
        await("W", 5, 19);
        assertThat(ofLatches()).isEqualTo(1);
    }

    @Test
    void nobodyMayFindALatchOpenWhileOnlyCallsThatLeftARestHaveBegun() {
        countDown("A", 10);
        run.returned(run.invoked("B", Action.COUNT_DOWN, "l", 0, 20), Result.OK, 1, 25);
        countDown("C", 40);
        await("W", 5, 30);
        assertThat(ofLatches()).isEqualTo(1);
    }

    @Test
    void aCountDownThatFailedDoesNotOpenALatch() {
        countDown("A", 10);
        run.returned(run.invoked("B", Action.COUNT_DOWN, "l", 0, 20), Result.FAIL, 0, 25);
        await("W", 5, 30);
        assertThat(ofLatches()).isEqualTo(1);
    }

    @Test
    void anOpenLatchDoesNotClose() {
        countDown("A", 10);
        countDown("A", 20);
        run.returned(run.invoked("B", Action.COUNT_DOWN, "l", 0, 30), Result.OK, 1, 35);
        assertThat(ofLatches()).isEqualTo(1);
    }

    @Test
    void aCountDownMayBeRetriedUnderItsNumberAlone() {
        SessionId session = run.session("A");
        long call = run.invoked("A", Action.COUNT_DOWN, "l", 0, 10);
        Request.CountDown down = new Request.CountDown(session, 99, 0, new LockName("l"), COUNT, 1);
        run.log().append(down);
        assertThat(run.log().append(down)).isEqualTo(new Outcome.Counted(1));
        run.returned(call, Result.OK, 1, 15);
        run.assertAnswersPass();
        run.log().countDown(session, "l", COUNT);
        assertThat(new ChangeCheck().check(run.evidence())).hasSize(1);
    }
}
