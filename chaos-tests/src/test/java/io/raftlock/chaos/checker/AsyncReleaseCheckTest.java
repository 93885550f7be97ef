package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.server.lock.Outcome;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Client a has released the lock at 20 ms without waiting, and the log does not have that yet. */
class AsyncReleaseCheckTest {
    private final RunFixture run = new RunFixture();
    private long token;

    @BeforeEach
    void releaseWithoutWaiting() {
        token = run.lock("a", "x", 10, 11);
        run.returned(run.invoked("a", Action.ASYNC_RELEASE, "x", token, 20), Result.OK, 0, 21);
    }

    @Test
    void anotherClientMayStillFindTheLockTaken() {
        run.busy("b", "x", 30, 31).logRelease("a", "x", token);
        run.lock("b", "x", 40, 41);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void theReleaseMayBeLostWithItsSession() {
        run.log().stamp(1_500);
        run.log().expire(run.session("a"));
        run.lock("b", "x", 2_000, 2_001);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aTryOfTheSameClientThatFailsIsFound() {
        run.busy("a", "x", 30, 31).logRelease("a", "x", token);
        assertThat(run.broken()).containsExactly(25);
    }

    @Test
    void aTryThatOvertakesTheReleaseMayBeRepeated() {
        long call = run.invoked("a", Action.TRY_LOCK, "x", 0, 30);
        run.logAcquire("a", "x", false);
        run.logRelease("a", "x", token);
        long next = ((Outcome.Granted) run.logAcquire("a", "x", false)).token();
        run.returned(call, Result.OK, next, 35);
        assertThat(run.broken()).isEmpty();
    }
}
