package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Several locks are acquired and released as one. */
class LockSetTest {
    private final TestLog log = new TestLog();
    private TestSession a;
    private TestSession b;
    private long owner = 100;

    @BeforeEach
    void open() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        a = log.open();
        b = log.open();
    }

    private Request.Acquire set(TestSession session, boolean queue, String... names) {
        owner++;
        List<LockName> others = Stream.of(names).skip(1).map(LockName::new).toList();
        return session.acquire(
                queue,
                new LockRequest(
                        new LockName(names[0]),
                        owner,
                        0,
                        "",
                        LockMode.MUTEX,
                        AcquireTerms.of(0, others, false)));
    }

    private Request.Release release(TestSession session, Request.Acquire acquire) {
        LockRequest lock = acquire.lock();
        return session.release(lock.name().value(), lock.owner(), log.token(acquire));
    }

    @Test
    void allAreTakenOrNone() {
        Request.Acquire one = a.acquire("y");
        log.apply(one);
        assertThat(log.apply(set(b, false, "x", "y", "z")))
                .isEqualTo(new Outcome.Refused(ErrorCode.NOT_AVAILABLE));
        assertThat(log.machine().holdCount()).isEqualTo(1);
        log.apply(a.release("y", log.token(one)));
        assertThat(log.apply(set(b, false, "x", "y", "z"))).isInstanceOf(Outcome.Granted.class);
        assertThat(log.machine().holdCount()).isEqualTo(3);
    }

    @Test
    void aSetThatWaitsIsNotOvertakenOnItsFreeLocks() {
        Request.Acquire one = a.acquire("y");
        log.apply(one);
        Request.Acquire set = set(b, true, "x", "y");
        log.apply(set);
        Request.Acquire late = a.acquire("x");
        log.applyEntry(late);
        log.restart();
        assertThat(log.waits(late)).isTrue();
        assertThat(log.machine().holdCount()).isEqualTo(1);
        log.apply(a.release("y", log.token(one)));
        assertThat(log.holds(set)).isTrue();
        assertThat(log.waits(late)).isTrue();
        log.apply(release(b, set));
        assertThat(log.holds(late)).isTrue();
    }

    @Test
    void whenASetGivesUpTheOthersGoOn() {
        Request.Acquire one = a.acquire("y");
        Request.Acquire set = set(b, true, "x", "y");
        Request.Acquire late = a.acquire("x");
        log.applyEntry(one, set, late);
        log.apply(b.cancel(set));
        assertThat(log.holds(late)).isTrue();
        Request.Acquire alone = set(b, true, "y", "z");
        log.applyEntry(Command.of(alone), b.close());
        assertThat(log.machine().waiterCount()).isZero();
        assertThat(log.snapshot().locks()).hasSize(2);
    }

    @Test
    void setsInAnyOrderOfNamesDoNotBlockEachOther() {
        Request.Acquire first = set(a, true, "x", "y");
        Request.Acquire second = set(b, true, "y", "x");
        Request.Acquire third = set(a, true, "y", "z");
        log.applyEntry(first, second, third);
        log.apply(release(a, first));
        assertThat(log.holds(second)).isTrue();
        log.apply(b.close());
        assertThat(log.holds(third)).isTrue();
        log.apply(a.close());
        assertThat(log.snapshot().locks()).isEmpty();
    }

    @Test
    void aSetHasDifferentMutexes() {
        assertThat(log.apply(set(a, true, "x", "x")))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
        log.apply(a.acquire(true, new LockRequest(new LockName("r"), 1, 0, "", LockMode.READ)));
        assertThat(log.apply(set(b, true, "x", "r")))
                .isEqualTo(new Outcome.Refused(ErrorCode.WRONG_KIND));
    }
}
