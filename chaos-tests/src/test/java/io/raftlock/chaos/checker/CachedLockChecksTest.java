package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Outcome;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Client a has the lock from 10 ms on, and leaves it in its cache. */
class CachedLockChecksTest {
    private static final LockName LOCK = new LockName("x");
    private static final long OWNER = 1_000;

    private final RunFixture run = new RunFixture();
    private long token;

    @BeforeEach
    void cacheTheLock() {
        LockRequest lock = new LockRequest(LOCK, OWNER, 0, "").withCaching(true, List.of());
        token =
                ((Outcome.Granted)
                                run.log()
                                        .append(
                                                new Request.Acquire(
                                                        run.session("a"), OWNER, 0, true, lock)))
                        .token();
        take("a", token, 10);
    }

    @Test
    void takesWithSpareAndRenewedTokensAreAccepted() {
        take("a", token + 1, 20);
        run.log()
                .append(
                        new Request.RenewTokens(
                                run.session("a"), OWNER + 1, 0, LOCK, OWNER, token));
        take("a", run.log().position() + 1, 30);
        run.log().release(run.session("a"), "x", OWNER, token);
        run.lock("b", "x", 40, 41);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aTokenBeyondTheRangeIsFound() {
        take("a", token + LogPosition.MAX_BATCH, 20);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void aTokenOfAnotherClientIsFound() {
        take("b", token + 1, 20);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void aRepeatedTokenIsFound() {
        take("a", token, 20);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void aFallingTokenIsFound() {
        take("a", token + 2, 20);
        take("a", token + 1, 30);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void takesThatOverlapAreFound() {
        take("a", token + 1, 12);
        assertThat(run.broken()).containsExactly(11);
    }

    @Test
    void aTakeAfterTheSessionHasExpiredIsFound() {
        run.log().expire(run.session("a"));
        run.lock("b", "other", 2_000, 2_001);
        take("a", token + 1, 2_010);
        assertThat(run.broken()).containsExactly(22);
    }

    @Test
    void aRecallHasArrivedBeforeALaterAnswer() {
        run.busy("b", "x", 20, 21);
        take("a", token + 1, 30);
        run.lock("a", "probe", 40, 41);
        assertThat(run.broken()).isEmpty();

        take("a", token + 2, 50);
        assertThat(run.broken()).containsExactly(23);
    }

    @Test
    void aRecallThatAFaultMayHaveLostArrivesWithAKeepAlive() {
        run.fault(0, "RESET", "a", 15, 500, "reset");
        run.busy("b", "x", 20, 21);
        run.lock("a", "probe", 40, 41);
        take("a", token + 1, 2_400);
        assertThat(run.broken()).isEmpty();

        take("a", token + 2, 2_600);
        assertThat(run.broken()).containsExactly(23);
    }

    @Test
    void aRunWhoseCacheIsNeverUsedProvesNothing() {
        String reason = "no lock was taken from a cache";
        assertThat(Validity.of(run.evidence()).reasons()).contains(reason);

        take("a", token + 1, 20);
        assertThat(Validity.of(run.evidence()).reasons()).doesNotContain(reason);
    }

    private void take(String client, long with, long at) {
        long call = run.invoked(client, Action.CACHED_LOCK, "x", 0, at);
        run.returned(call, Result.OK, with, at + 1).believes(call, at + 5);
    }
}
