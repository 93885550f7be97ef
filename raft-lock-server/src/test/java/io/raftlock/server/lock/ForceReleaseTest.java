package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** An operator takes a lock from its holder. */
class ForceReleaseTest {
    private static final LockName X = new LockName("x");

    private final TestLog log = TestLog.inFormat(Snapshot.RECALLS_FORMAT);
    private final TestSession a = log.open();
    private final TestSession b = log.open();

    private static Command force(long token, long graceMillis) {
        return new Command.ForceRelease(X, token, graceMillis, "hung");
    }

    @Test
    void theHolderHearsFirstAndTheNextGetsTheLockAfterTheGrace() {
        Request.Acquire next = b.acquire("x");
        log.applyEntry(a.acquire("x"), next);
        long token = log.hold("x").token();
        log.apply(force(token, 10_000));
        assertThat(log.notices())
                .containsExactly(
                        new Notice.HoldRecalled(
                                a.id(), new Recall(1, token, 10_000, false), "hung"));
        log.restart();
        log.pass(10_000 + ProtocolLimits.FORCED_STOP_MILLIS - 1);
        assertThat(log.waits(next)).isTrue();
        log.pass(1);
        assertThat(log.notices())
                .first()
                .isEqualTo(new Notice.HoldEnded(a.id(), 1, token, EndReason.FORCED));
        assertThat(log.token(next)).isGreaterThan(token);
        assertThat(log.refusal(a.release("x", token))).isEqualTo(ErrorCode.NOT_HOLDER);
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .containsExactly(new Recall(1, token, 10_000, true));
    }

    @Test
    void aLateRepetitionLeavesTheNextHolderAlone() {
        log.applyEntry(a.acquire("x"), b.acquire("x"));
        long token = log.hold("x").token();
        log.applyEntry(force(token, 5), Command.of(a.release("x", token)));
        assertThat(log.refusal(force(token, 5))).isEqualTo(ErrorCode.NOT_HOLDER);
        assertThat(log.machine().hasDeadlines()).isFalse();
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE)).isEmpty();
    }

    @Test
    void nothingPutsTheEndOff() {
        log.apply(a.acquire("x"));
        long token = log.hold("x").token();
        log.applyEntry(
                force(0, 9_000),
                force(0, 1_000),
                force(0, 5_000),
                Command.of(a.extend("x", token, 60_000)),
                Command.of(a.detach("x", token, 60_000, 7)));
        assertThat(log.hold("x").deadlineMillis())
                .isEqualTo(1_000 + ProtocolLimits.FORCED_STOP_MILLIS);
    }

    @Test
    void anEarlierEndStays() {
        log.applyEntry(Command.of(a.lease("x", 100)), force(0, 9_000));
        assertThat(log.hold("x").deadlineMillis()).isEqualTo(100);
    }

    @Test
    void aShortestHoldLeavesNoReservation() {
        log.applyEntry(Command.of(a.holdAtLeast("x", 60_000)), force(0, 0));
        log.pass(1_000);
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aReservationEnds() {
        log.apply(a.acquire("x"));
        log.applyEntry(Command.of(a.detach("x", log.hold("x").token(), 60_000, 7)), force(0, 0));
        log.pass(1);
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aTokenNamesOneOfSeveralReaders() {
        LockRequest read = new LockRequest(X, 1, 0, "", LockMode.READ);
        Request.Acquire first = a.acquire(true, read);
        Request.Acquire second = b.acquire(true, read);
        log.applyEntry(first, second);
        log.apply(force(log.token(second), 0));
        log.pass(1_000);
        assertThat(log.holds(first)).isTrue();
        assertThat(log.isGone(second)).isTrue();
    }

    @Test
    void aCachedLockWaitsForItsClient() {
        Request.Acquire cached = a.cache("x");
        log.apply(cached);
        log.apply(b.acquire("x"));
        assertThat(log.apply(force(log.hold("x").lastToken(), 0))).isEqualTo(new Outcome.Done());
        log.pass(60_000);
        assertThat(log.holds(cached)).isTrue();
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .singleElement()
                .matches(Recall::isForced);
    }

    @Test
    void aCachedLockThatIsExtendedAfterItsGraceEndsAtOnce() {
        log.apply(a.cache("x"));
        long token = log.hold("x").token();
        log.apply(force(token, 0));
        log.pass(60_000);

        assertThat(log.apply(a.extend("x", token, 5_000)))
                .isEqualTo(new Outcome.Granted(token, 60_000));
        log.pass(1);
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aFreeLockAndANegativeGraceAreRefused() {
        assertThat(log.refusal(force(0, 0))).isEqualTo(ErrorCode.NOT_HOLDER);
        assertThat(log.refusal(force(0, -1))).isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void aSessionRemembersABoundedNumberOfEnds() {
        for (int round = 0; round <= SessionRecalls.MAX_PER_KEEP_ALIVE; round++) {
            log.applyEntry(Command.of(a.acquire("x")), force(0, 0));
            log.pass(1_000);
        }
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .hasSize(SessionRecalls.MAX_PER_KEEP_ALIVE)
                .noneMatch(recall -> recall.number() == 1);
    }

    @Test
    void anAcquireThatIsRepeatedAfterTheEndIsNotGranted() {
        Request.Acquire first = a.acquire("x");
        log.applyEntry(Command.of(first), Command.of(b.acquire("x")), force(0, 0));
        log.pass(1_000);
        assertThat(log.refusal(first)).isEqualTo(ErrorCode.CANCELLED);
    }

    @Test
    void aDetachedHoldCannotBeTakenUpInItsGrace() {
        log.apply(a.acquire("x"));
        long token = log.hold("x").token();
        log.applyEntry(Command.of(a.detach("x", token, 60_000, 7)), force(0, 30_000));
        assertThat(log.refusal(b.takeUp("x", token, 7))).isEqualTo(ErrorCode.NOT_HOLDER);
    }
}
