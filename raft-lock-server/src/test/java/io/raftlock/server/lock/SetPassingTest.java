package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Request;

import org.junit.jupiter.api.Test;

/** The rules of format 7. */
class SetPassingTest extends SetPassingCases {
    SetPassingTest() {
        super(Snapshot.NESTING_FORMAT);
    }

    /** Leaves a set of a, b and c waiting only for a hold of c that has itself passed it. */
    private Request.Acquire holdThatPassed() {
        Request.Acquire a = lock(holder, 1, "a");
        grant(sets, "a", "b", "c");
        Request.Acquire c = lock(holder, 1, "c");
        log.apply(holder.cancel(a));
        return c;
    }

    @Test
    void theOwnerThatTheSetWaitsForAlwaysPasses() {
        holdThatPassed();
        for (int round = 0; round < 5; round++) {
            Request.Acquire b = lock(holder, 1, "b");
            assertThat(log.holds(b)).isTrue();
            log.apply(holder.cancel(b));
        }
    }

    @Test
    void soDoesAGrantThatIsNestedInItsHold() {
        Request.Acquire c = holdThatPassed();
        for (int round = 0; round < 5; round++) {
            Request.Acquire b = holder.acquireUntimed(10 + round, LockMode.MUTEX, "b");
            log.apply(ExtraTerms.NONE.with(ExtraTerm.NESTED_IN, c.number()).addTo(b));
            assertThat(log.holds(b)).isTrue();
            log.apply(holder.cancel(b));
        }
    }

    @Test
    void anotherCallerOfThatSessionPassesAfterAPause() {
        holdThatPassed();
        Request.Acquire b = grant(holder, "b");
        stampAfter(49);
        assertThat(log.waits(b)).isTrue();
        log.restart();
        stampAfter(1);
        assertThat(log.holds(b)).isTrue();
    }

    @Test
    void twoThreadsThatLockAgainstNameOrderLetTheSetIn() {
        Request.Acquire outer = lock(holder, 1, "account/9");
        Request.Acquire set = grant(sets, "account/9", "account/10");
        Request.Acquire otherThread = lock(holder, 2, "account/9");
        Request.Acquire inner = lock(holder, 1, "account/10");
        assertThat(log.holds(inner)).isTrue();
        log.apply(holder.cancel(outer));
        assertThat(log.waits(otherThread)).isTrue();
        log.apply(holder.cancel(inner));
        assertThat(log.holds(set)).isTrue();
    }
}
