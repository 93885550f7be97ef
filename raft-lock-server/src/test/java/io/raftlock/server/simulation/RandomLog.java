package io.raftlock.server.simulation;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Capacity;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Draws entries with every command for locks, on so few names that all features meet. It looks at
 * the state to name holds and waits that exist, and uses only commands that the format has.
 */
final class RandomLog {
    /** So small that every table fills and evicts, and every budget runs out. */
    static final Capacity TINY = new Capacity(3, 2, 3, 40, 100);

    private static final int MOST_SESSIONS = 4;
    private static final List<String> CLIENTS = List.of("a", "b", "c");

    private final Random chance;
    private final LockStateMachine machine;
    private long clockMillis;
    private long lastNumber;
    private Snapshot state;

    RandomLog(long seed, LockStateMachine machine) {
        chance = new Random(seed);
        this.machine = machine;
        state = machine.snapshot();
    }

    /** Returns an entry for the present state. The caller applies it. */
    Entry next() {
        state = machine.snapshot();
        clockMillis += chance.nextInt(4) == 0 ? chance.nextInt(200) : 0;
        return new Entry(
                clockMillis, Stream.generate(this::command).limit(1 + chance.nextInt(4)).toList());
    }

    private Command command() {
        if (state.sessions().size() < MOST_SESSIONS && (state.sessions().isEmpty() || oneIn(4))) {
            return new Command.OpenSession(
                    new SessionSecret(1, ++lastNumber),
                    10_000,
                    new ClientMetadata(any(CLIENTS), "host", 1));
        }
        List<Grant> holds = state.locks().stream().flatMap(lock -> lock.holds().stream()).toList();
        int roll = chance.nextInt(100);
        if (roll < 40 || holds.isEmpty()) {
            return acquire(holds);
        }
        return roll < 75 ? changeOf(any(holds)) : roll < 88 ? storedChange() : otherChange();
    }

    private Command acquire(List<Grant> holds) {
        SessionId session = anySession();
        long owner = oneIn(3) ? 100 + lastNumber : chance.nextInt(4);
        LockMode.Kind kind = any(List.of(LockMode.Kind.values()));
        kind = oneIn(3) ? LockMode.Kind.MUTEX : kind;
        LockName name = name(kind);
        boolean isCached = kind == LockMode.Kind.MUTEX && oneIn(6);
        LockRequest lock =
                new LockRequest(
                        name,
                        owner,
                        !isCached && oneIn(4) ? millis() : 0,
                        "",
                        mode(kind),
                        kind == LockMode.Kind.MUTEX && !isCached ? terms(name) : AcquireTerms.NONE);
        List<Long> inUse =
                holds.stream()
                        .filter(
                                hold ->
                                        hold.isCached()
                                                && hold.claim().session().equals(session)
                                                && oneIn(2))
                        .map(hold -> hold.claim().number())
                        .toList();
        lock =
                oneIn(3)
                        ? lock.withCaching(isCached, List.of())
                        : lock.untimed().withCaching(isCached, inUse);
        boolean isProxy = isCached && oneIn(2);
        boolean isMarked =
                state.format() >= ExtraTerm.EARLY_HAND_OVER.format()
                        && lock.allowsEarlyHandOver()
                        && !oneIn(4);
        return Command.of(
                new Request.Acquire(
                        session,
                        ++lastNumber,
                        acknowledged(),
                        !oneIn(6),
                        lock,
                        isProxy
                                ? ExtraTerms.NONE.with(ExtraTerm.HAND_OFF, 1)
                                : isMarked ? ExtraTerms.MARKED : ExtraTerms.NONE));
    }

    private LockMode mode(LockMode.Kind kind) {
        int declared = oneIn(6) ? 2 : 3;
        return switch (kind) {
            case MUTEX -> LockMode.MUTEX;
            case READ_WRITE -> oneIn(3) ? LockMode.WRITE : LockMode.READ;
            case SEMAPHORE ->
                    LockMode.semaphore(
                            oneIn(2) ? 1 : 1 + chance.nextInt(isFormat6() ? 4 : declared),
                            declared);
            case LATCH -> LockMode.latch(oneIn(20) ? 3 : 2);
        };
    }

    private AcquireTerms terms(LockName name) {
        if (!oneIn(3)) {
            return AcquireTerms.of(oneIn(5) ? millis() : 0, List.of(), false);
        }
        List<LockName> others =
                Stream.generate(() -> name(LockMode.Kind.MUTEX))
                        .limit(2)
                        .filter(other -> !other.equals(name))
                        .distinct()
                        .toList();
        return AcquireTerms.of(0, others, false);
    }

    private Command changeOf(Grant hold) {
        Claim claim = hold.claim();
        SessionId session = hold.isReservation() ? anySession() : claim.session();
        LockName name = claim.name();
        long owner = claim.lock().owner();
        long number = ++lastNumber;
        long upTo = acknowledged();
        if (hold.isReservation() && oneIn(2)) {
            LockRequest lock =
                    new LockRequest(name, chance.nextInt(4), oneIn(3) ? millis() : 0, "");
            return Command.of(
                    new Request.TakeUp(
                            session,
                            number,
                            upTo,
                            oneIn(3) ? lock : lock.keepingMinHold(),
                            hold.token(),
                            owner));
        }
        return switch (chance.nextInt(14)) {
            case 0 ->
                    Command.of(
                            new Request.ExtendHold(
                                    session, number, upTo, name, owner, hold.token(), millis()));
            case 1, 2 ->
                    Command.of(
                            new Request.DetachHold(
                                    session, number, upTo, name, owner, hold.token(), millis(), 7));
            case 3, 4 ->
                    Command.of(new Request.CancelAcquire(session, number, upTo, claim.number()));
            case 5 ->
                    Command.of(
                            new Request.RenewTokens(
                                    session, number, upTo, name, owner, hold.token()));
            case 6 ->
                    new Command.ForceRelease(
                            name,
                            oneIn(3) ? 0 : hold.token(),
                            millis(),
                            "",
                            isFormat6() && oneIn(2) ? session : new SessionId(0));
            case 7 -> new Command.ExpireHold(name, hold.token());
            default ->
                    Command.of(
                            new Request.Release(session, number, upTo, name, owner, hold.token()));
        };
    }

    private Command storedChange() {
        SessionId session = anySession();
        long number = ++lastNumber;
        List<Claim> large = waits().stream().filter(RandomLog::wantsSeveralPermits).toList();
        if (!large.isEmpty() && oneIn(2)) {
            // Chance alone seldom shrinks a semaphore below a request that waits for it.
            Claim wait = any(large);
            int permits = wait.lock().mode().permits() - 1;
            return Command.of(
                    new Request.ResizeSemaphore(
                            session, number, acknowledged(), wait.name(), permits, 0));
        }
        LockMode.Kind kind = oneIn(3) ? LockMode.Kind.SEMAPHORE : LockMode.Kind.LATCH;
        if (isFormat6() && oneIn(6)) {
            return oneIn(2)
                    ? Command.of(
                            new Request.Delete(session, number, acknowledged(), name(kind), kind))
                    : new Command.ForceDelete(name(oneIn(2) ? kind : LockMode.Kind.MUTEX));
        }
        long lifetimeMillis = isFormat6() && oneIn(3) ? millis() : 0;
        return kind == LockMode.Kind.LATCH
                ? Command.of(
                        new Request.CountDown(
                                session,
                                number,
                                acknowledged(),
                                name(kind),
                                2,
                                chance.nextInt(3),
                                lifetimeMillis))
                : Command.of(
                        new Request.ResizeSemaphore(
                                session,
                                number,
                                acknowledged(),
                                name(kind),
                                1 + chance.nextInt(5),
                                lifetimeMillis));
    }

    private static boolean wantsSeveralPermits(Claim claim) {
        LockMode mode = claim.lock().mode();
        return mode.kind() == LockMode.Kind.SEMAPHORE && mode.permits() > 1;
    }

    private List<Claim> waits() {
        return state.locks().stream().flatMap(lock -> lock.waiters().stream()).toList();
    }

    private Command otherChange() {
        List<Claim> waits = waits();
        int roll = chance.nextInt(12);
        if (roll < 3 && !waits.isEmpty()) {
            Claim wait = any(waits);
            if (wait.ticket() != 0 && oneIn(2)) {
                return Command.of(
                        new Request.Release(
                                wait.session(),
                                ++lastNumber,
                                acknowledged(),
                                wait.name(),
                                wait.lock().owner(),
                                wait.ticket()));
            }
            return Command.of(
                    new Request.CancelAcquire(
                            wait.session(), ++lastNumber, acknowledged(), wait.number()));
        }
        if (roll == 3) {
            SessionRecord session = any(state.sessions());
            return new Command.CloseSession(session.id(), session.secret());
        }
        if (roll == 4) {
            return new Command.SetQuota(quota());
        }
        List<Command.ExpireHold> overdue = machine.overdueHolds(clockMillis, 4);
        return roll < 8 && !overdue.isEmpty() ? any(overdue) : new Command.Stamp();
    }

    private Quota quota() {
        List<Quota.Resource> resources =
                new ArrayList<>(List.of(Quota.Resource.LOCKS, Quota.Resource.WAITERS));
        if (isFormat6()) {
            resources.addAll(List.of(Quota.Resource.LATCHES, Quota.Resource.SEMAPHORES));
        }
        boolean isForClient = oneIn(2);
        return new Quota(
                isForClient ? Quota.Scope.CLIENT : Quota.Scope.PREFIX,
                isForClient ? "a" : any(List.of("MUTEX", "LATCH", "S")),
                any(resources),
                oneIn(3) ? 2 + chance.nextInt(8) : Quota.UNLIMITED);
    }

    /** Now and then a name of another kind. */
    private LockName name(LockMode.Kind kind) {
        LockMode.Kind of = oneIn(40) ? any(List.of(LockMode.Kind.values())) : kind;
        int names =
                switch (of) {
                    case MUTEX, LATCH -> 5;
                    case SEMAPHORE -> 3;
                    case READ_WRITE -> 2;
                };
        return new LockName(of + "/" + chance.nextInt(names));
    }

    private SessionId anySession() {
        return any(state.sessions()).id();
    }

    private long acknowledged() {
        return Math.max(0, lastNumber - 10);
    }

    private long millis() {
        return 1L + chance.nextInt(600);
    }

    private boolean isFormat6() {
        return state.format() >= Snapshot.LIFETIMES_FORMAT;
    }

    private boolean oneIn(int cases) {
        return chance.nextInt(cases) == 0;
    }

    private <T> T any(List<T> values) {
        return values.get(chance.nextInt(values.size()));
    }
}
