package io.raftlock.server.lock;

import static io.raftlock.server.lock.BulkLog.lock;
import static io.raftlock.server.lock.BulkLog.mutex;
import static io.raftlock.server.lock.BulkLog.set;
import static io.raftlock.server.lock.Outcome.Kind.CANCELLED;
import static io.raftlock.server.lock.Outcome.Kind.DONE;
import static io.raftlock.server.lock.Outcome.Kind.QUEUED;
import static io.raftlock.server.lock.Outcome.Kind.RELEASED;
import static io.raftlock.server.lock.Outcome.Kind.SESSION_CLOSED;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

/** Searches for deadlocks and for claims that may pass a set, beside crowds and through them. */
final class SearchCrowds {
    /** A search that leads through a crowd ends at these bounds, which both sizes exceed. */
    private static final Capacity SHORT_SEARCHES = new Capacity(10, 10, 4_096, 200, 800);

    private SearchCrowds() {}

    static void deadlockBesideReaders(WorkMeter meter) {
        BulkLog log = meter.log();
        log.acquireAll(meter.size(), at -> lock("a", at, LockMode.READ));
        closeADeadlock(meter, log);
    }

    static void deadlockBesideBlockedHolders(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd = log.acquireAll(meter.size(), at -> mutex("m" + at, at));
        log.applyAll(meter.size(), at -> log.acquire(crowd, mutex("busy", at).untimed()));
        closeADeadlock(meter, log);
    }

    private static void closeADeadlock(WorkMeter meter, BulkLog log) {
        SessionId reader = log.open();
        SessionId writer = log.open();
        log.hold(reader, lock("a", 1, LockMode.READ));
        log.hold(writer, mutex("b", 1));
        meter.apply("wait", QUEUED, log.acquire(reader, mutex("b", 1).untimed()));
        meter.apply(
                "close a deadlock",
                ErrorCode.DEADLOCK,
                log.acquire(writer, lock("a", 1, LockMode.WRITE).untimed()));
    }

    static void searchesThroughCrowds(WorkMeter meter) {
        BulkLog log = meter.startOver(Snapshot.NESTING_FORMAT, SHORT_SEARCHES);
        int size = meter.size();
        SessionId chain = log.acquireAll(size, at -> mutex("m" + at, at));
        log.applyAll(size - 1, at -> log.acquire(chain, mutex("m" + (at + 1), at).untimed()));
        SessionId other = log.open();
        log.applyAll(3, at -> log.acquire(other, mutex("own" + at, at)));
        meter.apply("wait for a chain", QUEUED, log.acquire(other, mutex("m0", 0).untimed()));

        SessionId blocked = log.acquireAll(size, at -> lock("a", at, LockMode.semaphore(1, size)));
        log.applyAll(size, at -> log.acquire(blocked, mutex("busy", at).untimed()));
        meter.apply(
                "wait for blocked holders",
                QUEUED,
                log.acquire(other, lock("a", 1, LockMode.semaphore(1, size)).untimed()));
        meter.apply("shrink under blocked holders", DONE, log.resize(other, "a", size - 1, 0));

        log.apply(log.acquire(other, mutex("s1", 2)));
        log.apply(log.acquire(other, mutex("m0", 2).untimed()));
        log.acquireAll(2, at -> set("s", 2, at));
        meter.apply("ask to pass a set", QUEUED, log.acquire(blocked, mutex("s0", -1)));
        meter.apply("review a chain", DONE, new Command.Stamp());
    }

    static void waitingSets(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId holder = log.open();
        long token = log.hold(holder, mutex("s0", 1));
        SessionId crowd = log.acquireAll(meter.size(), at -> set("s", 4, at).untimed());
        SessionId other = log.open();
        log.hold(other, mutex("b", 1));
        meter.apply("wait as a set", QUEUED, log.acquire(other, set("s", 32, 1).untimed()));
        meter.apply("wait behind the sets", QUEUED, log.acquire(other, mutex("s1", 2)));
        long passed = meter.grant("pass the sets", log.acquire(holder, mutex("s1", 1).untimed()));
        meter.apply(
                "release what has passed", RELEASED, log.release(holder, mutex("s1", 1), passed));
        meter.apply("cancel the first", CANCELLED, log.cancel(crowd, 1));
        meter.apply("review", DONE, new Command.Stamp());
        LeaderReads.measure(meter, new LockName("s1"), crowd);
        meter.applyNotifying(
                "grant a set", RELEASED, 1, log.release(holder, mutex("s0", 1), token));
        meter.applyNotifying("hand over from set to set", CANCELLED, 1, log.cancel(crowd, 2));
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd).orElseThrow());
    }

    static void locksThatSetsKeepFree(WorkMeter meter) {
        BulkLog log = meter.startOver(Snapshot.NESTING_FORMAT, SHORT_SEARCHES);
        SessionId holders = log.acquireAll(meter.size(), at -> mutex(at + "/0", at));
        SessionId sets = log.acquireAll(meter.size(), at -> set(at + "/", 2, at));
        log.acquireAll(meter.size(), at -> mutex(at + "/1", at));
        meter.grant("pass a set", log.acquire(holders, mutex("7/1", 7)));
        meter.apply("wait behind a set", QUEUED, log.acquire(log.open(), mutex("8/1", 1)));
        meter.applyNotifying("cancel a set", CANCELLED, 1, log.cancel(sets, 100));
        meter.read(
                "review is due",
                state -> assertThat(state.hasDeferredWork(log.clockMillis())).isTrue());
        meter.apply("review", DONE, new Command.Stamp());
    }
}
