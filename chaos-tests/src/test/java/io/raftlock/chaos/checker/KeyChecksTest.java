package io.raftlock.chaos.checker;

import static io.raftlock.chaos.checker.RunFixture.MILLI;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.chaos.ledger.Transactions;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Client r uses the Redis port, and client j is a Java client. */
class KeyChecksTest {

    private static final long TTL_MILLIS = 100;

    private final RunFixture run = new RunFixture();

    @BeforeEach
    void allowKeys() {
        run.log().append(new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
        run.log().append(new Command.SetKeyLimits(new KeyLimits(10_000, false)));
    }

    private long invoke(Action action, long value, long at) {
        return run.invoked("r", action, "k", value, at);
    }

    private void fail(long call, String detail, long at) {
        run.event(new Returned(at * MILLI, call, Result.FAIL, 0, detail));
    }

    private void log(KeyTransaction transaction) {
        run.log().transact(run.session("redis"), transaction);
    }

    private void logIfEqual(long value, KeyTransaction.Action action) {
        log(Transactions.ifEqual("k", value, action, TTL_MILLIS));
    }

    /** Begins a SET and adds it to the log. Returns its value. */
    private long send(long at) {
        long call = invoke(Action.SET_KEY, 0, at);
        log(Transactions.setIfFree("k", call, TTL_MILLIS));
        return call;
    }

    private long set(long at) {
        long call = send(at);
        run.returned(call, Result.OK, 0, at + 1);
        return call;
    }

    private void delete(long value, long at) {
        logIfEqual(value, KeyTransaction.Action.DELETE);
        run.returned(invoke(Action.DELETE_KEY, value, at), Result.OK, 0, at + 1);
    }

    private void get(long found, long from, long to) {
        run.returned(invoke(Action.GET_KEY, 0, from), Result.OK, found, to);
    }

    private List<String> invalidities() {
        run.event(new Event.ClientStarted(0, "r", "r", "REDIS_KEYS", 1));
        return Validity.of(run.evidence()).reasons();
    }

    @Test
    void clientsOfBothKindsThatTakeTurnsPass() {
        long value = set(10);
        long token = run.log().position();
        run.returned(invoke(Action.GET_TOKEN, value, 12), Result.OK, token, 13);
        run.busy("j", "k", 14, 15).believes(value, 19);
        get(value, 16, 17);
        delete(value, 20);
        get(0, 22, 23);
        run.lock("j", "k", 30, 31);
        fail(invoke(Action.SET_KEY, 0, 32), Returned.DECLINED, 33);
        get(Returned.OTHER_HOLDER, 34, 35);
        assertThat(run.broken()).isEmpty();
        assertThat(invalidities()).noneMatch(reason -> reason.contains("Redis"));
    }

    @Test
    void aKeyOutlivesTheSessionOfItsNodeAndThenExpires() {
        long value = set(10);
        run.log().expire(run.session("redis"));
        run.busy("j", "k", 2_000, 2_001).log().stamp(TTL_MILLIS);
        run.lock("j", "k", 2_010, 2_011);
        fail(invoke(Action.DELETE_KEY, value, 2_020), Returned.DECLINED, 2_021);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aCommandWithoutAReplyMayOrMayNotTakeEffect() {
        run.returned(invoke(Action.SET_KEY, 0, 5), Result.INFO, 0, 6);
        run.returned(send(10), Result.INFO, 0, 11);
        run.busy("j", "k", 20, 21);
        assertThat(run.broken()).isEmpty();
    }

    private long acquireAfterAWait() {
        long held = run.lock("j", "k", 1, 2);
        long call = invoke(Action.ACQUIRE_KEY, 0, 10);
        assertThat(run.log().acquire(run.session("redis"), "k", 0, true))
                .isInstanceOf(Outcome.Queued.class);
        run.release("j", "k", held, 20, 21);
        long token = run.log().position();
        log(Transactions.adopt("k", call, TTL_MILLIS));
        return token;
    }

    @Test
    void aWaitBecomesAKeyWithTheTokenOfItsGrant() {
        long token = acquireAfterAWait();
        run.returned(2, Result.OK, token, 22);
        delete(2, 30);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void anotherTokenForAWaitIsFound() {
        long token = acquireAfterAWait();
        run.returned(2, Result.OK, token + 1, 22);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void anOkThatIsNotInTheLogIsFound() {
        run.returned(invoke(Action.SET_KEY, 0, 10), Result.OK, 0, 11);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void aNilForAKeyThatWasSetIsFound() {
        fail(send(10), Returned.DECLINED, 11);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void anErrorForACommandThatTookEffectIsFound() {
        fail(send(10), "TRYAGAIN no leader", 11);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void anExtensionThatTakesEffectTwiceIsFound() {
        long value = set(10);
        logIfEqual(value, KeyTransaction.Action.PROLONG);
        run.returned(invoke(Action.EXTEND_KEY, value, 20), Result.OK, 0, 21);
        assertThat(run.broken()).isEmpty();
        logIfEqual(value, KeyTransaction.Action.PROLONG);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void aDeletionThatNobodyAskedForIsFound() {
        logIfEqual(set(10), KeyTransaction.Action.DELETE);
        assertThat(run.broken()).containsExactly(26);
    }

    @Test
    void aNilForAFreeNameIsFound() {
        delete(set(10), 20);
        fail(invoke(Action.SET_KEY, 0, 30), Returned.DECLINED, 31);
        set(40);
        assertThat(run.broken()).containsExactly(2, 27);
    }

    @Test
    void aNilWithoutALogEntryPassesWhileTheKeyMayBeHeld() {
        long value = set(10);
        fail(invoke(Action.SET_KEY, 0, 12), Returned.DECLINED, 13);
        long overlapping = invoke(Action.SET_KEY, 0, 19);
        delete(value, 20);
        fail(overlapping, Returned.DECLINED, 25);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aZeroForTheHoldersOwnKeyIsFound() {
        fail(invoke(Action.DELETE_KEY, set(10), 20), Returned.DECLINED, 21);
        assertThat(run.broken()).containsExactly(27);
    }

    @Test
    void aReadThatOverlapsADeletionMayHaveEitherValue() {
        long value = set(10);
        delete(value, 20);
        get(value, 19, 25);
        get(0, 19, 25);
        assertThat(run.broken()).isEmpty();
    }

    @Test
    void aStaleReadIsFound() {
        long value = set(10);
        delete(value, 20);
        get(value, 22, 23);
        assertThat(run.broken()).containsExactly(27);
    }

    @Test
    void aReadOfALaterValueIsFound() {
        get(set(10), 5, 6);
        assertThat(run.broken()).containsExactly(27);
    }

    @Test
    void aWrongTokenIsFound() {
        long value = set(10);
        run.returned(invoke(Action.GET_TOKEN, value, 12), Result.OK, run.log().position() + 1, 13);
        assertThat(run.broken()).containsExactly(27);
    }

    @Test
    void aJavaClientThatBelievesBesideTheHolderOfAKeyIsFound() {
        run.believes(set(10), 60).log().stamp(TTL_MILLIS);
        run.lock("j", "k", 40, 41);
        run.believes(run.lastCall(), 50);
        assertThat(run.broken()).containsExactly(11);
    }

    @Test
    void twoHoldersOfAKeyThatBelieveTogetherAreFound() {
        run.believes(set(10), 60).log().stamp(TTL_MILLIS);
        run.believes(set(40), 50);
        assertThat(run.broken()).containsExactly(11);
    }

    @Test
    void aKeyThatEndsWithinItsHoldersLeaseIsFound() {
        long value = set(10);
        run.believes(value, 100).log().stamp(TTL_MILLIS);
        run.log().append(new Command.ExpireHold(new LockName("k"), run.log().position()));
        run.lock("j", "other", 40, 41);
        assertThat(run.broken()).containsExactly(10);
    }

    @Test
    void aRunWithoutKeysIsInvalid() {
        assertThat(invalidities()).contains("no Redis key was set");
    }

    @Test
    void aRunInWhichOnlyOneKindOfClientWasBlockedIsInvalid() {
        set(10);
        fail(send(12), Returned.DECLINED, 13);
        run.busy("j", "k", 14, 15);
        assertThat(invalidities()).anyMatch(reason -> reason.contains("did not block each other"));
    }
}
