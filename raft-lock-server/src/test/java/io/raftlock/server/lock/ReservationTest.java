package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.backup.Restored;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A lock can stay taken though nobody holds it: for a minimum time, or until it is taken up. */
class ReservationTest {
    private static final LockName K = new LockName("k");
    private static final long SECRET = 99;

    private final TestLog log = new TestLog();
    private TestSession a;
    private TestSession b;

    @BeforeEach
    void open() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        a = log.open();
        b = log.open();
    }

    private Request.Acquire atLeast(TestSession session, long minHoldMillis, long maxHoldMillis) {
        AcquireTerms terms = AcquireTerms.of(minHoldMillis, List.of(), false);
        return session.acquire(
                false, new LockRequest(K, 1, maxHoldMillis, "job", LockMode.MUTEX, terms));
    }

    private void endOverdue() {
        log.machine()
                .overdueHolds(log.machine().clockMillis(), 10)
                .forEach(expire -> assertThat(log.apply(expire)).isEqualTo(new Outcome.Done()));
    }

    private void passMillis(long millis) {
        log.advanceMillis(millis);
        log.apply(new Command.Stamp());
        endOverdue();
    }

    @Test
    void aReleasedLockStaysTakenForItsMinimumTime() {
        Request.Acquire job = atLeast(a, 500, 0);
        log.apply(job);
        log.advanceMillis(20);
        assertThat(log.apply(a.release("k", log.token(job)))).isEqualTo(new Outcome.Released());
        assertThat(log.apply(b.tryAcquire("k")))
                .isEqualTo(new Outcome.Refused(ErrorCode.NOT_AVAILABLE));
        Request.Acquire next = b.acquire("k");
        log.apply(next);
        passMillis(479);
        assertThat(log.waits(next)).isTrue();
        passMillis(1);
        assertThat(log.holds(next)).isTrue();
    }

    @Test
    void theMinimumTimeOutlivesTheSession() {
        Request.Acquire job = atLeast(a, 500, 60_000);
        log.apply(job);
        log.apply(a.close());
        log.restart();
        assertThat(log.apply(b.tryAcquire("k"))).isInstanceOf(Outcome.Refused.class);
        passMillis(500);
        assertThat(log.apply(b.tryAcquire("k"))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void afterItsMinimumTimeALockIsFreeAtOnce() {
        Request.Acquire job = atLeast(a, 500, 0);
        log.apply(job);
        log.advanceMillis(500);
        log.apply(a.release("k", log.token(job)));
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void anExtensionDoesNotEndTheMinimumTimeEarlier() {
        Request.Acquire job = atLeast(a, 500, 0);
        log.apply(job);
        log.apply(new Request.ExtendHold(a.id(), 99, 0, K, 1, log.token(job), 100));
        passMillis(100);
        assertThat(log.isGone(job)).isTrue();
        assertThat(log.machine().holdCount()).isEqualTo(1);
        passMillis(400);
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aMinimumTimeOutlivesARestoreOfTheCluster() {
        log.apply(atLeast(a, 500, 0));
        log.advanceMillis(100);
        log.apply(new Command.Stamp());
        Snapshot first = Restored.state(log.snapshot(), 1L << 40, 1);
        assertThat(first.locks()).hasSize(1);
        assertThat(first.locks().get(0).hold().deadlineMillis()).isEqualTo(400);
        assertThat(new LockStateMachine(first).overdueHolds(400, 9)).hasSize(1);
    }

    @Test
    void aCancelledAcquireLeavesNoReservation() {
        Request.Acquire job = atLeast(a, 500, 0);
        log.apply(job);
        log.apply(a.cancel(job));
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aLongestTimeBelowTheShortestIsRefused() {
        assertThat(log.apply(atLeast(a, 500, 499)))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
        assertThat(log.apply(atLeast(a, 500, 500))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void aDetachedLockIsTakenUpOnceWithItsSecretAndGetsANewToken() {
        Request.Acquire checkOut = a.acquire("k");
        log.apply(checkOut);
        long token = log.token(checkOut);
        assertThat(log.apply(a.detach("k", token, 60_000, SECRET)))
                .isEqualTo(new Outcome.Granted(token, 60_000));
        log.apply(a.close());
        log.restart();
        Request.Acquire waiter = b.acquire("k", 7);
        log.apply(waiter);

        ErrorCode notHolder = ErrorCode.NOT_HOLDER;
        assertThat(log.apply(b.takeUp("k", token, SECRET + 1)))
                .isEqualTo(new Outcome.Refused(notHolder));
        assertThat(log.apply(b.takeUp("k", token + 1, SECRET)))
                .isEqualTo(new Outcome.Refused(notHolder));
        Request.TakeUp checkIn = b.takeUp("k", token, SECRET);
        Outcome.Granted taken = (Outcome.Granted) log.apply(checkIn);
        assertThat(taken.token()).isGreaterThan(token);
        assertThat(log.apply(checkIn)).as("a retry").isEqualTo(taken);
        assertThat(log.apply(b.takeUp("k", token, SECRET)))
                .isEqualTo(new Outcome.Refused(notHolder));
        assertThat(log.waits(waiter)).isTrue();
        log.apply(b.release("k", taken.token()));
        assertThat(log.holds(waiter)).isTrue();
    }

    @Test
    void aDetachedLockThatNobodyTakesUpPassesOn() {
        Request.Acquire checkOut = a.acquire("k");
        log.apply(checkOut);
        long token = log.token(checkOut);
        log.apply(a.detach("k", token, 1_000, SECRET));
        Request.Acquire waiter = b.acquire("k");
        log.apply(waiter);
        log.advanceMillis(1_000);
        assertThat(log.apply(a.takeUp("k", token, SECRET))).isInstanceOf(Outcome.Refused.class);
        endOverdue();
        assertThat(log.holds(waiter)).isTrue();
        assertThat(log.notices())
                .containsExactly(
                        new Notice.WaiterGranted(b.id(), waiter.number(), log.token(waiter), 0));
    }

    @Test
    void aReservationCannotBeTakenUpWithoutASecret() {
        Request.Acquire job = atLeast(a, 500, 0);
        log.apply(job);
        long token = log.token(job);
        log.apply(a.release("k", token));
        assertThat(log.apply(b.takeUp("k", token, 0)))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
        assertThat(log.apply(b.detach("k", token, 500, 0)))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
    }

    @Test
    void onlyMutexesCanBeDetached() {
        Request.Acquire reader =
                a.acquire(false, new LockRequest(K, 1, 0, "", LockMode.READ, AcquireTerms.NONE));
        log.apply(reader);
        assertThat(log.apply(a.detach("k", log.token(reader), 500, SECRET)))
                .isEqualTo(new Outcome.Refused(ErrorCode.WRONG_KIND));
    }
}
