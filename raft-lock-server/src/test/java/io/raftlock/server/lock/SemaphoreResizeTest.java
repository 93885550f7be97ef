package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The permits of a semaphore can change while it is in use. */
class SemaphoreResizeTest {
    private static final LockName S = new LockName("s");

    private final TestLog log = new TestLog();
    private TestSession a;
    private long owner;

    @BeforeEach
    void open() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        a = log.open();
    }

    private Request.Acquire acquire(int permits, int limit) {
        owner++;
        return a.acquire(
                true, new LockRequest(S, owner, 0, "", LockMode.semaphore(permits, limit)));
    }

    @Test
    void moreWaitersGetInWhenItGrows() {
        Request.Acquire first = acquire(2, 2);
        Request.Acquire second = acquire(2, 2);
        Request.Acquire third = acquire(1, 2);
        log.applyEntry(first, second, third);
        assertThat(log.apply(a.resize("s", 5))).isEqualTo(new Outcome.Done());
        assertThat(log.holds(second)).isTrue();
        assertThat(log.holds(third)).isTrue();
    }

    @Test
    void itTakesNoneBackWhenItShrinks() {
        Request.Acquire first = acquire(1, 3);
        Request.Acquire second = acquire(1, 3);
        log.applyEntry(first, second);
        log.apply(a.resize("s", 1));
        log.restart();
        assertThat(log.holds(first)).isTrue();
        assertThat(log.holds(second)).isTrue();
        Request.Acquire third = acquire(1, 3);
        log.apply(third);
        log.apply(a.release("s", first.lock().owner(), log.token(first)));
        assertThat(log.waits(third)).isTrue();
        log.apply(a.release("s", second.lock().owner(), log.token(second)));
        assertThat(log.holds(third)).isTrue();
    }

    @Test
    void theNewNumberStaysAndTakesThePlaceOfWhatClientsSay() {
        log.apply(a.resize("s", 1));
        Request.Acquire all = acquire(3, 3);
        log.apply(all);
        assertThat(log.waits(all)).as("more permits than there are").isTrue();
        log.restart();
        Request.Acquire behind = acquire(1, 8);
        log.apply(behind);
        assertThat(log.waits(behind)).isTrue();
        log.apply(a.cancel(all));
        assertThat(log.holds(behind)).isTrue();
    }

    @Test
    void onlySemaphoresHavePermits() {
        log.apply(a.acquire("s"));
        assertThat(log.apply(a.resize("s", 2)))
                .isEqualTo(new Outcome.Refused(ErrorCode.WRONG_KIND));
        assertThat(log.apply(a.resize("t", 0))).isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
    }
}
