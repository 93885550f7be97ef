package io.raftlock.server.lock;

import static io.raftlock.server.lock.BulkLog.LEASE_MILLIS;
import static io.raftlock.server.lock.BulkLog.cached;
import static io.raftlock.server.lock.BulkLog.lease;
import static io.raftlock.server.lock.BulkLog.lock;
import static io.raftlock.server.lock.BulkLog.mutex;
import static io.raftlock.server.lock.BulkLog.set;
import static io.raftlock.server.lock.Outcome.Kind.CANCELLED;
import static io.raftlock.server.lock.Outcome.Kind.COUNTED;
import static io.raftlock.server.lock.Outcome.Kind.DONE;
import static io.raftlock.server.lock.Outcome.Kind.OVERTAKEN;
import static io.raftlock.server.lock.Outcome.Kind.QUEUED;
import static io.raftlock.server.lock.Outcome.Kind.RELEASED;
import static io.raftlock.server.lock.Outcome.Kind.SESSION_CLOSED;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import java.util.List;

/** Commands beside many holders or waiters of locks. */
final class LockCrowds {
    private static final LockName A = new LockName("a");

    private LockCrowds() {}

    static void heldMutexes(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd = log.acquireAll(meter.size(), at -> lease("m" + at, at, LockMode.MUTEX));
        LockRequest old = mutex("m100", 100);
        long token = log.machine().oldestHold(old.name()).orElseThrow().token();
        meter.grant("acquire", log.acquire(crowd, mutex("a", 1)));
        meter.grant("extend", extend(log, crowd, old, token));
        meter.apply("release", RELEASED, log.release(crowd, old, token));
        meter.apply("cancel a hold", CANCELLED, log.cancel(crowd, 200));
        meter.grant("acquire a set", log.acquire(crowd, set("s", 32, 1)));
        meter.apply("wait as a holder", QUEUED, log.acquire(crowd, mutex("a", 2).untimed()));
        meter.applyNotifying(
                "force",
                DONE,
                1,
                new Command.ForceRelease(new LockName("m300"), 0, 2 * LEASE_MILLIS, ""));
        meter.apply("stamp", DONE, new Command.Stamp());
        meter.applyNotifying(
                "force by an operator",
                DONE,
                1,
                new Command.Attributed(
                        "ops",
                        "",
                        new Command.ForceRelease(new LockName("m301"), 0, 2 * LEASE_MILLIS, "")));
        meter.apply("announce the clock", DONE, new Command.AnnounceClock(0, 1));
        meter.apply("discard answers", DONE, new Command.DiscardAnswers(crowd));
        meter.read("snapshot", LockStateMachine::snapshot);
        // It copies one reference for every 64 locks.
        meter.allowOnePass("snapshot");
        meter.apply("cancel after a snapshot", CANCELLED, log.cancel(crowd, 400));
        LeaderReads.measure(meter, A, crowd);

        log.advanceMillis(LEASE_MILLIS);
        meter.read(
                "overdue holds",
                state -> assertThat(state.overdueHolds(log.clockMillis(), 100)).hasSize(100));
        meter.applyNotifying(
                "expire", DONE, 1, log.machine().overdueHolds(log.clockMillis(), 1).get(0));
        meter.grant("meet an expired hold", log.acquire(log.open(), mutex("m500", 1)));
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd).orElseThrow());
    }

    static void cachedMutexes(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd = log.acquireAll(meter.size(), at -> cached("m" + at, at));
        long token = meter.grant("cache", log.acquire(crowd, cached("a", 1)));
        meter.grant(
                "renew tokens",
                log.next(
                        crowd,
                        (id, number, upTo) ->
                                new Request.RenewTokens(id, number, upTo, A, 1, token)));
        SessionId other = log.acquireAll(meter.size(), at -> mutex("m" + at, at));
        meter.applyNotifying("recall", QUEUED, 1, log.acquire(other, mutex("a", 1)));
        meter.applyNotifying("give back", RELEASED, 1, log.release(crowd, mutex("a", 1), token));
        meter.apply(
                "wait while using a cached lock",
                QUEUED,
                log.acquire(crowd, mutex("a", 2).untimed().withCaching(false, List.of(5L))));
        LeaderReads.measure(meter, A, crowd);
        meter.read(
                "last page of recalls",
                state -> state.recalls(crowd, -1, SessionRecalls.MAX_PER_KEEP_ALIVE));
        // A keep-alive skips the earlier pages of its own session's recalls.
        meter.allowOnePass("last page of recalls");
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd).orElseThrow());
    }

    /** One session holds many locks by proxies, and another waits for them by proxies. */
    static void proxies(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId holder = log.open();
        SessionId crowd = log.open();
        log.applyAll(meter.size(), at -> log.proxy(holder, "m" + at, at));
        log.applyAll(meter.size(), at -> log.proxy(crowd, "m" + at, at));

        long token = meter.grant("take a free lock", log.proxy(holder, "a", 1));
        meter.applyNotifying("recall", QUEUED, 1, log.proxy(crowd, "a", 1));
        meter.apply("wait again", QUEUED, log.proxy(holder, "a", 2));
        meter.applyNotifying(
                "grant with a recall", RELEASED, 2, log.release(holder, mutex("a", 1), token));
        meter.apply("cancel", CANCELLED, log.cancel(crowd, meter.size() / 2));

        // The set waits for the crowd, any wait of which may pass it.
        log.hold(crowd, mutex("s0", 1));
        meter.apply("wait for a set", QUEUED, log.acquire(log.open(), set("s", 2, 1)));
        meter.grant("pass the set", log.proxy(crowd, "s1", 1));
        LeaderReads.measure(meter, A, crowd);
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd).orElseThrow());
    }

    static void waitersOfAMutex(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId holder = log.open();
        long token = log.hold(holder, mutex("a", 1));
        SessionId crowd =
                log.acquireAll(meter.size(), at -> lease("a", at, LockMode.MUTEX).untimed());
        SessionId other = log.open();
        log.hold(other, mutex("b", 1));
        meter.apply("wait", QUEUED, log.acquire(other, mutex("a", 1).untimed()));
        meter.apply(
                "close a deadlock",
                ErrorCode.DEADLOCK,
                log.acquire(holder, mutex("b", 1).untimed()));
        meter.apply(
                "try",
                ErrorCode.NOT_AVAILABLE,
                log.next(
                        other,
                        (id, number, upTo) ->
                                new Request.Acquire(id, number, upTo, false, mutex("a", 2))));
        meter.apply("cancel the first", CANCELLED, log.cancel(crowd, 1));
        meter.apply("cancel in the middle", CANCELLED, log.cancel(crowd, meter.size() / 2));
        meter.grant("detach", log.detach(holder, mutex("a", 1), token));
        long next = meter.grant("take up", log.takeUp(holder, mutex("a", 1), token));
        meter.applyNotifying("hand over", RELEASED, 1, log.release(holder, mutex("a", 1), next));
        meter.applyNotifying("force", DONE, 1, new Command.ForceRelease(A, 0, 0, ""));
        log.advanceMillis(LEASE_MILLIS);
        meter.applyNotifying(
                "expire", DONE, 2, log.machine().overdueHolds(log.clockMillis(), 1).get(0));
        meter.apply(
                "close the last waiter",
                SESSION_CLOSED,
                log.machine().closing(other).orElseThrow());
        LeaderReads.measure(meter, A, crowd);
        measureCopyAfterSnapshot(meter, crowd);
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd).orElseThrow());
    }

    /** The readers came one by one, so each has a token of its own. */
    static void readers(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd = log.acquireAll(meter.size(), at -> lease("a", at, LockMode.READ));
        SessionId other = log.open();
        LockRequest read = lock("a", 1, LockMode.READ);
        long token = meter.grant("read", log.acquire(other, read));
        meter.apply("upgrade", QUEUED, log.acquire(other, lock("a", 1, LockMode.WRITE).untimed()));
        meter.apply(
                "second upgrade",
                ErrorCode.UPGRADE_NOT_ALLOWED,
                log.acquire(crowd, lock("a", 5, LockMode.WRITE)));
        meter.apply("cancel the upgrade", CANCELLED, log.cancel(other, log.lastNumber(other)));
        meter.grant("extend", extend(log, other, read, token));
        meter.applyNotifying(
                "force by token", DONE, 1, new Command.ForceRelease(A, token, 9_000, ""));
        meter.applyNotifying(
                "force by session", DONE, 1, new Command.ForceRelease(A, 0, 8_000, "", other));
        log.apply(log.acquire(other, lock("a", 1, LockMode.WRITE)));
        meter.applyNotifying(
                "release while upgrading", RELEASED, 1, log.release(other, read, token));
        meter.apply(
                "wait to write",
                QUEUED,
                log.acquire(other, lock("a", 2, LockMode.WRITE).untimed()));
        meter.apply("cancel a hold", CANCELLED, log.cancel(crowd, meter.size() / 2));
        LeaderReads.measure(meter, A, crowd);
        measureCopyAfterSnapshot(meter, crowd);
        meter.apply("force all", DONE, new Command.ForceRelease(A, 0, 1_000, ""));

        log.advanceMillis(LEASE_MILLIS);
        meter.applyNotifying(
                "expire one", DONE, 1, log.machine().overdueHolds(log.clockMillis(), 1).get(0));
        meter.apply("expire none", OVERTAKEN, new Command.ExpireHold(A, token));
        meter.apply("meet expired holds", QUEUED, log.acquire(other, lock("a", 3, LockMode.WRITE)));
    }

    /** The readers wait behind a writer, and so are granted together and share tokens. */
    static void waitingReaders(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId writer = log.open();
        LockRequest write = lock("a", 1, LockMode.WRITE);
        long token = log.hold(writer, write);
        SessionId first = log.acquireAll(1, at -> lease("a", 1, LockMode.READ));
        SessionId crowd =
                log.acquireAll(meter.size(), at -> lease("a", at, LockMode.READ).untimed());
        SessionId other = log.open();
        log.hold(other, mutex("b", 1));
        meter.apply("wait", QUEUED, log.acquire(other, lock("a", 1, LockMode.READ).untimed()));
        meter.apply(
                "close a deadlock",
                ErrorCode.DEADLOCK,
                log.acquire(writer, mutex("b", 1).untimed()));
        long own = meter.grant("downgrade", log.acquire(writer, lock("a", 1, LockMode.READ)));
        meter.apply("release the downgrade", RELEASED, log.release(writer, write, own));
        meter.apply("admit", RELEASED, log.release(writer, write, token));
        log.finishDeferredWork();
        assertThat(log.machine().waiterCount()).isZero();

        long shared = log.machine().oldestHold(A).orElseThrow().token();
        meter.apply(
                "force a shared token",
                ErrorCode.CHANGE_REFUSED,
                new Command.ForceRelease(A, shared, 0, ""));
        meter.applyNotifying(
                "force one of a shared token",
                DONE,
                1,
                new Command.ForceRelease(A, shared, 0, "", first));
        meter.apply("release one", RELEASED, log.release(crowd, mutex("a", 7), shared));
        log.advanceMillis(1_000);
        meter.applyNotifying(
                "expire one of a shared token", DONE, 1, new Command.ExpireHold(A, shared));
        meter.apply("expire too early", OVERTAKEN, new Command.ExpireHold(A, shared));
        log.advanceMillis(LEASE_MILLIS);
        meter.read(
                "overdue holds",
                state -> assertThat(state.overdueHolds(log.clockMillis(), 100)).hasSize(1));
        meter.apply("expire a shared token", DONE, new Command.ExpireHold(A, shared));
    }

    /** A session that holds many other locks is one of many readers. */
    static void readersBesideALargeSession(WorkMeter meter) {
        BulkLog log = meter.log();
        log.acquireAll(meter.size(), at -> lock("a", at, LockMode.READ));
        SessionId large = log.acquireAll(meter.size() / 2, at -> mutex("m" + at, at));
        long token = log.hold(large, lock("a", 1, LockMode.READ));
        meter.applyNotifying(
                "force by session and token",
                DONE,
                1,
                new Command.ForceRelease(A, token, 9_000, "", large));
        meter.applyNotifying(
                "force by session", DONE, 1, new Command.ForceRelease(A, 0, 8_000, "", large));
        // Without a token, the operator's command looks through the lock's or the session's holds.
        meter.allowOnePass("force by session");
    }

    static void semaphore(WorkMeter meter) {
        BulkLog log = meter.log();
        int size = meter.size();
        SessionId holders = log.acquireAll(size, at -> lock("a", at, LockMode.semaphore(1, size)));
        SessionId waiters =
                log.acquireAll(size, at -> lock("a", at, LockMode.semaphore(2, size)).untimed());
        SessionId other = log.open();
        log.hold(other, mutex("b", 1));
        meter.apply(
                "wait",
                QUEUED,
                log.acquire(other, lock("a", 1, LockMode.semaphore(size, size)).untimed()));
        meter.apply("return a permit", CANCELLED, log.cancel(holders, 1));
        meter.applyNotifying("hand over", CANCELLED, 1, log.cancel(holders, 2));
        meter.applyNotifying("grow", DONE, 1, log.resize(other, "a", size + 2, 0));
        meter.apply(
                "ask for more than declared",
                QUEUED,
                log.acquire(other, lock("a", 2, LockMode.semaphore(size + 1, size))));
        meter.applyNotifying("shrink", DONE, 2, log.resize(other, "a", size - 1, LEASE_MILLIS));
        meter.apply(
                "ask for too many",
                ErrorCode.TOO_MANY_PERMITS,
                log.acquire(other, lock("a", 3, LockMode.semaphore(size, size))));
        meter.apply(
                "delete the number",
                DONE,
                TableCrowds.delete(log, other, "a", LockMode.Kind.SEMAPHORE));
        LeaderReads.measure(meter, A, waiters);
        log.machine().snapshot();
        meter.apply("resize after a snapshot", DONE, log.resize(other, "a", size, 0));
        meter.applyNotifying("refuse all", DONE, size - 2, log.resize(other, "a", 1, 0));
        log.acquireAll(size, at -> lock("a", at, LockMode.semaphore(1, size)));
        meter.apply("admit all", DONE, log.resize(other, "a", 3 * size, 0));
    }

    static void waitersOfALatch(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd =
                log.acquireAll(meter.size(), at -> lock("a", at, LockMode.latch(3)).untimed());
        SessionId other = log.open();
        meter.apply("await", QUEUED, log.acquire(other, lock("a", 1, LockMode.latch(3))));
        meter.apply("first count-down", COUNTED, log.countDown(other, "a", 3, 0));
        meter.apply("second count-down", COUNTED, log.countDown(other, "a", 3, 0));
        meter.apply("cancel", CANCELLED, log.cancel(crowd, 100));
        LeaderReads.measure(meter, A, crowd);
        meter.apply("open", COUNTED, log.countDown(other, "a", 3, 0));
        log.finishDeferredWork();
        meter.grant("pass", log.acquire(other, lock("a", 2, LockMode.latch(3))));
        meter.apply("count down when open", COUNTED, log.countDown(other, "a", 3, 0));
        meter.apply("delete when open", DONE, new Command.ForceDelete(A));

        log.acquireAll(meter.size(), at -> lock("b", at, LockMode.latch(1)));
        meter.applyNotifying(
                "delete when closed",
                DONE,
                meter.size(),
                TableCrowds.delete(log, other, "b", LockMode.Kind.LATCH));
    }

    /** An entry grants a part of the waiters, and stamps go on with the rest. */
    static void deferredGrants(WorkMeter meter) {
        BulkLog log = meter.startOver(Snapshot.NESTING_FORMAT, new Capacity(10, 10, 100, 200, 800));
        SessionId crowd = log.acquireAll(meter.size(), at -> lease("a", at, LockMode.latch(1)));
        meter.applyNotifying("open", COUNTED, 100, log.countDown(crowd, "a", 1, 0));
        meter.read(
                "deferred work",
                state -> assertThat(state.hasDeferredWork(log.clockMillis())).isTrue());
        meter.applyNotifying("go on", DONE, 99, new Command.Stamp());

        SessionId holder = log.acquireAll(meter.size(), at -> mutex("m" + at, at));
        log.acquireAll(meter.size(), at -> mutex("m" + at, at));
        meter.applyNotifying(
                "close", SESSION_CLOSED, 101, log.machine().closing(holder).orElseThrow());
        meter.apply("go on with many locks", DONE, new Command.Stamp());
    }

    /** The first change of a lock after a snapshot copies its queue or its holds; no later one. */
    private static void measureCopyAfterSnapshot(WorkMeter meter, SessionId crowd) {
        BulkLog log = meter.log();
        log.machine().snapshot();
        meter.apply("first change after a snapshot", CANCELLED, log.cancel(crowd, 300));
        meter.allowOnePass("first change after a snapshot");
        meter.apply("second change after a snapshot", CANCELLED, log.cancel(crowd, 301));
    }

    private static Command extend(BulkLog log, SessionId session, LockRequest lock, long token) {
        return log.next(
                session,
                (id, number, upTo) ->
                        new Request.ExtendHold(
                                id, number, upTo, lock.name(), lock.owner(), token, LEASE_MILLIS));
    }
}
