package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** Who passes a waiting set, and who does not. */
class SetPassingTest {
    private final TestLog log = TestLog.inFormat(Snapshot.LIFETIMES_FORMAT);
    private final TestSession holder = log.open();
    private final TestSession sets = log.open();
    private final TestSession third = log.open();
    private long lastOwner = 100;

    /** Asks for locks as a thread does, and blocks. */
    private Request.Acquire lock(TestSession session, long owner, String... names) {
        Request.Acquire acquire = session.acquireUntimed(owner, LockMode.MUTEX, names);
        log.apply(acquire);
        return acquire;
    }

    /** Asks for locks as a grant does, which has an owner of its own. */
    private Request.Acquire grant(TestSession session, String... names) {
        return lock(session, ++lastOwner, names);
    }

    private void stampAfter(long millis) {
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

    @Test
    void holdsThatOverlapForEverDoNotStarveTheSet() {
        Request.Acquire held = grant(holder, "a");
        Request.Acquire set = grant(sets, "a", "b");
        int passes = 0;
        while (passes < 10 && !log.holds(set)) {
            Request.Acquire next = grant(holder, passes % 2 == 0 ? "b" : "a");
            passes += log.holds(next) ? 1 : 0;
            log.restart();
            log.apply(holder.cancel(held));
            held = next;
        }
        assertThat(passes).as("beside the older hold, back to a once, and on to b").isEqualTo(3);
    }

    @Test
    void aThreadThatIsBlockedAlwaysPassesAndAGrantAfterAPause() {
        Request.Acquire a = lock(holder, 1, "a");
        grant(sets, "a", "b", "c");
        lock(holder, 1, "c");
        log.apply(holder.cancel(a));
        for (int round = 0; round < 5; round++) {
            Request.Acquire b = lock(holder, 1, "b");
            assertThat(log.holds(b)).isTrue();
            log.apply(holder.cancel(b));
        }
        Request.Acquire b = grant(holder, "b");
        stampAfter(49);
        assertThat(log.waits(b)).isTrue();
        stampAfter(1);
        assertThat(log.holds(b)).isTrue();
    }
}
