package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** Who passes a waiting set in every format, and who does not. */
abstract class SetPassingCases {
    final TestLog log;
    final TestSession holder;
    final TestSession sets;
    private final TestSession third;
    private long lastOwner = 100;

    SetPassingCases(int format) {
        log = TestLog.inFormat(format);
        holder = log.open();
        sets = log.open();
        third = log.open();
    }

    /** Asks for locks as a thread does, and blocks. */
    Request.Acquire lock(TestSession session, long owner, String... names) {
        Request.Acquire acquire = session.acquireUntimed(owner, LockMode.MUTEX, names);
        log.apply(acquire);
        return acquire;
    }

    /** Asks for locks as a grant does, which has an owner of its own. */
    Request.Acquire grant(TestSession session, String... names) {
        return lock(session, ++lastOwner, names);
    }

    void stampAfter(long millis) {
        log.advanceMillis(millis);
        log.apply(new Command.Stamp());
    }

    @Test
    void onlyThoseThatTheSetWaitsForPassIt() {
        Request.Acquire a = grant(holder, "a");
        Request.Acquire set = grant(sets, "a", "b");
        grant(third, "unrelated");
        Request.Acquire stranger = grant(third, "b");
        Request.Acquire b = grant(holder, "b");
        assertThat(log.holds(b)).isTrue();
        log.applyEntry(holder.cancel(b), holder.cancel(a));
        assertThat(log.holds(set)).isTrue();
        assertThat(log.waits(stranger)).isTrue();
    }

    @Test
    void aWaiterPassesWhenItsLockBecomesFree() {
        lock(holder, 1, "a");
        Request.Acquire before = grant(third, "b");
        grant(sets, "a", "b");
        Request.Acquire b = lock(holder, 1, "b");
        log.apply(third.cancel(before));
        assertThat(log.holds(b)).isTrue();
    }

    @Test
    void aWaiterPassesWhenAnotherWaitClosesTheCycle() {
        lock(holder, 1, "a");
        lock(third, 1, "x");
        grant(sets, "a", "z");
        Request.Acquire z = lock(third, 1, "z");
        assertThat(log.waits(z)).isTrue();
        Request.Acquire x = lock(holder, 1, "x");
        assertThat(log.holds(z)).isTrue();
        assertThat(log.waits(x)).isTrue();
    }

    @Test
    void aRequestFromBeforeTheHoldDoesNotPass() {
        Request.Acquire blocking = grant(third, "a");
        Request.Acquire ahead = grant(third, "b");
        Request.Acquire early = holder.acquireUntimed(1, LockMode.MUTEX, "b");
        Request.Acquire a = grant(holder, "a");
        grant(sets, "a", "b");
        log.apply(early);
        log.applyEntry(third.cancel(blocking), third.cancel(ahead));
        stampAfter(1_000);
        assertThat(log.holds(a)).isTrue();
        assertThat(log.waits(early)).isTrue();
    }

    @Test
    void passingIsFreeWhileAnOlderHoldBlocksTheSet() {
        grant(holder, "a");
        grant(sets, "a", "b");
        for (int round = 0; round < 5; round++) {
            Request.Acquire b = grant(holder, "b");
            assertThat(log.holds(b)).isTrue();
            log.apply(holder.cancel(b));
        }
    }
}
