package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.ledger.LogFixture;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Callers a, b and c queue for one lock, and may be told of their grants before the log has them.
 */
class EarlyGrantChecksTest {
    private static final long ACQUIRE = 1_000;

    private record Caller(String client, long call, long token) {}

    private final RunFixture run = new RunFixture();
    private Caller a;
    private Caller b;
    private Caller c;

    @BeforeEach
    void queue() {
        run.log().append(new Command.RaiseFormat(Snapshot.SAFE_DEFAULTS_FORMAT));
        a = acquire("a", 0);
        granted(a, 1);
        b = acquire("b", 2);
        c = acquire("c", 3);
    }

    private Caller acquire(String client, long at) {
        SessionId session = run.session(client);
        long call = run.invoked(client, Action.LOCK, "x", 0, at);
        run.log()
                .append(
                        ExtraTerms.MARKED.addTo(
                                LogFixture.acquireCommand(session, ACQUIRE, "x", call, true)));
        return new Caller(client, call, run.log().position());
    }

    private void granted(Caller caller, long at) {
        run.returned(caller.call, Result.OK, caller.token, at);
    }

    private long beginRelease(Caller caller, long at) {
        return run.invoked(caller.client, Action.RELEASE, "x", caller.token, at);
    }

    private void commitRelease(Caller caller, long call, long at) {
        assertThat(run.log().release(run.session(caller.client), "x", ACQUIRE, caller.token))
                .isEqualTo(new Outcome.Released());
        run.returned(call, Result.OK, 0, at);
    }

    @Test
    void grantsMayPrecedeTheirEntries() {
        long first = beginRelease(a, 10);
        granted(b, 11);
        long second = beginRelease(b, 12);
        granted(c, 13);
        run.lock("d", "other", 14, 15);
        commitRelease(a, first, 20);
        commitRelease(b, second, 21);
        run.assertAnswersPass();
    }

    @Test
    void aNewLeaderMayCommitTheReleasesInAnyOrder() {
        long first = beginRelease(a, 10);
        granted(b, 11);
        long second = beginRelease(b, 12);
        granted(c, 13);
        run.log().newTerm();
        commitRelease(b, second, 20);
        commitRelease(a, first, 21);
        run.assertAnswersPass();
    }

    @Test
    void onlyAGrantFromBeforeItsEntrysTermCountsAsInherited() {
        long first = beginRelease(a, 10);
        granted(b, 11);
        run.seen("n2", "FOLLOWER", 1, 0, "", 12);
        run.log().newTerm();
        run.seen("n2", "LEADER", 2, 0, "", 15);
        commitRelease(a, first, 20);
        long second = beginRelease(b, 21);
        granted(c, 22);
        commitRelease(b, second, 23);

        assertThat(InheritedGrants.count(run.evidence())).isEqualTo(1);
    }

    @Test
    void anEarlyHolderMayLoseItsSessionBeforeTheLogGrantsIt() {
        long first = beginRelease(a, 10);
        granted(b, 11);
        run.log().close(run.session("b"));
        commitRelease(a, first, 20);
        granted(c, 21);
        run.assertAnswersPass();
    }

    @Test
    void aLostReleaseKeepsTheLockTakenUntilItIsResent() {
        long first = beginRelease(a, 10);
        granted(b, 11);
        commitRelease(b, beginRelease(b, 12), 13);
        granted(c, 14);
        commitRelease(c, beginRelease(c, 15), 16);
        run.busy("d", "x", 20, 21);
        commitRelease(a, first, 30);
        run.assertAnswersPass();
    }

    @Test
    void aTicketMayBeRenewedBeforeItIsUsed() {
        commitRelease(a, beginRelease(a, 10), 11);
        run.log()
                .append(
                        new Request.RenewTokens(
                                run.session("b"),
                                ACQUIRE + 1,
                                0,
                                new LockName("x"),
                                ACQUIRE,
                                b.token));
        Caller renewed = new Caller("b", b.call, run.log().position());
        granted(renewed, 12);
        commitRelease(renewed, beginRelease(renewed, 13), 14);
        granted(new Caller("c", c.call, renewed.token + 1), 15);
        run.assertAnswersPass();
    }

    @Test
    void aGrantBeforeTheHolderHasLetGoIsFound() {
        granted(b, 5);
        commitRelease(a, beginRelease(a, 10), 20);
        assertThat(run.broken()).contains(2);
    }

    @Test
    void anOvertakenWaiterIsFound() {
        long first = beginRelease(a, 10);
        granted(c, 11);
        commitRelease(c, beginRelease(c, 12), 13);
        commitRelease(a, first, 20);
        granted(b, 21);
        commitRelease(b, beginRelease(b, 22), 23);
        assertThat(run.broken()).contains(2);
    }

    @Test
    void aTokenThatIsNotTheTicketIsFound() {
        long first = beginRelease(a, 10);
        granted(new Caller("b", b.call, a.token + 1), 11);
        commitRelease(a, first, 20);
        assertThat(run.broken()).contains(2, 5);
    }
}
