package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What format 6 decides differently where features meet, and that format 5 decides as before. */
class ChangedRulesTest {
    private static final int OLD = Snapshot.RECALLS_FORMAT;
    private static final int NEW = Snapshot.LIFETIMES_FORMAT;

    private TestLog log;
    private TestSession a;
    private TestSession b;

    private void begin(int format) {
        log = TestLog.inFormat(format);
        a = log.open();
        b = log.open();
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    void aTryGetsALockWhoseLeaseIsOver(int format) {
        begin(format);
        log.apply(a.lease("m", 50));
        log.advanceMillis(49);
        assertThat(log.refusal(b.tryAcquire("m"))).isEqualTo(ErrorCode.NOT_AVAILABLE);
        log.advanceMillis(1);
        assertThat(log.apply(b.tryAcquire("m")) instanceof Outcome.Granted)
                .isEqualTo(format == NEW);
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    void anUpgradeEndsWithItsReadHold(int format) {
        begin(format);
        log.apply(b.acquire("rw", 1, LockMode.READ));
        log.apply(a.acquire(true, new LockRequest(new LockName("rw"), 1, 100, "", LockMode.READ)));
        Request.Acquire upgrade = a.acquire("rw", 1, LockMode.WRITE);
        log.apply(upgrade);
        log.pass(100);
        assertThat(log.waits(upgrade)).isEqualTo(format == OLD);
        if (format == NEW) {
            assertThat(log.refusalOfWaiter(upgrade)).isEqualTo(ErrorCode.NOT_HOLDER);
        }
    }

    @Test
    void inTheOldFormatAnUpgradeWithoutItsReadHoldGoesToTheBackOfTheQueue() {
        begin(OLD);
        Request.Acquire otherRead = b.acquire("rw", 1, LockMode.READ);
        Request.Acquire read = a.acquire("rw", 1, LockMode.READ);
        Request.Acquire write = b.acquire("rw", 2, LockMode.WRITE);
        Request.Acquire upgrade = a.acquire("rw", 1, LockMode.WRITE);
        List.of(otherRead, read, write, upgrade).forEach(log::apply);
        log.apply(a.release("rw", log.token(read)));
        log.apply(b.release("rw", log.token(otherRead)));
        assertThat(log.holds(write)).isTrue();
        assertThat(log.waits(upgrade)).isTrue();
    }

    @Test
    void anOwnerNeverGetsTheReadAndTheWriteLockWithOneToken() {
        begin(NEW);
        log.apply(b.acquire(true, new LockRequest(new LockName("rw"), 1, 100, "", LockMode.WRITE)));
        Request.Acquire write = a.acquire("rw", 1, LockMode.WRITE);
        log.apply(write);
        log.advanceMillis(100);
        assertThat(log.refusal(a.acquire("rw", 1, LockMode.READ)))
                .isEqualTo(ErrorCode.ALREADY_HELD);
        assertThat(log.holds(write)).isTrue();
    }

    @Test
    void theNumberInForceJudgesEveryRequest() {
        begin(NEW);
        assertThat(log.refusal(a.acquire("s", 1, LockMode.semaphore(4, 3))))
                .isEqualTo(ErrorCode.TOO_MANY_PERMITS);
        log.apply(a.resize("s", 5));
        Request.Acquire four = a.acquire("s", 1, LockMode.semaphore(4, 3));
        Request.Acquire five = b.acquire("s", 1, LockMode.semaphore(5, 3));
        Request.Acquire one = b.acquire("s", 2, LockMode.semaphore(1, 3));
        log.applyEntry(four, five, one);
        log.apply(a.resize("s", 4));
        assertThat(log.refusalOfWaiter(five)).isEqualTo(ErrorCode.TOO_MANY_PERMITS);
        log.apply(a.cancel(four));
        assertThat(log.holds(one)).isTrue();
    }

    @Test
    void raisingTheFormatClearsWhatTheOldRulesLeft() {
        begin(OLD);
        log.apply(a.resize("s", 2));
        Request.Acquire three = a.acquire("s", 1, LockMode.semaphore(3, 3));
        Request.Acquire one = b.acquire("s", 1, LockMode.semaphore(1, 3));
        log.applyEntry(three, one, a.countDown("read", 2, 0), a.countDown("counted", 2, 1));
        assertThat(log.waits(one)).isTrue();
        log.apply(new Command.RaiseFormat(NEW));
        assertThat(log.refusalOfWaiter(three)).isEqualTo(ErrorCode.TOO_MANY_PERMITS);
        assertThat(log.holds(one)).isTrue();
        assertThat(log.snapshot().latches())
                .containsExactly(new LatchRecord(new LockName("counted"), 2, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    void aCancelledTakeUpRestoresTheReservation(int format) {
        begin(format);
        Request.Acquire first = a.acquire("m");
        log.apply(first);
        long token = log.token(first);
        log.apply(a.detach("m", token, 60_000, 7));
        Request.TakeUp late = b.takeUp("m", token, 7);
        log.apply(late);
        log.restart();
        // The token that nobody got is not issued again, and the reservation has its own.
        log.forgetTokens();
        log.apply(b.cancel(late.number()));
        assertThat(log.machine().oldestHold(new LockName("m")).map(Grant::deadlineMillis))
                .isEqualTo(format == NEW ? Optional.of(60_000L) : Optional.empty());
        assertThat(log.apply(b.takeUp("m", token, 7)) instanceof Outcome.Granted)
                .isEqualTo(format == NEW);
    }

    @ParameterizedTest
    @ValueSource(ints = {OLD, NEW})
    void theMinimumHoldSurvivesDetachAndTakeUp(int format) {
        begin(format);
        log.apply(a.holdAtLeast("m", 9_000));
        for (int round = 0; round < 2; round++) {
            long token = log.hold("m").token();
            log.applyEntry(
                    a.detach("m", token, 100, 7),
                    a.takeUp(
                            new LockRequest(new LockName("m"), 1, 0, "").keepingMinHold(),
                            token,
                            7));
            log.restart();
        }
        log.apply(a.release("m", log.hold("m").token()));
        assertThat(log.machine().oldestHold(new LockName("m")).map(Grant::deadlineMillis))
                .isEqualTo(format == NEW ? Optional.of(9_000L) : Optional.empty());
    }

    /** The ShedLock provider of the last release unlocks like this. */
    @Test
    void aTakeUpThatDoesNotAskToKeepTheMinimumHoldEndsIt() {
        begin(NEW);
        AcquireTerms terms = AcquireTerms.of(9_000, List.of(), false);
        log.apply(
                a.acquire(
                        true, new LockRequest(new LockName("m"), 1, 0, "", LockMode.MUTEX, terms)));
        long token = log.hold("m").token();
        log.applyEntry(a.detach("m", token, 9_000, 7), a.takeUp("m", token, 7));
        log.apply(a.release("m", log.hold("m").token()));
        assertThat(log.snapshot().locks()).isEmpty();
    }

    @Test
    void aSharedTokenIsReleasedOnlyWithItsSession() {
        begin(NEW);
        Request.Acquire writer = a.acquire("rw", 9, LockMode.WRITE);
        Request.Acquire ofA = a.acquire("rw", 1, LockMode.READ);
        Request.Acquire ofB = b.acquire("rw", 1, LockMode.READ);
        log.applyEntry(writer, ofA, ofB, a.cancel(writer));
        long token = log.token(ofA);
        assertThat(log.token(ofB)).isEqualTo(token);
        LockName name = new LockName("rw");
        assertThat(log.refusal(new Command.ForceRelease(name, token, 0, "")))
                .isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(log.apply(new Command.ForceRelease(name, token, 0, "", b.id())))
                .isEqualTo(new Outcome.Done());
        log.pass(1_000);
        assertThat(log.holds(ofA)).isTrue();
        assertThat(log.isGone(ofB)).isTrue();
    }

    @Test
    void aCrowdIsGrantedOverSeveralEntriesAndDelaysNoOtherLock() {
        log = TestLog.inFormat(NEW, new Capacity(9, 9, 4, 100, 100));
        a = log.open();
        Request.Acquire writer = a.acquire("rw", 99, LockMode.WRITE);
        Request.Acquire holder = a.acquire("m", 1);
        Request.Acquire bystander = a.acquire("m", 2);
        log.applyEntry(writer, holder, bystander);
        List<Request.Acquire> readers =
                IntStream.range(0, 10)
                        .mapToObj(owner -> a.acquire("rw", owner, LockMode.READ))
                        .toList();
        readers.forEach(log::apply);
        log.applyEntry(a.cancel(writer), a.cancel(holder));
        assertThat(readers.stream().filter(log::holds))
                .containsExactlyElementsOf(readers.subList(0, 4));
        assertThat(log.holds(bystander)).isTrue();
        log.restart();
        for (int stamps = 0; stamps < 9 && log.machine().hasDeferredWork(0); stamps++) {
            log.apply(new Command.Stamp());
        }
        assertThat(readers).allMatch(log::holds);
        assertThat(log.machine().hasDeferredWork(0)).isFalse();
    }
}
