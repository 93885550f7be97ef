package io.raftlock.server.format;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Deferred;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Handover;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.Receipt;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.SetPass;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Snapshots;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.lock.User;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One value of every kind, with a different value in every field. */
final class Samples {
    private static final SessionId SESSION = new SessionId(0x1001);
    private static final SessionSecret SECRET =
            new SessionSecret(0x0102030405060708L, 0x090A0B0C0D0E0F10L);
    private static final LockName NAME = new LockName("orders/ä42");
    private static final ClientMetadata CLIENT = new ClientMetadata("worker", "host-1", 4711);

    private static final User USER =
            new User(
                    0x6006,
                    "billing",
                    "5e".repeat(32),
                    List.of(
                            new Right(Right.Action.ACQUIRE, "orders/"),
                            new Right(Right.Action.INSPECT, "")));

    private static final Membership MEMBERSHIP =
            new Membership(
                    0x4005,
                    4,
                    List.of(
                            new MemberRecord("n1", "disk-1", 0, "10.0.0.1:7101", "10.0.0.1:7401"),
                            new MemberRecord("n2", "disk-2", 3, "[::1]:7102", "web-2:7402")),
                    List.of(
                            new MembershipStep.Remove("n2"),
                            new MembershipStep.Add(
                                    new MemberRecord("n2", "", 4, "n2:7102", "n2:7402"))));

    private static final Quota QUOTA =
            new Quota(Quota.Scope.PREFIX, "orders/", Quota.Resource.WAITERS, 77);
    private static final LockRequest CACHED =
            new LockRequest(new LockName("c"), 3, 0, "why").withCaching(true, List.of(2L, 4L));

    private static final ExtraTerms PROXY = ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1);

    private static final Bytes VALUE = new Bytes(new byte[] {'v', 0, -1});
    private static final KeyLimits KEY_LIMITS = new KeyLimits(600_000, true);
    private static final KeyTransaction EXTEND_KEY =
            new KeyTransaction(
                    List.of(NAME),
                    List.of(new KeyTransaction.Test(0, KeyTransaction.Check.VALUE_IS, VALUE, 0)),
                    List.of(
                            new KeyTransaction.Step(
                                    new KeyTransaction.Guard(1, 0),
                                    new KeyTransaction.Change(
                                            0,
                                            KeyTransaction.Action.EXPIRE,
                                            KeyTransaction.NO_VALUE,
                                            5_000))),
                    true);

    private Samples() {}

    static Command command(Command.Kind kind) {
        return switch (kind) {
            case OPEN_SESSION -> new Command.OpenSession(SECRET, 10_000, CLIENT);
            case OPEN_SESSION_OF_USER -> new Command.OpenSession(SECRET, 10_000, CLIENT, USER.id());
            case CHANGE_USER ->
                    new Command.ChangeUser(
                            new UserChange.Grant("billing", new Right(Right.Action.FREE, "b/")));
            case CLOSE_SESSION -> new Command.CloseSession(SESSION, SECRET);
            case EXPIRE_SESSION -> new Command.ExpireSession(SESSION, 0x2002);
            case ACQUIRE ->
                    Command.of(
                            new Request.Acquire(
                                    SESSION, 7, 5, true, new LockRequest(NAME, 3, 60_000, "why")));
            case ACQUIRE_WITH_OPTIONS ->
                    Command.of(new Request.Acquire(SESSION, 7, 5, true, lockWithOptions()));
            case DETACH_HOLD ->
                    Command.of(
                            new Request.DetachHold(
                                    SESSION, 9, 8, NAME, 3, 0x3003, 5_000, 0x5EC2E7));
            case TAKE_UP ->
                    Command.of(
                            new Request.TakeUp(SESSION, 9, 8, lockWithOptions(), 0x3003, 0x5EC2E7));
            case RESIZE_SEMAPHORE ->
                    Command.of(new Request.ResizeSemaphore(SESSION, 9, 8, NAME, 6));
            case COUNT_DOWN -> Command.of(new Request.CountDown(SESSION, 9, 8, NAME, 6, 2));
            case EXTEND_HOLD ->
                    Command.of(new Request.ExtendHold(SESSION, 9, 8, NAME, 3, 0x3003, 5_000));
            case CANCEL_ACQUIRE -> Command.of(new Request.CancelAcquire(SESSION, 8, 6, 7));
            case RELEASE -> Command.of(new Request.Release(SESSION, 9, 8, NAME, 3, 0x3003));
            case EXPIRE_HOLD -> new Command.ExpireHold(NAME, 0x3003);
            case STAMP -> new Command.Stamp();
            case CHECKPOINT_TTL -> new Command.CheckpointTtl(SESSION, 0x2002, 4_000);
            case RESET_TTL -> new Command.ResetTtl(SESSION);
            case RAISE_FORMAT -> new Command.RaiseFormat(2);
            case SET_MEMBERSHIP -> new Command.SetMembership(MEMBERSHIP);
            case ACQUIRE_WITH_CACHING ->
                    Command.of(new Request.Acquire(SESSION, 7, 5, true, CACHED));
            case RENEW_TOKENS ->
                    Command.of(new Request.RenewTokens(SESSION, 9, 8, NAME, 3, 0x3003));
            case FORCE_RELEASE -> new Command.ForceRelease(NAME, 0x3003, 5_000, "hung");
            case SET_QUOTA -> new Command.SetQuota(QUOTA);
            case ACQUIRE_ABOVE_DECLARED ->
                    Command.of(
                            new Request.Acquire(
                                    SESSION,
                                    7,
                                    5,
                                    true,
                                    new LockRequest(NAME, 3, 0, "why", LockMode.semaphore(6, 4))));
            case RESIZE_WITH_LIFETIME ->
                    Command.of(new Request.ResizeSemaphore(SESSION, 9, 8, NAME, 6, 5_000));
            case COUNT_DOWN_WITH_LIFETIME ->
                    Command.of(new Request.CountDown(SESSION, 9, 8, NAME, 6, 2, 5_000));
            case DELETE -> Command.of(new Request.Delete(SESSION, 9, 8, NAME, LockMode.Kind.LATCH));
            case TRANSACT -> Command.of(new Request.Transact(SESSION, 9, 8, EXTEND_KEY));
            case SET_KEY_LIMITS -> new Command.SetKeyLimits(KEY_LIMITS);
            case FORCE_DELETE -> new Command.ForceDelete(NAME);
            case FORCE_RELEASE_OF_SESSION ->
                    new Command.ForceRelease(NAME, 0x3003, 5_000, "hung", SESSION);
            case SET_QUOTA_OF_STORED ->
                    new Command.SetQuota(
                            new Quota(Quota.Scope.CLIENT, "billing", Quota.Resource.LATCHES, 77));
            case RESTART_GRACE -> new Command.RestartGrace(1L << 55, 10_000);
            case ATTRIBUTED ->
                    new Command.Attributed(
                            "alice", "hung", new Command.ForceRelease(NAME, 0x3003, 5_000, "hung"));
            case SET_KEY_LIMITS_WITH_GRACE ->
                    new Command.SetKeyLimits(new KeyLimits(86_400_000, true, 600_000, 0));
            case DISCARD_ANSWERS -> new Command.DiscardAnswers(SESSION);
            case END_SESSION -> new Command.EndSession(SESSION, 5_000);
            case CHANGE_USER_WITH_GRACE ->
                    new Command.ChangeUser(new UserChange.Remove("billing"), 0);
            case FORCE_DELETE_WITH_GRACE -> new Command.ForceDelete(NAME, 5_000);
            case START_DEADLINES -> new Command.StartDeadlines(77);
            case ANNOUNCE_CLOCK -> new Command.AnnounceClock(4_000, 1_798_000_000_000L);
            case MALFORMED -> new Command.Malformed();
        };
    }

    /** An acquire on behalf of callers that wait in their client. */
    static Command proxy() {
        return Command.of(new Request.Acquire(SESSION, 7, 5, true, CACHED, PROXY));
    }

    /** A snapshot in which one proxy holds a lock and another waits for it. */
    static Snapshot withProxies() {
        Grant hold =
                new Grant(
                        new Claim(SESSION, 8, CACHED, PROXY),
                        0x6006,
                        120_000,
                        0,
                        new SpareTokens(0x7002, 4_094));
        LockRecord lock =
                new LockRecord(CACHED.name(), hold, List.of(new Claim(SESSION, 9, CACHED, PROXY)));
        return Snapshots.of(1, 2, 3, Snapshot.LIFETIMES_FORMAT, List.of(), List.of(lock));
    }

    private static LockRequest lockWithOptions() {
        return new LockRequest(
                NAME,
                3,
                60_000,
                "why",
                LockMode.semaphore(2, 5),
                new AcquireTerms(1_500, List.of(new LockName("b")), true));
    }

    static Outcome outcome(Outcome.Kind kind) {
        return switch (kind) {
            case SESSION_OPENED -> new Outcome.SessionOpened(SESSION, 10_000);
            case SESSION_CLOSED -> new Outcome.SessionClosed();
            case GRANTED -> new Outcome.Granted(0x3003, 123_456);
            case QUEUED -> new Outcome.Queued(17);
            case CANCELLED -> new Outcome.Cancelled();
            case RELEASED -> new Outcome.Released();
            case REFUSED -> new Outcome.Refused(ErrorCode.NOT_HOLDER);
            case TRANSACTED ->
                    new Outcome.Transacted(
                            new KeyResult(
                                    1, false, List.of(new KeyResult.Key(VALUE, 4_000, 0x3003))));
            case COUNTED -> new Outcome.Counted(3);
            case DONE -> new Outcome.Done();
            case OVERTAKEN -> new Outcome.Overtaken();
        };
    }

    /** A snapshot with two sessions, a lock with waiters and one without. */
    static Snapshot snapshot(int format) {
        if (format >= Snapshot.LIFETIMES_FORMAT) {
            return withLifetimes(snapshot(Snapshot.RECALLS_FORMAT));
        }
        SessionId other = new SessionId(0x1002);
        boolean hasMembership = format >= Snapshot.MEMBERSHIP_FORMAT;
        boolean hasKinds = format >= Snapshot.KINDS_FORMAT;
        boolean hasRecalls = format >= Snapshot.RECALLS_FORMAT;
        SessionRecord.Answer overQuota =
                new SessionRecord.Answer(
                        5, new Outcome.Refused(ErrorCode.LIMIT_REACHED, "too many"));
        List<SessionRecord.Answer> answers =
                Stream.of(Outcome.Kind.values())
                        .filter(kind -> hasKinds || kind != Outcome.Kind.COUNTED)
                        .filter(kind -> kind != Outcome.Kind.TRANSACTED)
                        .map(kind -> new SessionRecord.Answer(10 + kind.ordinal(), outcome(kind)))
                        .toList();
        return Snapshots.of(
                99,
                123_456,
                0x7000_0000L,
                hasMembership ? 150_000 : 0,
                format,
                hasMembership ? MEMBERSHIP : Membership.UNKNOWN,
                hasKinds ? List.of(USER) : List.of(),
                hasRecalls ? List.of(QUOTA) : List.of(),
                hasKinds ? List.of(new SemaphoreLimit(new LockName("s"), 6)) : List.of(),
                hasKinds ? List.of(new LatchRecord(new LockName("l"), 4, 3)) : List.of(),
                List.of(
                        new SessionRecord(
                                SESSION,
                                SECRET,
                                10_000,
                                CLIENT,
                                hasKinds ? USER.id() : 0,
                                0x4004,
                                0,
                                9,
                                answers,
                                hasRecalls
                                        ? List.of(
                                                new Recall(8, 0x6006, 0, false),
                                                new Recall(2, 0x2002, 88, true))
                                        : List.of(),
                                BigInteger.ZERO,
                                null),
                        new SessionRecord(
                                other,
                                new SessionSecret(1, 2),
                                500,
                                new ClientMetadata("", "", 0),
                                User.ANYONE.id(),
                                0x1002,
                                format == 1 ? 0 : 130_000,
                                0,
                                hasRecalls ? List.of(overQuota) : List.of(),
                                List.of(),
                                BigInteger.ZERO,
                                null)),
                List.of(
                        new LockRecord(
                                NAME,
                                new Grant(
                                        new Claim(
                                                SESSION,
                                                7,
                                                new LockRequest(NAME, 3, 60_000, "why")),
                                        0x3003,
                                        99),
                                List.of(
                                        new Claim(other, 1, new LockRequest(NAME, 1, 0, "")),
                                        new Claim(SESSION, 12, new LockRequest(NAME, 4, 1, "x")))),
                        secondLock(format, other)));
    }

    /** Adds all that format 6 has: a set that is held and one that waits, handovers, and so on. */
    private static Snapshot withLifetimes(Snapshot older) {
        LockName x = new LockName("x");
        LockName y = new LockName("y");
        LockName r = new LockName("r");
        LockName s = new LockName("s");
        LockRequest both =
                new LockRequest(
                        y, 5, 0, "set", LockMode.MUTEX, AcquireTerms.of(0, List.of(x), true));
        Grant heldSet = new Grant(new Claim(SESSION, 20, both), 0x6100, 120_001, 0);
        List<Claim> waitingSet = List.of(new Claim(new SessionId(0x1002), 21, both));
        Grant reservation =
                new Grant(
                        new Claim(new SessionId(0), 0, new LockRequest(r, 0x5EC2E7, 0, "cart")),
                        0x6200,
                        120_002,
                        180_000,
                        SpareTokens.NONE,
                        new Handover("billing", 170_000, null));
        Grant takenUp =
                new Grant(
                        new Claim(SESSION, 22, new LockRequest(r, 6, 0, "")),
                        0x6300,
                        120_003,
                        0,
                        SpareTokens.NONE,
                        new Handover("", 170_000, reservation));
        Grant permit =
                new Grant(
                        new Claim(
                                SESSION,
                                23,
                                new LockRequest(s, 7, 0, "", LockMode.semaphore(6, 4))),
                        0x6400,
                        120_004,
                        0);
        List<LockRecord> locks = new ArrayList<>(older.locks());
        locks.add(new LockRecord(x, heldSet, waitingSet));
        locks.add(new LockRecord(y, heldSet, waitingSet));
        locks.add(new LockRecord(r, takenUp, List.of()));
        locks.add(new LockRecord(s, List.of(permit), List.of(), 7, 0));
        LockName k = new LockName("k");
        Claim ofKey = new Claim(new SessionId(0), 0, new LockRequest(k, 0, 0, "Redis key"));
        Handover value = Handover.ofKey("redis", VALUE);
        locks.add(
                new LockRecord(
                        k,
                        new Grant(ofKey, 0x6600, 120_005, 150_000, SpareTokens.NONE, value),
                        List.of()));
        List<SessionRecord> sessions = new ArrayList<>(older.sessions());
        Outcome refused = new Outcome.Refused(ErrorCode.TOO_MANY_PERMITS, "fewer");
        sessions.add(
                new SessionRecord(
                        new SessionId(0x1003),
                        new SessionSecret(3, 4),
                        600,
                        CLIENT,
                        User.ANYONE.id(),
                        0x1003,
                        0,
                        0,
                        List.of(
                                new SessionRecord.Answer(1, refused),
                                new SessionRecord.Answer(2, outcome(Outcome.Kind.TRANSACTED))),
                        List.of(),
                        BigInteger.ZERO,
                        null));
        return new Snapshot(
                older.appliedIndex(),
                older.clockMillis(),
                older.epochBase(),
                older.graceEndMillis(),
                Snapshot.LIFETIMES_FORMAT,
                older.membership(),
                older.users(),
                older.quotas(),
                List.of(new SemaphoreLimit(new LockName("t"), 6, "billing", 190_000)),
                List.of(new LatchRecord(new LockName("l"), 4, 3, "import", 200_000)),
                sessions,
                locks,
                new Deferred(
                        List.of(s),
                        List.of(
                                new SetPass(
                                        new SessionId(0x1002),
                                        21,
                                        0x6500,
                                        0x8000_0001,
                                        500,
                                        123_000)),
                        123_700,
                        "x"),
                KEY_LIMITS,
                List.of(),
                0,
                List.of());
    }

    private static LockRecord secondLock(int format, SessionId other) {
        if (format >= Snapshot.RECALLS_FORMAT) {
            Grant hold =
                    new Grant(
                            new Claim(SESSION, 8, CACHED),
                            0x6006,
                            120_000,
                            0,
                            new SpareTokens(0x7002, 4_094));
            return new LockRecord(CACHED.name(), hold, List.of());
        }
        return format == Snapshot.KINDS_FORMAT ? readers(other) : lock(new LockName("b"), other);
    }

    /** A read-write lock with two readers. */
    private static LockRecord readers(SessionId session) {
        LockName name = new LockName("b");
        return new LockRecord(
                name,
                Stream.of(2L, 3L)
                        .map(
                                number ->
                                        new Grant(
                                                new Claim(
                                                        session,
                                                        number,
                                                        new LockRequest(
                                                                name,
                                                                number,
                                                                0,
                                                                "m",
                                                                LockMode.READ)),
                                                0x5005,
                                                120_000,
                                                0))
                        .toList(),
                List.of());
    }

    /** A snapshot with many locks, which fills the buffers more than once. */
    static Snapshot large(int locks) {
        return Snapshots.of(
                1,
                2,
                3,
                Formats.NEWEST,
                List.of(),
                IntStream.range(0, locks)
                        .mapToObj(at -> lock(new LockName("lock-" + at), SESSION))
                        .toList());
    }

    private static LockRecord lock(LockName name, SessionId session) {
        return new LockRecord(
                name,
                new Grant(new Claim(session, 2, new LockRequest(name, 1, 0, "m")), 0x5005, 0),
                List.of());
    }

    /** A hold, and a wait that is nested in it. */
    static Snapshot withNesting() {
        Grant hold = new Grant(new Claim(SESSION, 8, CACHED), 0x6006, 120_000, 0);
        Claim nested = new Claim(SESSION, 9, CACHED, ExtraTerms.NONE.with(ExtraTerm.NESTED_IN, 8));
        return Snapshots.of(
                1,
                2,
                3,
                Snapshot.NESTING_FORMAT,
                List.of(),
                List.of(new LockRecord(CACHED.name(), hold, List.of(nested))));
    }

    static Snapshot withDiscardedAnswers() {
        SessionRecord session =
                new SessionRecord(
                        SESSION,
                        new SessionSecret(1, 2),
                        500,
                        CLIENT,
                        0,
                        0x1002,
                        0,
                        0,
                        List.of(new SessionRecord.Answer(200L << 31, new Outcome.Released())),
                        List.of(),
                        BigInteger.valueOf(0x80f6),
                        null);
        return Snapshots.of(1, 2, 3, Snapshot.DISCARDS_FORMAT, List.of(session), List.of());
    }

    static Snapshot withCountAndReceipt() {
        LockName name = new LockName("k");
        Grant key =
                new Grant(
                        new Claim(new SessionId(0), 0, new LockRequest(name, 0, 0, "Redis key")),
                        0x6006,
                        1,
                        30_000,
                        SpareTokens.NONE,
                        Handover.ofKey("redis", new Bytes(new byte[] {7})).withCount(2));
        return new Snapshot(
                1,
                2,
                3,
                0,
                Snapshot.DISCARDS_FORMAT,
                Membership.UNKNOWN,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new LockRecord(name, key, List.of())),
                Deferred.NONE,
                KEY_LIMITS,
                List.of(new Receipt(-5, 6, 13_500)),
                0,
                List.of());
    }

    /** A user who requires a secret, an immediate recall, and the longest lease. */
    static Snapshot withSafeDefaults() {
        SessionRecord session =
                new SessionRecord(
                        SESSION,
                        SECRET,
                        500,
                        CLIENT,
                        USER.id(),
                        0x1002,
                        0,
                        0,
                        List.of(),
                        List.of(new Recall(2, 0x5005, 88, false, true)),
                        BigInteger.ZERO,
                        null);
        return new Snapshot(
                1,
                2,
                3,
                0,
                Snapshot.SAFE_DEFAULTS_FORMAT,
                Membership.UNKNOWN,
                List.of(new User(USER.id(), USER.name(), USER.secretHash(), USER.rights(), true)),
                List.of(),
                List.of(),
                List.of(),
                List.of(session),
                List.of(lock(NAME, SESSION)),
                Deferred.NONE,
                KEY_LIMITS,
                List.of(),
                600_000,
                List.of());
    }

    static Command withCounts() {
        Bytes value = new Bytes(new byte[Long.BYTES]);
        return Command.of(
                new Request.Transact(
                        SESSION,
                        2,
                        1,
                        new KeyTransaction(
                                List.of(new LockName("k")),
                                Stream.of(
                                                KeyTransaction.Check.COUNT_ABOVE,
                                                KeyTransaction.Check.HAS_RECEIPT)
                                        .map(check -> new KeyTransaction.Test(0, check, value, 1))
                                        .toList(),
                                Stream.of(
                                                KeyTransaction.Action.TAKE_COUNTED,
                                                KeyTransaction.Action.INCREMENT,
                                                KeyTransaction.Action.DECREMENT,
                                                KeyTransaction.Action.KEEP_RECEIPT)
                                        .map(
                                                action ->
                                                        new KeyTransaction.Step(
                                                                KeyTransaction.Guard.ALWAYS,
                                                                new KeyTransaction.Change(
                                                                        0, action, value, 9)))
                                        .toList(),
                                false)));
    }
}
