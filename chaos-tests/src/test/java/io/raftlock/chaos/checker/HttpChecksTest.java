package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;

import org.junit.jupiter.api.Test;

/** The cluster cancels acquires on behalf of HTTP callers, and must cancel the right ones. */
class HttpChecksTest {
    private final RunFixture run =
            new RunFixture().event(new Event.ClientStarted(0, "c1", "A", "HTTP_CALLERS", 1));

    @Test
    void aGrantThatWasReportedMustNotBeCancelled() {
        run.lock("A", "k", 1, 2);
        assertThat(run.broken()).isEmpty();

        run.log().cancel(run.session("A"), run.log().lastNumber());
        assertThat(run.broken()).containsExactly(5);
    }

    @Test
    void theGrantOfAFailedAcquireMayBeCancelled() {
        failDespiteGrant();
        run.log().cancel(run.session("A"), run.log().lastNumber());

        assertThat(run.broken()).isEmpty();
    }

    @Test
    void theGrantOfAFailedAcquireMustNotLastUntilTheSessionEnds() {
        failDespiteGrant();
        run.log().close(run.session("A"));

        assertThat(run.broken()).containsExactly(7);
    }

    private void failDespiteGrant() {
        long call = run.invoked("A", Action.TIMED_LOCK, "k", 0, 1);
        run.logAcquire("A", "k", true);
        run.returned(call, Result.FAIL, 0, 2);
    }
}
