package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserCheckTest {

    private final RunFixture run = new RunFixture();

    private void secure() {
        run.event(new Event.Noted(0, Event.Noted.SECURED, "users", ""));
    }

    @Test
    void aSessionWithoutAUserIsFoundOnlyInARunWithUsers() {
        run.lock("a", "k", 10, 11);
        assertThat(run.broken()).isEmpty();
        secure();
        assertThat(run.broken()).containsExactly(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DENIED", "WRONGPASS the secret is wrong"})
    void aDeniedCallIsFound(String detail) {
        secure();
        long call = run.invoked("a", Action.TRY_LOCK, "k", 0, 10);
        run.event(new Event.Returned(11 * RunFixture.MILLI, call, Result.FAIL, 0, detail));
        assertThat(run.broken()).containsExactly(30);
    }
}
