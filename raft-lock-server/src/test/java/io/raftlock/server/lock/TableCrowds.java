package io.raftlock.server.lock;

import static io.raftlock.server.lock.BulkLog.LEASE_MILLIS;
import static io.raftlock.server.lock.BulkLog.lock;
import static io.raftlock.server.lock.BulkLog.mutex;
import static io.raftlock.server.lock.Outcome.Kind.CANCELLED;
import static io.raftlock.server.lock.Outcome.Kind.COUNTED;
import static io.raftlock.server.lock.Outcome.Kind.DONE;
import static io.raftlock.server.lock.Outcome.Kind.OVERTAKEN;
import static io.raftlock.server.lock.Outcome.Kind.SESSION_CLOSED;
import static io.raftlock.server.lock.Outcome.Kind.SESSION_OPENED;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;

import java.util.List;

/** Commands beside many sessions, users, latches, resized semaphores or reservations. */
final class TableCrowds {
    private static final Right ACQUIRE_ALL = new Right(Right.Action.ACQUIRE, "");
    private static final String HASH = "0".repeat(64);

    private TableCrowds() {}

    static void sessions(WorkMeter meter) {
        BulkLog log = meter.log();
        LockStateMachine machine = log.machine();
        List<SessionId> crowd =
                log.openAll(meter.size(), at -> "client-" + at % (meter.size() / 2));
        log.applyAll(meter.size(), at -> log.acquire(crowd.get(at), mutex("a", 1)));
        SessionId first = crowd.get(0);
        long last = machine.lastCommand(first).orElseThrow();
        meter.apply("open", SESSION_OPENED, log.opening("new", User.ANYONE.id()));
        meter.apply("checkpoint", DONE, new Command.CheckpointTtl(first, last, 1_000));
        meter.apply("reset", DONE, new Command.ResetTtl(first));
        meter.applyNotifying(
                "expire",
                DONE,
                2,
                new Command.ExpireSession(first, machine.lastCommand(first).orElseThrow()));
        meter.apply("close", SESSION_CLOSED, machine.closing(crowd.get(500)).orElseThrow());
        meter.apply(
                "membership",
                DONE,
                new Command.SetMembership(
                        Membership.of(
                                List.of(new MemberRecord("1", "disk", 0, "host:1", "host:2")))));
        meter.apply(
                "client quota", DONE, quota(Quota.Scope.CLIENT, "", Quota.Resource.SESSIONS, 2));
        meter.apply(
                "open over a quota",
                ErrorCode.LIMIT_REACHED,
                log.opening("client-7", User.ANYONE.id()));
        meter.apply("restart grace", ErrorCode.CHANGE_REFUSED, new Command.RestartGrace(1, 1));
        meter.apply("malformed", ErrorCode.MALFORMED, new Command.Malformed());
        LeaderReads.measure(meter, new LockName("a"), crowd.get(1));
    }

    /** The crowd is ending, and has its deadlines. */
    static void endingSessions(WorkMeter meter) {
        BulkLog log = meter.startOver(Snapshot.ENDINGS_FORMAT, Capacity.STANDARD);
        long few = addUser(log, "few");
        List<SessionId> crowd = log.openAll(meter.size(), at -> "", addUser(log, "crowd"));
        log.applyAll(meter.size(), at -> log.acquire(crowd.get(at), mutex("a" + at, 1)));
        SessionId other = log.openAll(1, at -> "", few).get(0);
        log.apply(log.acquire(other, mutex("b", 1)));

        meter.applyNotifying(
                "remove the crowd",
                DONE,
                meter.size(),
                new Command.ChangeUser(new UserChange.Remove("crowd"), LEASE_MILLIS));
        meter.apply(
                "start the crowd's deadlines",
                DONE,
                log.machine().startingDeadlines().orElseThrow());
        // It visits each session that has been marked since the last one.
        meter.allowOnePass("start the crowd's deadlines");

        meter.apply("end one", SESSION_CLOSED, new Command.EndSession(other, 0));
        meter.apply("start one deadline", DONE, log.machine().startingDeadlines().orElseThrow());
        meter.apply("stamp", DONE, new Command.Stamp());
        meter.apply(
                "delete with a grace period",
                ErrorCode.NOT_HOLDER,
                new Command.ForceDelete(new LockName("b"), 1));
        meter.apply("close", SESSION_CLOSED, log.machine().closing(crowd.get(0)).orElseThrow());
    }

    static void users(WorkMeter meter) {
        BulkLog log = meter.log();
        // The larger crowd would fill the table of users.
        log.applyAll(
                meter.size() - 4,
                at -> new Command.ChangeUser(new UserChange.Add("user-" + at, HASH)));
        List<SessionId> crowd = log.openAll(meter.size(), at -> "", addUser(log, "crowd"));
        log.applyAll(meter.size(), at -> log.acquire(crowd.get(at), mutex("a", 1)));
        long few = addUser(log, "few");
        log.apply(log.acquire(log.openAll(1, at -> "", few).get(0), mutex("a", 1)));

        meter.apply("open", SESSION_OPENED, log.opening("", few));
        meter.grant("acquire", log.acquire(crowd.get(0), mutex("b", 1)));
        change(meter, "add", 0, new UserChange.Add("new", HASH));
        change(meter, "grant", 0, new UserChange.Grant("crowd", new Right(Right.Action.FREE, "x")));
        change(meter, "revoke from few", 1, new UserChange.Revoke("few", ACQUIRE_ALL));
        change(meter, "renew", 2, new UserChange.Renew("few", "1".repeat(64)));
        change(meter, "remove", 0, new UserChange.Remove("few"));
        change(
                meter,
                "revoke an unused right",
                0,
                new UserChange.Revoke("crowd", new Right(Right.Action.FREE, "x")));
        // It checks each claim of that user.
        meter.allowOnePass("revoke an unused right");
        log.apply(new Command.ChangeUser(new UserChange.Grant("new", Right.ADMINISTER_ALL)));
        change(meter, "remove an administrator", 0, new UserChange.Remove("new"));
        // It looks for another administrator among the users.
        meter.allowOnePass("remove an administrator");
        change(
                meter,
                "revoke from the crowd",
                meter.size() - 1,
                new UserChange.Revoke("crowd", ACQUIRE_ALL));
        change(meter, "remove the crowd", meter.size(), new UserChange.Remove("crowd"));
    }

    static void quotas(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId crowd = log.acquireAll(meter.size(), at -> mutex("p/" + at, at));
        log.applyAll(meter.size(), at -> log.countDown(crowd, "p/latch" + at, 1, 0));
        meter.apply(
                "first of a prefix",
                DONE,
                quota(Quota.Scope.PREFIX, "p/", Quota.Resource.LOCKS, meter.size() + 1));
        // It counts what is under the prefix.
        meter.allowOnePass("first of a prefix");
        meter.apply(
                "second of a prefix",
                DONE,
                quota(Quota.Scope.PREFIX, "p/", Quota.Resource.LATCHES, meter.size()));
        meter.apply(
                "of a client",
                DONE,
                quota(Quota.Scope.CLIENT, "client", Quota.Resource.WAITERS, 0));
        meter.grant("acquire", log.acquire(crowd, mutex("p/a", 1)));
        meter.apply("too many locks", ErrorCode.LIMIT_REACHED, log.acquire(crowd, mutex("p/b", 1)));
        meter.apply(
                "too many waiters", ErrorCode.LIMIT_REACHED, log.acquire(crowd, mutex("p/a", 2)));
        meter.apply("too many latches", ErrorCode.LIMIT_REACHED, log.countDown(crowd, "p/c", 1, 0));
        meter.read("use", state -> state.quotas().table().all().forEach(state.quotas()::used));
        meter.apply(
                "remove",
                DONE,
                quota(Quota.Scope.PREFIX, "p/", Quota.Resource.LOCKS, Quota.UNLIMITED));
    }

    /** The table is full. Its older half cannot be evicted, being closed or in use. */
    static void latches(WorkMeter meter) {
        int size = meter.size();
        BulkLog log =
                meter.startOver(
                        Snapshot.LIFETIMES_FORMAT, new Capacity(size, size, 4_096, 200, 800));
        List<SessionId> clients = log.openAll(size / 2, at -> "client-" + at);
        log.applyAll(
                size,
                at ->
                        log.countDown(
                                clients.get(at / 2),
                                "l" + at,
                                at < size / 4 ? 2 : 1,
                                LEASE_MILLIS));
        log.acquireAll(size / 4, at -> lock("l" + (size / 4 + at), 1, LockMode.latch(1)));
        SessionId other = log.open();
        meter.apply("evict for an open latch", COUNTED, log.countDown(other, "a", 1, 0));
        meter.apply("evict for a closed latch", COUNTED, log.countDown(other, "b", 2, 1));
        assertThat(log.machine().inventory().storedCount(StoredEntry.Kind.LATCH)).isEqualTo(size);
        meter.apply("open", COUNTED, log.countDown(other, "l1", 2, 0));
        meter.grant("pass", log.acquire(other, lock("a", 1, LockMode.latch(1))));
        meter.apply("delete", DONE, delete(log, other, "l2", LockMode.Kind.LATCH));
        meter.apply("delete by force", DONE, new Command.ForceDelete(new LockName("l3")));
        meter.read("list", state -> state.inventory().stored("", any -> true));
        measureLifetimes(meter);
    }

    static void resizedSemaphores(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId session = log.open();
        log.applyAll(meter.size(), at -> log.resize(session, "s" + at, 5, LEASE_MILLIS));
        meter.apply("resize another", DONE, log.resize(session, "a", 5, 1));
        meter.apply("resize again", DONE, log.resize(session, "s1", 6, 0));
        meter.grant("acquire", log.acquire(session, lock("s1", 1, LockMode.semaphore(1, 2))));
        meter.apply("delete", DONE, delete(log, session, "s1", LockMode.Kind.SEMAPHORE));
        measureLifetimes(meter);
    }

    static void reservations(WorkMeter meter) {
        BulkLog log = meter.log();
        List<Long> tokens = log.reserveAll(meter.size(), at -> mutex("r" + at, at));
        SessionId session = log.open();
        LockRequest lock = mutex("r100", 1);
        long token = meter.grant("take up", log.takeUp(session, lock, tokens.get(100)));
        meter.grant("detach", log.detach(session, lock, token));
        log.apply(log.takeUp(session, lock, token));
        meter.apply("cancel a take-up", CANCELLED, log.cancel(session, log.lastNumber(session)));
        meter.apply("force", DONE, new Command.ForceRelease(new LockName("r200"), 0, 0, ""));
        meter.apply("delete", DONE, new Command.ForceDelete(new LockName("r300")));
        LeaderReads.measure(meter, lock.name(), session);
        log.advanceMillis(LEASE_MILLIS);
        meter.apply("expire", DONE, new Command.ExpireHold(new LockName("r400"), tokens.get(400)));
    }

    static void keys(WorkMeter meter) {
        BulkLog log = meter.log();
        SessionId session = log.takeKeys(meter.size(), "v");
        Outcome.Kind done = Outcome.Kind.TRANSACTED;
        meter.apply("take", done, log.change(session, "new", Action.TAKE, "v"));
        meter.apply("replace", done, log.change(session, "k100", Action.REPLACE, "w"));
        meter.apply("expire", done, log.change(session, "k200", Action.EXPIRE, ""));
        meter.apply("delete", done, log.change(session, "k300", Action.DELETE, ""));
        meter.apply("limit", DONE, new Command.SetKeyLimits(new KeyLimits(1_000, false)));
        meter.apply(
                "limit with a grace period",
                DONE,
                new Command.SetKeyLimits(new KeyLimits(2_000, false, 1_000, 0)));
    }

    static void stateOfFormat5(WorkMeter meter) {
        BulkLog log = meter.startOver(Snapshot.KINDS_FORMAT, Capacity.STANDARD);
        SessionId session =
                log.acquireAll(meter.size(), at -> lock("s" + at, 1, LockMode.semaphore(1, 2)));
        log.applyAll(meter.size(), at -> log.countDown(session, "l" + at, 1, 0));
        meter.apply("raise to 5", DONE, new Command.RaiseFormat(Snapshot.RECALLS_FORMAT));
        meter.apply("raise to 6", DONE, new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
        // The migration looks at every lock and latch.
        meter.allowOnePass("raise to 6");
        meter.apply("raise again", OVERTAKEN, new Command.RaiseFormat(Snapshot.LIFETIMES_FORMAT));
    }

    static Command delete(BulkLog log, SessionId session, String name, LockMode.Kind kind) {
        return log.next(
                session,
                (id, number, upTo) ->
                        new Request.Delete(id, number, upTo, new LockName(name), kind));
    }

    /** One entry of the table lives for a millisecond, and the crowd for a lease. */
    private static void measureLifetimes(WorkMeter meter) {
        BulkLog log = meter.log();
        log.advanceMillis(1);
        meter.read(
                "a lifetime is over",
                state -> assertThat(state.hasDeferredWork(log.clockMillis())).isTrue());
        meter.apply("end one lifetime", DONE, new Command.Stamp());
        log.advanceMillis(LEASE_MILLIS);
        meter.apply("end many lifetimes", DONE, new Command.Stamp());
    }

    private static long addUser(BulkLog log, String name) {
        log.apply(new Command.ChangeUser(new UserChange.Add(name, HASH)));
        log.apply(new Command.ChangeUser(new UserChange.Grant(name, ACQUIRE_ALL)));
        return log.machine().access().find(name).id();
    }

    private static void change(WorkMeter meter, String what, int notices, UserChange change) {
        meter.applyNotifying(what, DONE, notices, new Command.ChangeUser(change));
    }

    private static Command quota(
            Quota.Scope scope, String name, Quota.Resource resource, int most) {
        return new Command.SetQuota(new Quota(scope, name, resource, most));
    }
}
