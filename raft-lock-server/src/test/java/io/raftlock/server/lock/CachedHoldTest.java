package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Locks that stay with their clients. */
class CachedHoldTest {
    private final TestLog log = TestLog.inFormat(Snapshot.RECALLS_FORMAT);
    private final TestSession a = log.open();
    private final TestSession b = log.open();

    @Test
    void spareTokensLieBetweenTheLastCommandAndTheNextEntry() {
        log.applyEntry(a.cache("x"), b.acquire("y"));
        Grant cached = log.hold("x");
        log.apply(b.acquire("z"));
        assertThat(cached.spare().first()).isEqualTo(log.hold("y").token() + 1);
        assertThat(cached.lastToken()).isEqualTo(log.hold("z").token() - 1);
        assertThat(log.hold("y").isCached()).isFalse();
    }

    @Test
    void onlyTheHoldThatStandsAtTheEndOfTheEntryHasSpareTokens() {
        Request.Acquire first = a.cache("x");
        log.applyEntry(
                Command.of(first),
                Command.of(a.cancel(first)),
                Command.of(b.acquire("x")),
                Command.of(a.cache("y")),
                a.close());
        assertThat(log.hold("x").spare()).isEqualTo(SpareTokens.NONE);
        assertThat(log.machine().cachedCount()).isZero();
    }

    @Test
    void aLockWithWaitersIsNotCachedUntilTheLastOfThemHasIt() {
        log.applyEntry(a.cache("x"), b.cache("x"));
        assertThat(log.hold("x").isCached()).isFalse();
        log.apply(a.release("x", log.hold("x").token()));
        log.restart();
        assertThat(log.machine().cachedCount()).isOne();
        log.apply(b.close());
        assertThat(log.machine().cachedCount()).isZero();
    }

    @Test
    void renewedTokensAreHigherAndTheHoldKeepsItsOwn() {
        log.apply(a.cache("x"));
        Grant before = log.hold("x");
        assertThat(log.apply(a.renew("x", before.token())))
                .isEqualTo(new Outcome.Granted(before.token(), 0));
        assertThat(log.hold("x").spare().first()).isGreaterThan(before.lastToken());
        assertThat(log.refusal(b.renew("x", before.token()))).isEqualTo(ErrorCode.NOT_HOLDER);
    }

    @Test
    void aFullEntryLeavesTheTokensAsTheyWere() {
        log.apply(a.cache("x"));
        Grant before = log.hold("x");
        Command[] full = new Command[LogPosition.MAX_BATCH];
        Arrays.fill(full, new Command.Stamp());
        full[0] = Command.of(a.renew("x", before.token()));
        log.applyEntry(full);
        assertThat(log.hold("x")).isEqualTo(before);
    }

    @Test
    void aTryRecallsTheLockOnceAndForGood() {
        log.apply(a.cache("x"));
        Grant hold = log.hold("x");
        Recall recall = new Recall(1, hold.token(), 0, false);
        log.applyEntry(b.tryAcquire("x"), b.tryAcquire("x"));
        assertThat(log.notices()).containsExactly(new Notice.HoldRecalled(a.id(), recall, ""));
        log.restart();
        log.apply(a.renew("x", hold.token()));
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .containsExactly(recall);
        assertThat(log.machine().spareTokens(log.hold("x"))).isEqualTo(SpareTokens.NONE);
        log.apply(a.release("x", hold.token()));
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE)).isEmpty();
    }

    @Test
    void keepAlivesTakeTurnsWithMoreRecallsThanFit() {
        int count = SessionRecalls.MAX_PER_KEEP_ALIVE + 1;
        log.applyEntry(
                IntStream.range(0, count)
                        .mapToObj(at -> a.cache("x" + at))
                        .map(Command::of)
                        .toArray(Command[]::new));
        log.applyEntry(
                IntStream.range(0, count)
                        .mapToObj(at -> b.acquire("x" + at))
                        .map(Command::of)
                        .toArray(Command[]::new));
        assertThat(log.machine().recalls(a.id(), 0, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .hasSize(count - 1);
        assertThat(log.machine().recalls(a.id(), 1, SessionRecalls.MAX_PER_KEEP_ALIVE))
                .extracting(Recall::number)
                .containsExactly((long) count);
    }

    @Test
    void theOwnerThatCachedALockCanWaitForIt() {
        log.apply(a.cache("x"));
        Request.Acquire again = a.cache("x");
        assertThat(log.machine().wouldQueue(again)).as("may be delayed").isFalse();
        log.apply(again);
        log.apply(a.release("x", log.hold("x").token()));
        assertThat(log.holds(again)).isTrue();
    }

    @Test
    void aHoldWithALongestTimeCannotBeCached() {
        LockRequest lease =
                new LockRequest(new LockName("x"), 1, 5, "").withCaching(true, List.of());
        assertThat(log.refusal(a.acquire(true, lease))).isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void anIdleCachedLockClosesNoCycle() {
        log.applyEntry(a.cache("x"), b.acquire("y"));
        log.apply(block(a, "y", 1));
        assertThat(log.apply(block(b, "x", 1))).isEqualTo(new Outcome.Queued(1));
    }

    @Test
    void aCachedLockInUseClosesACycleWhoeverWaitsLast() {
        log.applyEntry(a.cache("x"), b.acquire("y"));
        Request.Acquire user = block(a, "y", 7, 1L);
        log.apply(user);
        log.restart();
        assertThat(log.refusal(block(b, "x", 1))).isEqualTo(ErrorCode.DEADLOCK);
        log.apply(a.cancel(user));
        assertThat(log.apply(block(b, "x", 1))).isEqualTo(new Outcome.Queued(1));
        assertThat(log.refusal(block(a, "y", 7, 1L))).isEqualTo(ErrorCode.DEADLOCK);
    }

    @Test
    void aRightThatIsRevokedRecallsTheLock() {
        log.applyEntry(
                new Command.ChangeUser(new UserChange.Add("anyone", "")),
                new Command.ChangeUser(new UserChange.Add("ops", "")),
                Command.of(a.cache("x")));
        log.apply(
                new Command.ChangeUser(
                        new UserChange.Revoke("anyone", new Right(Right.Action.ACQUIRE, ""))));
        assertThat(log.notices()).singleElement().isInstanceOf(Notice.HoldRecalled.class);
    }

    private static Request.Acquire block(
            TestSession session, String name, long owner, Long... inUse) {
        return session.acquire(
                true,
                new LockRequest(new LockName(name), owner, 0, "")
                        .withCaching(false, List.of(inUse))
                        .untimed());
    }
}
