package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A latch keeps everybody waiting until it is counted down, and then nobody. */
class LatchTest {
    private static final LockName L = new LockName("l");

    private final TestLog log = new TestLog();
    private TestSession a;
    private TestSession b;
    private long owner;

    @BeforeEach
    void open() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        a = log.open();
        b = log.open();
    }

    private Request.Acquire await(TestSession session, int count) {
        owner++;
        return session.acquire(true, new LockRequest(L, owner, 0, "", LockMode.latch(count)));
    }

    @Test
    void allWhoWaitGoOnWhenItOpensAndWhoeverComesLaterToo() {
        Request.Acquire first = await(a, 3);
        Request.Acquire second = await(b, 3);
        log.applyEntry(first, second);
        Request.CountDown twice = a.countDown("l", 3, 2);
        assertThat(log.apply(twice)).isEqualTo(new Outcome.Counted(1));
        assertThat(log.apply(twice)).as("a retry").isEqualTo(new Outcome.Counted(1));
        log.restart();
        assertThat(log.waits(first)).isTrue();
        assertThat(log.apply(b.countDown("l", 3, 2))).isEqualTo(new Outcome.Counted(0));
        assertThat(log.holds(first)).isTrue();
        assertThat(log.holds(second)).isTrue();
        log.applyEntry(a.close(), b.close());
        log.restart();
        assertThat(log.snapshot().locks()).isEmpty();
        Request.Acquire late = await(log.open(), 3);
        assertThat(log.apply(late)).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void anotherCountAndAnotherKindAreRefused() {
        Outcome wrongKind = new Outcome.Refused(ErrorCode.WRONG_KIND);
        assertThat(log.apply(a.countDown("l", 3, 0))).isEqualTo(new Outcome.Counted(3));
        assertThat(log.apply(a.countDown("l", 2, 1))).isEqualTo(wrongKind);
        assertThat(log.apply(await(a, 2))).isEqualTo(wrongKind);
        assertThat(log.apply(a.acquire("l"))).isEqualTo(wrongKind);
        log.apply(a.acquire("m"));
        assertThat(log.apply(a.countDown("m", 3, 1))).isEqualTo(wrongKind);
        assertThat(log.snapshot().latches()).hasSize(1);
    }

    @Test
    void openLatchesAreForgottenWhenThereAreTooMany() {
        TestLog small = TestLog.inFormat(Snapshot.KINDS_FORMAT, new Capacity(8, 8, 8, 100, 100));
        TestSession session = small.open();
        for (int at = 0; at < 8; at++) {
            assertThat(small.apply(session.countDown("l" + at, 1, 0)))
                    .isEqualTo(new Outcome.Counted(1));
        }
        assertThat(small.refusal(session.countDown("l", 1, 0))).isEqualTo(ErrorCode.LIMIT_REACHED);
        small.apply(session.countDown("l5", 1, 1));
        assertThat(small.apply(session.countDown("l", 1, 0))).isEqualTo(new Outcome.Counted(1));
        assertThat(small.snapshot().latches())
                .extracting(latch -> latch.name().value())
                .doesNotContain("l5");
    }
}
