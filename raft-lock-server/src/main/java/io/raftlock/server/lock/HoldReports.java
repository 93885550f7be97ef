package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports grants and ended holds to a {@link HoldObserver}, for the lock history. Nothing here
 * affects an outcome. Owned by the state machine.
 */
public final class HoldReports {
    private final Sessions sessions;
    private final Access access;
    private final Locks locks;
    private final ForcedReleases forcedReleases;

    private HoldObserver observer = HoldObserver.NONE;
    private long position;
    private long entryPosition;
    private long clockMillis;

    /** The number of hold records that the current entry has produced. */
    private int ordinal;

    /** The sender of the current command, if the log records one. */
    private @Nullable Operator operator;

    /** The user that the current command removes, which {@link Access} no longer knows. */
    private @Nullable User removedUser;

    /** Whether the current command closes a session whose client has given up its lease. */
    private boolean hasClientGivenUp;

    HoldReports(
            Sessions sessions,
            Access access,
            Locks locks,
            ForcedReleases forcedReleases,
            long position) {
        this.forcedReleases = forcedReleases;
        this.sessions = sessions;
        this.access = access;
        this.locks = locks;
        this.position = position;
    }

    /** Sets the observer that receives all further events. */
    public void sendTo(HoldObserver newObserver) {
        observer = newObserver;
    }

    /**
     * Returns the position of the last applied entry, as a number comparable with fencing tokens.
     * Like tokens, positions keep increasing after a restore from a backup.
     */
    public long position() {
        return position;
    }

    /** Describes up to {@code maxCount} current holds of the lock, oldest first. */
    public List<HoldRecord> holdsOf(LockName name, int maxCount) {
        Lock lock = locks.find(name);
        return lock == null || lock.kind() == LockMode.Kind.LATCH
                ? List.of()
                : lock.grants(maxCount).stream()
                        .map(
                                hold ->
                                        record(
                                                HoldRecord.Id.OPEN,
                                                name,
                                                hold,
                                                Outcome.HELD,
                                                releaser(hold)))
                        .toList();
    }

    /** Returns the queue lengths of up to {@code maxCount} locks, oldest queue first. */
    public Map<LockName, Integer> queueLengths(int maxCount) {
        Map<LockName, Integer> lengths = new LinkedHashMap<>();
        locks.totals().queues().awaitedLocks().stream()
                .limit(maxCount)
                .forEachOrdered(name -> lengths.put(name, locks.get(name).waiterCount()));
        return lengths;
    }

    void beginEntry(long newPosition, long nowMillis) {
        entryPosition = newPosition;
        clockMillis = nowMillis;
        ordinal = 0;
    }

    void endCommand() {
        operator = null;
        removedUser = null;
        hasClientGivenUp = false;
    }

    void endEntry(long newPosition) {
        observer.entryApplied(position, newPosition, clockMillis);
        position = newPosition;
    }

    /** Records who sent the current command, and why. */
    void attribute(Command.Attributed command) {
        hasClientGivenUp = command.isGivenUp();
        operator = hasClientGivenUp ? null : new Operator(command.user(), command.reason());
    }

    void recordRemovedUser(User user) {
        removedUser = user;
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
     *
     * @param isSooner whether the release brings the end forward, and so replaces an earlier
     *     release
     */
    void recordForcedRelease(Grant hold, String reason, boolean isSooner) {
        forcedReleases.put(
                hold, new Operator(operator == null ? "" : operator.name(), reason), isSooner);
    }

    /** Reports the end of a hold. Must be called before the hold is removed from its session. */
    void ended(Grant hold, Outcome cause) {
        Claim claim = hold.claim();
        Operator releaser = releaser(hold);
        forcedReleases.remove(hold);
        if (isLatch(claim)) {
            return;
        }
        Operator endedBy = operator == null ? releaser : operator.orReasonOf(releaser);
        Outcome outcome = outcome(hold, cause, endedBy != null);
        for (LockName name : claim.names()) {
            HoldRecord.Id id = new HoldRecord.Id(entryPosition, ordinal++);
            observer.ended(
                    record(id, name, hold, outcome, outcome == Outcome.FORCED ? endedBy : null));
        }
    }

    private Outcome outcome(Grant hold, Outcome cause, boolean hasOperator) {
        if (hasOperator || removedUser != null || isRecalledByForce(hold) || isRevokedKey(hold)) {
            return Outcome.FORCED;
        }
        if (hasClientGivenUp) {
            return Outcome.GAVE_UP;
        }
        return cause == Outcome.RELEASED && hold.isExpired(clockMillis)
                ? Outcome.TIME_LIMIT
                : cause;
    }

    /** Whether an operator is ending the hold, by a forced release or with its session. */
    boolean isBeingReleased(Grant hold) {
        return hold.isReservation()
                ? isRevokedKey(hold) || forcedReleases.find(hold) != null
                : isRecalledByForce(hold) || endingOf(hold) != null;
    }

    /** Returns the operator whose command ends the hold soonest, or null if there is none. */
    private @Nullable Operator releaser(Grant hold) {
        Operator forcing = forcedReleases.find(hold);
        Ending ending = endingOf(hold);
        if (ending == null || forcing == null) {
            return ending == null ? forcing : ending.operator();
        }

        Claim claim = hold.claim();
        Recall recall = sessions.get(claim.session()).recalls().forcedRecall(claim.number());
        boolean isReleasedFirst =
                recall != null
                        && (ending.deadlineMillis() == 0
                                || recall.deadlineMillis() <= ending.deadlineMillis());
        return isReleasedFirst
                ? forcing.orReasonOf(ending.operator())
                : ending.operator().orReasonOf(forcing);
    }

    private @Nullable Ending endingOf(Grant hold) {
        return hold.isReservation() || !sessions.hasEndings()
                ? null
                : sessions.get(hold.claim().session()).ending();
    }

    private boolean isRecalledByForce(Grant hold) {
        Claim claim = hold.claim();
        return !hold.isReservation()
                && sessions.get(claim.session()).recalls().forcedRecall(claim.number()) != null;
    }

    /**
     * Whether the hold is a Redis key that is being released by force. A forced release clears the
     * key's value. The missing value can still be detected after a snapshot is loaded, whereas
     * {@link #forcedReleases} is not saved in snapshots before format 10.
     */
    private static boolean isRevokedKey(Grant hold) {
        Handover handover = hold.handover();
        return handover != null
                && handover.value() == null
                && handover.minEndMillis() == 0
                && kind(hold) == HoldRecord.Kind.KEY;
    }

    private HoldRecord record(
            HoldRecord.Id id,
            LockName name,
            Grant hold,
            Outcome outcome,
            @Nullable Operator endedBy) {
        SessionId sessionId = hold.claim().session();
        ClientMetadata client;
        String user;
        if (hold.isReservation()) {
            // A reservation has no session. It records only the name that its quota is charged to,
            // which is the user name if the client was authenticated.
            client = new ClientMetadata(hold.toEntry().client(), "", 0);
            user = access.find(client.name()) == null ? "" : client.name();
        } else {
            Session session = sessions.get(sessionId);
            client = session.metadata();
            user = removedUser == null ? session.userName(access) : removedUser.name();
        }
        return new HoldRecord(
                id,
                name,
                kind(hold),
                hold.token(),
                hold.lastToken(),
                sessionId,
                client,
                user.equals(User.ANYONE.name()) ? "" : user,
                hold.claim().lock().metadata(),
                hold.sinceMillis(),
                outcome == Outcome.HELD ? 0 : clockMillis,
                false,
                outcome,
                endedBy == null ? "" : endedBy.name(),
                endedBy == null ? "" : endedBy.reason());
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
