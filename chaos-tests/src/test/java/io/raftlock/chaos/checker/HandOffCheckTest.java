package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.HandOffLimits;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * Callers of client a have waited in its local queue since 1 ms, and get the lock from 10 ms on.
 */
class HandOffCheckTest {
    private static final long OWNER = 1_000;

    private final RunFixture run = new RunFixture();

    /** The token of the grant, or 0 once it is used. */
    private long firstToken;

    private long nextToken;
    private long nowMillis = 10;

    @Test
    void handOffsAreNotLimitedWhileNobodyElseWaits() {
        grant(false);
        use(3 * HandOffLimits.TURNS, 20);
        assertThat(run.broken()).isEmpty();
        assertThat(Validity.of(run.evidence()).reasons())
                .contains("no lock was handed off while another client waited");
    }

    @Test
    void aTurnTooManyIsFound() {
        grant(true);
        use(1 + HandOffLimits.TURNS, 2);
        assertThat(run.broken()).isEmpty();
        assertThat(Validity.of(run.evidence()).reasons()).noneMatch(why -> why.contains("handed"));

        use(1, 2);
        assertThat(run.broken()).containsExactly(24);
    }

    @Test
    void aHandOffAfterTheTimeIsFoundButALongHoldIsNot() {
        grant(true);
        use(1, 2);
        use(1, HandOffLimits.TIME.toMillis());
        assertThat(run.broken()).isEmpty();

        use(1, 2);
        assertThat(run.broken()).containsExactly(24);
    }

    @Test
    void turnsBeforeALaterRecallHasArrivedDoNotCount() {
        grant(false);
        run.busy("b", "x", 11, 12);
        use(2 * HandOffLimits.TURNS, 2);
        run.lock("a", "probe", nowMillis, ++nowMillis);
        use(1 + HandOffLimits.TURNS, 2);
        assertThat(run.broken()).isEmpty();

        use(1, 2);
        assertThat(run.broken()).containsExactly(24);
    }

    @Test
    void aHandOffInASuspectSessionIsFound() {
        grant(false);
        session("SUSPECT", 11);
        session("LOST", 100);
        use(1, 5);
        assertThat(run.broken()).isEmpty();

        use(1, 5);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void aHandOffMayPrecedeTheReportOfARecovery() {
        grant(false);
        session("SUSPECT", 11);
        session("RECOVERED", 50);
        session("LOST", 100);
        use(2, 5);
        assertThat(run.broken()).isEmpty();
    }

    private void grant(boolean isAwaited) {
        LockRequest lock = new LockRequest(new LockName("x"), OWNER, 0, "");
        List<Command> entry = new ArrayList<>();
        entry.add(
                Command.of(
                        new Request.Acquire(
                                run.session("a"),
                                OWNER,
                                0,
                                true,
                                lock.withCaching(true, List.of()),
                                ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1))));
        if (isAwaited) {
            entry.add(Command.of(new Request.Acquire(run.session("b"), OWNER, 0, true, lock)));
        }
        long token = ((Outcome.Granted) run.log().append(entry).outcomes().get(0)).token();
        firstToken = token;
        nextToken = token + entry.size();
    }

    private void use(int times, long millis) {
        for (int i = 0; i < times; i++) {
            long token = firstToken == 0 ? nextToken++ : firstToken;
            firstToken = 0;
            run.returned(
                    run.invoked("a", Action.HAND_OFF_LOCK, "x", 0, 1), Result.OK, token, nowMillis);
            nowMillis += millis;
            run.returned(
                    run.invoked("a", Action.CACHED_RELEASE, "x", token, nowMillis),
                    Result.OK,
                    0,
                    nowMillis);
        }
    }

    private void session(String state, long at) {
        run.event(
                new Event.SessionSeen(
                        at * RunFixture.MILLI, "a", state, run.session("a").value(), ""));
    }
}
