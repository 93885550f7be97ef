package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports holds to the history. Nothing here is replicated or affects an outcome. Owned by the
 * state machine.
 */
public final class HoldReports {
    /**
     * The maximum number of pending forced releases to track. Those of the oldest holds are dropped
     * first.
     */
    private static final int MAX_FORCED = 1_024;

    private final Sessions sessions;
    private final Access access;
    private final Locks locks;
    private final TreeMap<Grant, Operator> forced =
            new TreeMap<>(
                    Comparator.comparingLong(Grant::token)
                            .thenComparing(Grant::claim, Claim.ORDER)
                            .thenComparing(hold -> hold.claim().name()));

    private HoldObserver observer = HoldObserver.NONE;
    private long position;
    private long entryPosition;
    private long clockMillis;
    private int ordinal;

    /** The sender of the current command, if the log records one. */
    private @Nullable Operator operator;

    /** The user that the current command removes, which {@link Access} no longer knows. */
    private @Nullable User removed;

    /** Whether the current command closes a session whose client has given up its lease. */
    private boolean isGivenUp;

    private record Operator(String name, String reason) {}

    HoldReports(Sessions sessions, Access access, Locks locks, long position) {
        this.sessions = sessions;
        this.access = access;
        this.locks = locks;
        this.position = position;
    }

    public void sendTo(HoldObserver next) {
        observer = next;
    }

    /**
     * Returns the position of the last applied entry, on the scale of fencing tokens. It also rises
     * across a restore.
     */
    public long position() {
        return position;
    }

    /** Describes up to {@code most} current holds of the lock, oldest first. */
    public List<HoldRecord> holdsOf(LockName name, int most) {
        Lock lock = locks.find(name);
        return lock == null || lock.kind() == LockMode.Kind.LATCH
                ? List.of()
                : lock.grants(most).stream()
                        .map(hold -> record(HoldRecord.Id.OPEN, name, hold, Outcome.HELD, null))
                        .toList();
    }

    /** Returns the queue lengths of up to {@code most} locks, oldest queue first. */
    public Map<LockName, Integer> queueLengths(int most) {
        Map<LockName, Integer> lengths = new LinkedHashMap<>();
        locks.totals().queues().awaited().stream()
                .limit(most)
                .forEachOrdered(name -> lengths.put(name, locks.get(name).waiterCount()));
        return lengths;
    }

    void beginEntry(long at, long nowMillis) {
        entryPosition = at;
        clockMillis = nowMillis;
        ordinal = 0;
    }

    void endCommand() {
        operator = null;
        removed = null;
        isGivenUp = false;
    }

    void endEntry(long at) {
        observer.entryApplied(position, at, clockMillis);
        position = at;
    }

    void attribute(Command.Attributed command) {
        isGivenUp = command.isGivenUp();
        operator = isGivenUp ? null : new Operator(command.user(), command.reason());
    }

    void removing(User user) {
        removed = user;
    }

    void announce(Command.AnnounceClock clock) {
        observer.clockAnnounced(clock);
    }

    void granted(Claim claim) {
        if (!isLatch(claim)) {
            claim.names().forEach(observer::granted);
        }
    }

    void failed(Claim claim) {
        if (!isLatch(claim)) {
            claim.names().forEach(observer::failed);
        }
    }

    /**
     * Remembers who forced a release, since another command ends the hold after the revocation
     * grace period.
     */
    void forcing(Grant hold, String reason) {
        forced.put(hold, new Operator(operator == null ? "" : operator.name(), reason));
        if (forced.size() > MAX_FORCED) {
            forced.remove(forced.firstKey());
        }
    }

    /** Reports the end of a hold. Must be called before the hold is removed from its session. */
    void ended(Grant hold, Outcome cause) {
        Claim claim = hold.claim();
        Operator earlier = forced.isEmpty() ? null : forced.remove(hold);
        if (isLatch(claim)) {
            return;
        }
        Operator by = operator == null ? earlier : operator;
        Outcome outcome = outcome(hold, cause, by != null);
        for (LockName name : claim.names()) {
            HoldRecord.Id id = new HoldRecord.Id(entryPosition, ordinal++);
            observer.ended(record(id, name, hold, outcome, outcome == Outcome.FORCED ? by : null));
        }
    }

    private Outcome outcome(Grant hold, Outcome cause, boolean hasOperator) {
        if (cause == Outcome.SESSION_EXPIRED) {
            return cause;
        }
        if (hasOperator || removed != null || isRecalledByForce(hold) || isRevokedKey(hold)) {
            return Outcome.FORCED;
        }
        if (isGivenUp) {
            return Outcome.GAVE_UP;
        }
        return cause == Outcome.RELEASED && hold.isExpired(clockMillis)
                ? Outcome.TIME_LIMIT
                : cause;
    }

    private boolean isRecalledByForce(Grant hold) {
        Claim claim = hold.claim();
        return !hold.isReservation()
                && sessions.get(claim.session()).recalls().forced(claim.number()) != null;
    }

    /** Recognizes a revoked key by its missing value, which, like a recall, survives a snapshot. */
    private static boolean isRevokedKey(Grant hold) {
        Handover handover = hold.handover();
        return handover != null
                && handover.value() == null
                && handover.minEndMillis() == 0
                && kind(hold) == HoldRecord.Kind.KEY;
    }

    private HoldRecord record(
            HoldRecord.Id id, LockName name, Grant hold, Outcome outcome, @Nullable Operator by) {
        SessionId sessionId = hold.claim().session();
        ClientMetadata client;
        User user;
        if (hold.isReservation()) {
            // A reservation keeps only the quota name, which is the user name if there is one.
            client = new ClientMetadata(hold.toEntry().client(), "", 0);
            user = access.find(client.name());
        } else {
            Session session = sessions.get(sessionId);
            client = session.metadata();
            user = removed == null ? access.find(session.user()) : removed;
        }
        return new HoldRecord(
                id,
                name,
                kind(hold),
                hold.token(),
                hold.lastToken(),
                sessionId,
                client,
                user == null || user.isAnyone() ? "" : user.name(),
                hold.claim().lock().metadata(),
                hold.sinceMillis(),
                outcome == Outcome.HELD ? 0 : clockMillis,
                false,
                outcome,
                by == null ? "" : by.name(),
                by == null ? "" : by.reason());
    }

    private static HoldRecord.Kind kind(Grant hold) {
        Claim claim = hold.claim();
        if (hold.isReservation()) {
            return claim.equals(Claim.key(claim.name()))
                    ? HoldRecord.Kind.KEY
                    : HoldRecord.Kind.RESERVATION;
        }
        LockMode mode = claim.lock().mode();
        return switch (mode.kind()) {
            case MUTEX -> HoldRecord.Kind.MUTEX;
            case READ_WRITE ->
                    mode.equals(LockMode.READ) ? HoldRecord.Kind.READ : HoldRecord.Kind.WRITE;
            case SEMAPHORE, LATCH -> HoldRecord.Kind.SEMAPHORE;
        };
    }

    private static boolean isLatch(Claim claim) {
        return claim.lock().mode().kind() == LockMode.Kind.LATCH;
    }
}
