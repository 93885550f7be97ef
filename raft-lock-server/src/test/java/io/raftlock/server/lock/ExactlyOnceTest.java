package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.LongStream;

/** A retried request gets its first answer and has no second effect. */
class ExactlyOnceTest {
    private final TestLog log = new TestLog();
    private final TestSession a = log.open();
    private final TestSession b = log.open();
    private final TestSession c = log.open();

    @Test
    void aRetriedAcquireGetsTheSameTokenAndOneHold() {
        Request.Acquire acquire = a.acquire("k");
        Outcome first = log.apply(acquire);
        assertThat(log.apply(acquire)).isEqualTo(first);
        log.restart();
        assertThat(log.apply(acquire)).isEqualTo(first);

        log.apply(b.acquire("k"));
        log.apply(a.release("k", log.token(acquire)));
        assertThat(log.machine().holdCount()).isEqualTo(1);
        assertThat(log.machine().waiterCount()).isZero();
    }

    @Test
    void aRequestAndItsCopyInOneEntryTakeEffectOnce() {
        Request.Acquire acquire = a.acquire("k");
        var outcomes = log.applyEntry(acquire, acquire);
        assertThat(outcomes.get(1)).isEqualTo(outcomes.get(0));
    }

    @Test
    void aWaiterThatAsksAgainKeepsItsOnePlace() {
        log.apply(a.acquire("k"));
        Request.Acquire first = b.acquire("k");
        Request.Acquire second = c.acquire("k");
        log.applyEntry(first, second);
        for (int reconnect = 0; reconnect < 50; reconnect++) {
            assertThat(log.apply(second)).isEqualTo(new Outcome.Queued(2));
            log.restart();
        }
        assertThat(log.machine().waiterCount()).isEqualTo(2);
        assertThat(log.snapshot().locks().get(0).waiters())
                .extracting(Claim::session)
                .containsExactly(b.id(), c.id());
    }

    @Test
    void aWaiterThatAsksAgainAfterItsGrantLearnsOfIt() {
        Request.Acquire holder = a.acquire("k");
        Request.Acquire waiter = b.acquire("k");
        log.applyEntry(holder, waiter);
        log.apply(a.release("k", log.token(holder)));
        log.restart();
        assertThat(log.apply(waiter)).isEqualTo(new Outcome.Granted(log.token(waiter), 0));
    }

    @Test
    void aRefusedTryLockStaysRefusedThoughTheLockIsFreeByNow() {
        Request.Acquire holder = a.acquire("k");
        log.apply(holder);
        Request.Acquire attempt = b.tryAcquire("k");
        log.apply(attempt);
        log.apply(a.release("k", log.token(holder)));
        assertThat(log.apply(attempt)).isEqualTo(refused(ErrorCode.NOT_AVAILABLE));
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aRetriedReleaseSaysReleasedAndDoesNotTouchTheNextHolder() {
        Request.Acquire holder = a.acquire("k");
        Request.Acquire waiter = b.acquire("k");
        log.applyEntry(holder, waiter);
        Request.Release release = a.release("k", log.token(holder));
        for (int attempt = 0; attempt < 4; attempt++) {
            assertThat(log.apply(release)).isEqualTo(new Outcome.Released());
            log.restart();
        }
        assertThat(log.holds(waiter)).isTrue();
    }

    @Test
    void aLateCopyOfAReleaseDoesNotEndTheOwnersNextHold() {
        Request.Acquire first = a.acquire("k");
        log.apply(first);
        Request.Release release = a.release("k", log.token(first));
        log.apply(release);
        Request.Acquire again = a.acquire("k");
        log.apply(again);
        assertThat(log.apply(release)).isEqualTo(new Outcome.Released());
        assertThat(log.holds(again)).isTrue();
    }

    @Test
    void aLateCopyOfAnAcquireDoesNotTakeTheLockAgain() {
        Request.Acquire acquire = a.acquire("k");
        Outcome granted = log.apply(acquire);
        log.apply(a.release("k", log.token(acquire)));
        assertThat(log.apply(acquire)).isEqualTo(granted);
        assertThat(log.machine().holdCount()).isZero();
    }

    @Test
    void aRefusedReleaseStaysRefused() {
        Request.Release early = a.release("k", LogPosition.of(5, 0).value());
        assertThat(log.apply(early)).isEqualTo(refused(ErrorCode.NOT_HOLDER));
        log.apply(a.acquire("k")); // Gets the token that the release guessed.
        assertThat(log.snapshot().locks().get(0).hold().token()).isEqualTo(early.token());
        assertThat(log.apply(early)).isEqualTo(refused(ErrorCode.NOT_HOLDER));
        assertThat(log.machine().holdCount()).isEqualTo(1);
    }

    @Test
    void aRetriedCancelDoesNotCancelMore() {
        Request.Acquire acquire = a.acquire("k");
        log.apply(acquire);
        Request.CancelAcquire cancel = a.cancel(acquire);
        log.apply(cancel);
        Request.Acquire again = a.acquire("k");
        log.apply(again);
        assertThat(log.apply(cancel)).isEqualTo(new Outcome.Cancelled());
        assertThat(log.holds(again)).isTrue();
    }

    @Test
    void aLateDuplicateAfterTheAcknowledgementHasNoEffect() {
        Request.Acquire acquire = a.acquire("k");
        log.apply(acquire);
        Request.Release release = a.release("k", log.token(acquire));
        log.apply(release);
        a.acknowledge();
        log.apply(a.acquire("other"));
        assertThat(log.applyEntry(acquire, release))
                .containsOnly(refused(ErrorCode.ALREADY_COMPLETED));
        log.restart();
        assertThat(log.apply(acquire)).isEqualTo(refused(ErrorCode.ALREADY_COMPLETED));
        assertThat(log.machine().holdCount()).isEqualTo(1);
    }

    @Test
    void anAcknowledgedWaiterIsStillGranted() {
        Request.Acquire holder = a.acquire("k");
        Request.Acquire waiter = b.acquire("k");
        log.applyEntry(holder, waiter);
        b.acknowledge();
        log.apply(b.acquire("other"));
        log.apply(a.release("k", log.token(holder)));
        assertThat(log.holds(waiter)).isTrue();
        assertThat(log.notices()).hasSize(1);
        assertThat(log.snapshot().sessions().get(1).answers()).hasSize(1);
    }

    @Test
    void anOlderAcknowledgementDoesNotTakeBackALaterOne() {
        Request.Acquire first = a.acquire("k");
        log.apply(first);
        Request.Acquire delayed = a.acquire("j"); // Acknowledges nothing.
        Request.Acquire second = a.acquire("l");
        log.apply(second);
        a.acknowledge();
        log.apply(
                new Request.Acquire(
                        a.id(),
                        9,
                        first.number(),
                        true,
                        new LockRequest(new LockName("m"), 1, 0, "")));
        assertThat(log.apply(delayed)).isInstanceOf(Outcome.Granted.class);
        assertThat(log.apply(first)).isEqualTo(refused(ErrorCode.ALREADY_COMPLETED));
    }

    @Test
    void aSessionThatAcknowledgesNothingIsBounded() {
        for (int request = 0; request < ProtocolLimits.MAX_UNANSWERED_REQUESTS - 1; request++) {
            log.machine().apply(nextIndex(), entry(Command.of(a.release("k", 1))));
        }
        Request.Release tooMuch = a.release("k", 1);
        assertThat(log.apply(tooMuch)).isEqualTo(refused(ErrorCode.TOO_MANY_REQUESTS));
        assertThat(log.snapshot().sessions().get(0).answers())
                .hasSizeLessThanOrEqualTo(ProtocolLimits.MAX_UNANSWERED_REQUESTS);
        // Other sessions are not affected, and the refusal is not recorded: a retry may succeed.
        assertThat(log.apply(b.acquire("k"))).isInstanceOf(Outcome.Granted.class);
        log.apply(new Request.Release(a.id(), 1_000_000, 5_000, new LockName("k"), 1, 1));
        assertThat(log.apply(tooMuch)).isEqualTo(refused(ErrorCode.NOT_HOLDER));
    }

    @Test
    void theWindowBoundHoldsForCancelsThatKeepTwoAnswers() {
        LongStream.rangeClosed(1, ProtocolLimits.MAX_UNANSWERED_REQUESTS)
                .forEach(
                        each ->
                                log.machine()
                                        .apply(
                                                nextIndex(),
                                                entry(Command.of(a.cancel(1_000_000 + each)))));
        assertThat(log.snapshot().sessions().get(0).answers())
                .hasSize(ProtocolLimits.MAX_UNANSWERED_REQUESTS);
    }

    @Test
    void aClientThatAcknowledgesKeepsAFewAnswers() {
        for (int round = 0; round < 20_000; round++) {
            a.acknowledge();
            Request.Acquire acquire = a.acquire("k");
            log.machine().apply(nextIndex(), entry(Command.of(acquire)));
            log.machine().apply(nextIndex(), entry(Command.of(a.release("k", log.token(acquire)))));
        }
        assertThat(log.snapshot().sessions().get(0).answers()).hasSize(2);
    }

    private long nextIndex() {
        return log.machine().appliedIndex() + 1;
    }

    private static Entry entry(Command command) {
        return new Entry(0, List.of(command));
    }

    private static Outcome refused(ErrorCode code) {
        return new Outcome.Refused(code);
    }
}
