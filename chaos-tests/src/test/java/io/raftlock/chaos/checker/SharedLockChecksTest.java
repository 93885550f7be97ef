package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.Claims.claim;
import static io.raftlock.chaos.checker.Claims.exclusions;
import static io.raftlock.chaos.checker.Claims.found;
import static io.raftlock.chaos.checker.Claims.held;
import static io.raftlock.chaos.checker.Claims.waited;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.ledger.Deferrals;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.chaos.ledger.Sharing;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Checks of read-write locks and semaphores (invariants 1 to 7, 11 and 13). */
class SharedLockChecksTest {
    private static final LockMode TWO_OF_THREE = LockMode.semaphore(2, 3);
    private static final LockMode ONE_OF_THREE = LockMode.semaphore(1, 3);

    private final RunFixture run = new RunFixture();

    // -- the log

    @Test
    void readersShareALockAndAWriterExcludesOthers() {
        LoggedHold one = held(claim(1, LockMode.READ), 1, 5);
        LoggedHold two = held(claim(2, LockMode.READ), 2, 9);
        assertThat(exclusions(one, two, held(claim(3, LockMode.WRITE), 9, 12))).isZero();
        assertThat(exclusions(one, two, held(claim(3, LockMode.WRITE), 8, 12))).isEqualTo(1);
        LoggedHold upgrade = held(claim(1, LockMode.WRITE), 3, 4);
        assertThat(exclusions(one, upgrade, held(claim(2, LockMode.READ), 4, 9))).isZero();
        assertThat(exclusions(one, two, upgrade)).isEqualTo(1);
    }

    @Test
    void aSemaphoreHasNoMorePermitsThanItsLimit() {
        LoggedHold two = held(claim(1, TWO_OF_THREE), 1, 5);
        LoggedHold one = held(claim(2, ONE_OF_THREE), 2, 9);
        assertThat(exclusions(two, one, held(claim(3, TWO_OF_THREE), 5, 7))).isZero();
        assertThat(exclusions(two, one, held(claim(3, ONE_OF_THREE), 4, 7))).isEqualTo(1);
    }

    private static long unfair(List<LoggedHold> holds, List<LoggedWait> waits) {
        return found(
                findings ->
                        new SharedQueue(new Sharing(), new Deferrals(), findings)
                                .check("k", holds, waits));
    }

    @Test
    void aReaderDoesNotOvertakeAWriterThatWaits() {
        LoggedHold reader = held(claim(1, LockMode.READ), 1, 6);
        Claim writer = claim(2, LockMode.WRITE);
        Claim late = claim(3, LockMode.READ);
        List<LoggedWait> both = List.of(waited(writer, 3, 6), waited(late, 4, 8));
        assertThat(unfair(List.of(reader, held(writer, 6, 8), held(late, 8, 9)), both)).isZero();
        assertThat(
                        unfair(
                                List.of(reader, held(late, 4, 5), held(writer, 6, 8)),
                                List.of(waited(writer, 3, 6))))
                .isEqualTo(1);
    }

    @Test
    void aReaderThatBecomesTheWriterGoesFirst() {
        LoggedHold reader = held(claim(1, LockMode.READ), 1, 9);
        LoggedHold other = held(claim(2, LockMode.READ), 2, 6);
        Claim waiting = claim(3, LockMode.WRITE);
        Claim upgrade = claim(1, LockMode.WRITE);
        assertThat(
                        unfair(
                                List.of(reader, other, held(upgrade, 6, 8), held(waiting, 9, 12)),
                                List.of(waited(waiting, 3, 9), waited(upgrade, 4, 6))))
                .isZero();
    }

    @Test
    void nobodyWaitsForPermitsThatAreThere() {
        LoggedHold two = held(claim(1, TWO_OF_THREE), 1, 5);
        Claim next = claim(2, TWO_OF_THREE);
        assertThat(unfair(List.of(two, held(next, 5, 9)), List.of(waited(next, 2, 5)))).isZero();
        assertThat(unfair(List.of(two, held(next, 7, 9)), List.of(waited(next, 2, 7))))
                .isEqualTo(1);
    }

    // -- the clients

    /** Adds an acquire that is granted at once. The client believes in it until some time. */
    private long take(String client, LockMode mode, long from, long until) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.LOCK, "k", 0, from);
        run.log().acquire(session, "k", call, mode);
        run.returned(call, Result.OK, run.log().position(), from + 5).believes(call, until);
        return run.log().position();
    }

    private List<Violation> beliefs() {
        return new BeliefCheck().check(run.evidence());
    }

    @Test
    void readersMayBelieveInTheirHoldsTogetherAndAWriterMayNot() {
        take("A", LockMode.READ, 10, 50);
        take("B", LockMode.READ, 20, 40);
        assertThat(beliefs()).isEmpty();
        run.log().expire(run.session("A"));
        run.log().expire(run.session("B"));
        take("C", LockMode.WRITE, 30, 60);
        assertThat(beliefs()).hasSize(2);
    }

    @Test
    void clientsMayNotBelieveInMorePermitsThanThereAre() {
        take("A", ONE_OF_THREE, 10, 50);
        take("B", TWO_OF_THREE, 20, 50);
        assertThat(beliefs()).isEmpty();
        run.log().expire(run.session("A"));
        take("C", ONE_OF_THREE, 30, 60);
        assertThat(beliefs()).isNotEmpty();
    }

    @Test
    void holdsThatBeginTogetherHaveOneTokenAndTwoReleases() {
        SessionId a = run.session("A");
        long writer = take("A", LockMode.WRITE, 10, 20);
        long owner = run.log().lastNumber();
        long[] calls = new long[2];
        long[] owners = new long[2];
        for (int reader = 0; reader < 2; reader++) {
            String client = "R" + reader;
            SessionId session = run.session(client);
            calls[reader] = run.invoked(client, Action.LOCK, "k", 0, 12);
            run.log().acquire(session, "k", calls[reader], LockMode.READ);
            owners[reader] = run.log().lastNumber();
        }
        long release = run.invoked("A", Action.RELEASE, "k", writer, 21);
        run.log().release(a, "k", owner, writer);
        run.returned(release, Result.OK, 0, 25);
        long token = run.log().position();
        for (int reader = 0; reader < 2; reader++) {
            run.returned(calls[reader], Result.OK, token, 26).believes(calls[reader], 30);
        }
        for (int reader = 0; reader < 2; reader++) {
            String client = "R" + reader;
            int from = 40 + 20 * reader;
            long call = run.invoked(client, Action.RELEASE, "k", token, from);
            run.log().release(run.session(client), "k", owners[reader], token);
            run.returned(call, Result.OK, 0, from + 10);
        }
        run.assertAnswersPass();
    }
}
