package io.raftlock.server.lock;

import static io.raftlock.protocol.KeyTransaction.NO_EXPIRY;
import static io.raftlock.protocol.KeyTransaction.NO_VALUE;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Restored;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys of the Redis port, among the other locks. */
class KeyTest {
    private static final long LIMIT = 60_000;
    private static final Bytes MINE = new Bytes(new byte[] {1});
    private static final Bytes OTHER = new Bytes(new byte[] {2});

    private TestLog log = TestLog.inFormat(Snapshot.LIFETIMES_FORMAT);
    private TestSession port = log.open("redis");

    @BeforeEach
    void allowKeys() {
        log.apply(new Command.SetKeyLimits(new KeyLimits(LIMIT, true)));
    }

    private Request.Transact change(Action action, Bytes value, long millis, String... names) {
        List<Step> steps =
                IntStream.range(0, names.length)
                        .mapToObj(
                                at -> new Step(Guard.ALWAYS, new Change(at, action, value, millis)))
                        .toList();
        List<LockName> keys = Stream.of(names).map(LockName::new).toList();
        return port.transact(new KeyTransaction(keys, List.of(), steps, true));
    }

    private Request.Transact take(long millis, String... names) {
        return change(Action.TAKE, MINE, millis, names);
    }

    private Request.Transact delete(String name) {
        return change(Action.DELETE, NO_VALUE, 0, name);
    }

    private KeyResult.Key run(Request.Transact request) {
        return ((Outcome.Transacted) log.apply(request)).result().keys().get(0);
    }

    @Test
    void aKeyThatIsExtendedKeepsItsAge() {
        log.advanceMillis(1_000);
        run(take(5_000, "a"));
        log.advanceMillis(4_000);
        run(change(Action.PROLONG, NO_VALUE, 5_000, "a"));

        AgeScan scan = new AgeScan(List.of(), 7_000, wait -> 0);
        scan.advance(reader -> reader.accept(log.machine().inventory()));
        assertThat(scan.holdMillis()).isEqualTo(6_000);
    }

    @Test
    void format7RemembersTheLongestExpiryAndKeepsTheGracePeriodShort() {
        run(take(LIMIT, "a"));
        assertThat(log.machine().keyLimits().longestMillis()).as("in format 6").isZero();

        log.apply(new Command.RaiseFormat(Snapshot.NESTING_FORMAT));
        KeyLimits day = new KeyLimits(86_400_000, false, LIMIT, 0);
        log.apply(new Command.SetKeyLimits(day));
        run(take(3_600_000, "b"));
        run(change(Action.PROLONG, NO_VALUE, 1_000, "b"));
        run(delete("b"));
        log.apply(new Command.SetKeyLimits(day));
        log.restart();

        assertThat(log.machine().keyLimits()).isEqualTo(day.withLongest(3_601_000));
        assertThat(FirstState.graceMillis(log.snapshot())).isEqualTo(LIMIT);
    }

    @Test
    void aTryNeedsTheLogUnlessItsKeyIsHeldByTheRunningClockAndNotCached() {
        run(take(1_000, "a"));
        log.apply(log.open().cache("cached"));
        long deadline = log.hold("a").deadlineMillis();
        KeyReads reads = log.machine().keyReads();

        assertThat(reads.resultIfIdle(tryFor("a"), deadline - 1).trueTests()).isOne();
        assertThat(reads.resultIfIdle(tryFor("a"), deadline)).isNull();
        assertThat(reads.resultIfIdle(tryFor("free"), 0)).isNull();
        assertThat(reads.resultIfIdle(tryFor("cached"), 0)).isNull();
    }

    private Request.Transact tryFor(String name) {
        return port.transact(
                new KeyTransaction(
                        List.of(new LockName(name)),
                        List.of(
                                new KeyTransaction.Test(
                                        0, KeyTransaction.Check.EXISTS, NO_VALUE, 0)),
                        List.of(
                                new Step(
                                        new Guard(0, 1), new Change(0, Action.TAKE, OTHER, 1_000))),
                        false));
    }

    @Test
    void aKeyOutlivesTheSessionThatMadeItAndPassesToTheFirstWaiter() {
        long token = run(take(1_000, "a")).token();
        log.apply(port.close());
        Request.Acquire waiter = log.open().acquire("a");
        log.apply(waiter);
        log.restart();
        assertThat(log.waits(waiter)).isTrue();

        log.advanceMillis(1_000);
        port = log.open("redis");
        assertThat(log.refusal(take(1_000, "a"))).isEqualTo(ErrorCode.NOT_AVAILABLE);
        assertThat(log.holds(waiter)).isTrue();
        assertThat(log.hold("a").token()).isGreaterThan(token);
    }

    @Test
    void aRepeatedDeleteDoesNotEndTheNextKey() {
        run(take(1_000, "a"));
        Request.Transact delete = delete("a");
        Outcome first = log.apply(delete);
        long next = run(take(1_000, "a")).token();
        log.restart();

        assertThat(log.apply(delete)).isEqualTo(first);
        assertThat(log.hold("a").token()).isEqualTo(next);
    }

    @Test
    void otherHoldsAreNeverChanged() {
        Request.Acquire held = log.open().acquire("a");
        log.apply(held);
        for (Action action : EnumSet.complementOf(EnumSet.of(Action.KEEP_RECEIPT))) {
            assertThat(log.apply(change(action, MINE, 1_000, "a")))
                    .isInstanceOf(Outcome.Refused.class);
        }
        assertThat(log.holds(held)).isTrue();
    }

    @Test
    void onlyAnotherValueGetsANewToken() {
        long token = run(take(1_000, "a")).token();
        assertThat(run(change(Action.REPLACE, MINE, 2_000, "a")).token()).isEqualTo(token);
        assertThat(run(change(Action.REPLACE, OTHER, 2_000, "a")).token()).isGreaterThan(token);
    }

    @Test
    void theLimitBoundsExtensionsAndShortensNothing() {
        assertThat(log.refusal(take(LIMIT + 1, "a"))).isEqualTo(ErrorCode.INVALID_TTL);
        run(take(LIMIT, "a"));
        log.advanceMillis(10);
        assertThat(log.refusal(change(Action.PROLONG, NO_VALUE, 11, "a")))
                .isEqualTo(ErrorCode.INVALID_TTL);
        run(change(Action.PROLONG, NO_VALUE, 10, "a"));

        log.apply(new Command.SetKeyLimits(new KeyLimits(1_000, false)));
        log.restart();
        assertThat(log.refusal(take(NO_EXPIRY, "b"))).isEqualTo(ErrorCode.INVALID_TTL);
        assertThat(run(delete("a")).ttlMillis()).isEqualTo(LIMIT);
    }

    @Test
    void aQuotaRefusesAllKeysOfATransaction() {
        log.apply(
                new Command.SetQuota(
                        new Quota(Quota.Scope.CLIENT, "redis", Quota.Resource.LOCKS, 2)));
        run(take(1_000, "a"));
        assertThat(log.refusal(take(1_000, "b", "c"))).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(log.machine().holdCount()).isOne();

        run(delete("a"));
        assertThat(run(take(1_000, "b", "c")).token()).isPositive();
    }

    @Test
    void aKeyThatAnOperatorFreesCannotBeExtendedAndEnds() {
        long token = run(take(NO_EXPIRY, "a")).token();
        log.apply(new Command.ForceRelease(new LockName("a"), token, 500, "stuck"));
        assertThat(log.refusal(change(Action.EXPIRE, NO_VALUE, 5_000, "a")))
                .isEqualTo(ErrorCode.NOT_HOLDER);

        log.advanceMillis(500);
        assertThat(run(take(1_000, "a")).token()).isGreaterThan(token);
    }

    @Test
    void anAdoptedHoldKeepsItsTokenAndIgnoresALateCancel() {
        Request.Acquire acquire = port.acquire("a");
        log.apply(acquire);
        long token = log.token(acquire);
        assertThat(run(change(Action.ADOPT, MINE, 1_000, "a")).token()).isEqualTo(token);
        log.apply(port.cancel(acquire));
        assertThat(run(delete("a")).value()).isEqualTo(MINE);
    }

    @Test
    void aRestoreWaitsForTheLongestExpiryAndKeepsValuesWithoutTokens() {
        run(take(NO_EXPIRY, "a"));
        Snapshot first = Restored.state(log.snapshot(), 1L << 40, 0);
        assertThat(first.graceEndMillis()).isEqualTo(LIMIT);

        log = new TestLog(new LockStateMachine(first));
        log.advanceMillis(LIMIT);
        port = log.open("redis");
        assertThat(run(change(Action.EXPIRE, NO_VALUE, 1_000, "a")))
                .isEqualTo(new KeyResult.Key(MINE, 0, 0));
    }

    @Test
    void aUserThatHasOneKeyOfASetTakesAnotherThroughAnyNode() {
        run(take(1_000, "a"));
        Request.Acquire set = log.open().acquireUntimed(1, LockMode.MUTEX, "a", "b");
        log.apply(set);
        port = log.open("redis");
        assertThat(log.apply(take(1_000, "b")))
                .as("in format 6")
                .isEqualTo(new Outcome.Refused(ErrorCode.NOT_AVAILABLE));
        log.apply(new Command.RaiseFormat(Snapshot.NESTING_FORMAT));
        log.restart();
        assertThat(run(take(1_000, "b")).token()).isPositive();
        run(delete("a"));
        run(delete("b"));
        assertThat(log.holds(set)).isTrue();
    }

    @Test
    void aCountSurvivesARestartAndARestoreAndKeepsItsToken() {
        log.apply(new Command.RaiseFormat(Snapshot.DISCARDS_FORMAT));
        long token = run(change(Action.TAKE_COUNTED, MINE, 1_000, "a")).token();
        run(change(Action.INCREMENT, MINE, 2_000, "a"));
        run(change(Action.KEEP_RECEIPT, new Bytes(new byte[Long.BYTES]), 2 * LIMIT, "a"));
        log.restart();

        assertThat(log.snapshot().receipts()).hasSize(1);
        assertThat(
                        new Survivors(log.snapshot())
                                .reservations(1L << 40)
                                .get(0)
                                .holds()
                                .get(0)
                                .count())
                .isEqualTo(2);
        assertThat(run(change(Action.DECREMENT, MINE, 2_000, "a")).token()).isEqualTo(token);
        assertThat(log.apply(change(Action.DECREMENT, MINE, 2_000, "a")))
                .isEqualTo(new Outcome.Refused(ErrorCode.NOT_HOLDER));
    }
}
