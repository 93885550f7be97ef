package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.RunFixture.MILLI;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.ledger.Transactions;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Forced releases and quotas, which client o asks for. */
class OperatorChecksTest {

    private static final long GRACE_MILLIS = 100;

    private final RunFixture run = new RunFixture();

    @BeforeEach
    void raiseFormat() {
        run.log().append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
    }

    /** Adds a forced release from 20 to 21 ms, whose request in the log may name another token. */
    private void force(long token, long loggedToken, Result result) {
        long call = run.invoked("o", Action.FORCE_RELEASE, "k", token, 20);
        run.log()
                .append(
                        new Command.ForceRelease(
                                new LockName("k"), loggedToken, GRACE_MILLIS, Long.toString(call)));
        run.returned(call, result, 0, 21);
    }

    /** The holder believes until 900 ms, and the next one gets the lock at that time. */
    private void passOnByForce(long holder, long token, long at) {
        force(token, token, Result.OK);
        run.believes(holder, 900).log().stamp(GRACE_MILLIS + 500);
        run.lock("b", "k", at, at + 1);
        run.believes(run.lastCall(), at + 10);
    }

    private void passOnFromJava(long at) {
        long token = run.lock("a", "k", 10, 11);
        passOnByForce(run.lastCall(), token, at);
    }

    private void passOnFromRedis(long at) {
        run.log().append(new Command.SetKeyLimits(new KeyLimits(10_000, false)));
        long call = run.invoked("r", Action.SET_KEY, "k", 0, 10);
        run.log().transact(run.session("redis"), Transactions.setIfFree("k", call, 5_000));
        run.returned(call, Result.OK, 0, 11);
        passOnByForce(call, run.log().position(), at);
    }

    @Test
    void aConnectedHolderThatGoesOnAfterAForcedReleaseIsFound() {
        passOnFromJava(700);
        assertThat(run.broken()).containsExactly(11);
    }

    @Test
    void aCallMayAcquireAgainIfItsGrantWasReleasedByForceBeforeItArrived() {
        SessionId session = run.session("a");
        long call = run.invoked("a", Action.LOCK, "k", 0, 10);
        long first = ((Outcome.Granted) run.log().acquire(session, "k", call, true)).token();
        force(first, first, Result.OK);
        run.log().stamp(GRACE_MILLIS + 500);
        long second = ((Outcome.Granted) run.log().acquire(session, "k", call, true)).token();
        run.returned(call, Result.OK, second, 700);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aCallThatAcquiresAgainWithoutAForcedReleaseIsFound() {
        SessionId session = run.session("a");
        long call = run.invoked("a", Action.LOCK, "k", 0, 10);
        run.log().acquire(session, "k", call, true);
        run.log().cancel(session, run.log().lastNumber());
        long second = ((Outcome.Granted) run.log().acquire(session, "k", call, true)).token();
        run.returned(call, Result.OK, second, 700);
        assertThat(run.broken()).contains(6);
    }

    @Test
    void aHolderThatIsCutOffMayGoOnAfterTheGracePeriod() {
        run.fault(0, "CLIENT_CUT", "a", 15, 1_000, "dropped");
        passOnFromJava(700);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void theHolderOfAKeyMayGoOnAfterTheGracePeriod() {
        passOnFromRedis(130);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aLockThatPassesOnWithinTheGracePeriodIsFound() {
        passOnFromRedis(90);
        assertThat(run.broken()).containsExactly(11);
    }

    @Test
    void aForcedReleaseForAnotherTokenIsRefused() {
        long other = run.lock("a", "k", 10, 11) + 1;
        force(other, other, Result.FAIL);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void anAcknowledgedForcedReleaseWithoutAnEffectIsFound() {
        long other = run.lock("a", "k", 10, 11) + 1;
        force(other, other, Result.OK);
        assertThat(run.broken()).containsExactly(28);
    }

    @Test
    void aRefusedForcedReleaseWithAnEffectIsFound() {
        long token = run.lock("a", "k", 10, 11);
        force(token, token, Result.FAIL);
        assertThat(run.broken()).containsExactly(28);
    }

    @Test
    void aForcedReleaseThatHitsAnotherHoldIsFound() {
        force(run.lock("a", "k", 10, 11) + 1, 0, Result.OK);
        assertThat(run.broken()).containsExactly(28);
    }

    private void acknowledgeQuota(int most) {
        run.returned(run.invoked("o", Action.SET_QUOTA, "k", most, 1), Result.OK, 0, 2);
    }

    private void refuseSecondLockUnder(int most) {
        run.log()
                .append(
                        new Command.SetQuota(
                                new Quota(Quota.Scope.PREFIX, "k", Quota.Resource.LOCKS, most)));
        acknowledgeQuota(most);
        run.lock("a", "k1", 10, 11);
        long call = run.invoked("a", Action.TRY_LOCK, "k2", 0, 20);
        run.logAcquire("a", "k2", false);
        run.event(new Event.Returned(21 * MILLI, call, Result.FAIL, 0, "LIMIT_REACHED"));
    }

    @Test
    void aRefusalBeyondAQuotaPasses() {
        refuseSecondLockUnder(1);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aRefusalWithinAQuotaIsFound() {
        refuseSecondLockUnder(2);
        assertThat(run.broken()).contains(29);
    }

    @Test
    void anAcknowledgedQuotaThatIsNotInTheLogIsFound() {
        acknowledgeQuota(1);
        assertThat(run.broken()).containsExactly(29);
    }

    @Test
    void aRunWithAnOperatorNeedsBothKindsOfForcedReleasesAndARefusal() {
        run.event(new Event.ClientStarted(0, "o", "o", "OPERATOR", 1));
        String withGrace = "no hold was released by force with a grace period";
        String withoutGrace = "no hold was released by force without a grace period";
        String refusal = "no request was refused for a quota";
        assertThat(reasons()).contains(withGrace, withoutGrace, refusal);
        passOnFromJava(1_000);
        refuseSecondLockUnder(2);
        assertThat(reasons()).contains(withoutGrace).doesNotContain(withGrace, refusal);
    }

    private List<String> reasons() {
        return Validity.of(run.evidence()).reasons();
    }
}
