package io.raftlock.chaos.ledger;

import io.raftlock.chaos.ledger.JournalSource.Recorded;
import io.raftlock.chaos.ledger.QuotaTracker.Decision;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.User;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Applies the log to a clean state machine, and records the effects of each command. */
final class Replay {
    /** Refusals that are decided before a request gets to its locks. */
    private static final Set<ErrorCode> EARLY_REFUSALS =
            Set.of(
                    ErrorCode.SESSION_EXPIRED,
                    ErrorCode.MALFORMED,
                    ErrorCode.TOO_MANY_REQUESTS,
                    ErrorCode.ALREADY_COMPLETED,
                    ErrorCode.CANCELLED,
                    ErrorCode.DENIED);

    private final LockStateMachine state = new LockStateMachine();
    private final LedgerProblems problems;
    private final Set<Long> digestsWanted;
    private final Map<Long, String> digests = new HashMap<>();
    private final HoldTracker holds = new HoldTracker();
    private final StoredTracker stored = new StoredTracker(holds);
    private final KeyTracker keys = new KeyTracker(holds);
    private final ForceTracker forces = new ForceTracker(holds, keys);
    private final QuotaTracker quotas = new QuotaTracker(holds);
    private final Map<Long, SessionLife> sessions = new LinkedHashMap<>();
    private final Map<NumberOf, NumberedCommand> requests = new LinkedHashMap<>();
    private final ClockHistory clock = new ClockHistory();
    private final CachedHolds cached = new CachedHolds();
    private final Set<Long> anonymousSessions = new HashSet<>();
    private long lastTerm;

    /** The terms by the index of their first entry. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>(Map.of(0L, 0L));

    private record NumberOf(long session, long number) {}

    Replay(LedgerProblems problems, Set<Long> digestsWanted) {
        this.problems = problems;
        this.digestsWanted = digestsWanted;
        digestIfWanted(0);
    }

    /** Applies an entry. Returns false if this fails. Then no later entry can be applied either. */
    boolean apply(Recorded recorded) {
        checkTerm(recorded);
        long index = recorded.index();
        try {
            Entry entry = EntryCodec.decode(ByteBuffer.wrap(recorded.entry()), Formats.NEWEST);
            Applied applied = state.apply(index, entry);
            clock.add(index, state.clockMillis());
            track(index, entry.commands(), applied);
            cached.track(entry, applied, state);
        } catch (RuntimeException e) {
            problems.unreadable(index, e);
            return false;
        }
        digestIfWanted(index);
        return true;
    }

    private void checkTerm(Recorded recorded) {
        if (recorded.term() < lastTerm) {
            problems.termFell(recorded.index(), lastTerm, recorded.term());
        }
        if (recorded.term() > lastTerm) {
            lastTerm = recorded.term();
            terms.put(recorded.index(), lastTerm);
        }
    }

    private void digestIfWanted(long index) {
        if (digestsWanted.contains(index)) {
            digests.put(index, StateDigest.of(state.snapshot()));
        }
    }

    private void track(long index, List<Command> commands, Applied applied) {
        holds.beginEntry(state.clockMillis());
        EntryNotices notices = new EntryNotices(applied.notices(), holds, stored);
        long position = LogPosition.of(index, 0).value();
        for (int slot = 0; slot < commands.size(); slot++) {
            position = LogPosition.of(index, slot).value();
            Command command =
                    commands.get(slot) instanceof Command.Attributed attributed
                            ? attributed.command()
                            : commands.get(slot);
            stored.beginCommand();
            track(position, command, applied.outcomes().get(slot), notices);
            notices.refuseWaiters(command, position);
            notices.grantWaiters(position);
            for (LockName semaphore : stored.shrunk()) {
                holds.checkSizes(semaphore, position);
            }
        }
        notices.endEntry(position);
        if (holds.deferrals().isOpen() && state.snapshot().deferred().admissions().isEmpty()) {
            holds.deferrals().caughtUp(position);
        }
    }

    private void track(long position, Command command, Outcome outcome, EntryNotices notices) {
        switch (command.kind()) {
            case OPEN_SESSION, OPEN_SESSION_OF_USER ->
                    opened(position, (Command.OpenSession) command, outcome);
            case CLOSE_SESSION -> {
                if (outcome instanceof Outcome.SessionClosed) {
                    long session = ((Command.CloseSession) command).session().value();
                    sessionEnded(session, position, EndReason.SESSION_CLOSED);
                }
            }
            case EXPIRE_SESSION -> {
                if (outcome instanceof Outcome.Done) {
                    long session = ((Command.ExpireSession) command).session().value();
                    sessionEnded(session, position, EndReason.SESSION_EXPIRED);
                }
            }
            case RESET_TTL -> sawCommand(((Command.ResetTtl) command).session().value(), position);
            case ACQUIRE,
                    ACQUIRE_WITH_OPTIONS,
                    ACQUIRE_WITH_CACHING,
                    ACQUIRE_ABOVE_DECLARED,
                    RENEW_TOKENS,
                    CANCEL_ACQUIRE,
                    RELEASE,
                    EXTEND_HOLD,
                    DETACH_HOLD,
                    TAKE_UP,
                    RESIZE_SEMAPHORE,
                    RESIZE_WITH_LIFETIME,
                    COUNT_DOWN,
                    COUNT_DOWN_WITH_LIFETIME,
                    DELETE,
                    TRANSACT ->
                    numbered(position, (Command.Numbered) command, outcome, notices);
            case EXPIRE_HOLD -> {
                if (outcome instanceof Outcome.Done) {
                    Command.ExpireHold expire = (Command.ExpireHold) command;
                    // Several holds can have the token, of which only some end.
                    notices.expireHolds(expire.name(), token -> token == expire.token(), position);
                    holds.expireReservation(expire.name(), position);
                }
            }
            case FORCE_DELETE, FORCE_DELETE_WITH_GRACE -> {
                if (outcome instanceof Outcome.Done) {
                    LockName name = ((Command.ForceDelete) command).name();
                    stored.deleteLatch(name, position);
                    stored.deleteResize(name, position);
                    holds.endReservation(name, position, EndReason.DELETED);
                }
            }

            case STAMP -> stored.expireAll(position);
            case RAISE_FORMAT ->
                    holds.formatRaised(((Command.RaiseFormat) command).format(), position);
            case FORCE_RELEASE ->
                    forces.forced(
                            (Command.ForceRelease) command,
                            outcome instanceof Outcome.Done,
                            position);
            case SET_QUOTA -> {
                if (outcome instanceof Outcome.Done) {
                    quotas.set(((Command.SetQuota) command).quota());
                }
            }
            // No run removes a user, ends a session, forces holds by session or without a grace
            // period, or limits stored entries.
            case CHECKPOINT_TTL,
                    SET_MEMBERSHIP,
                    RESTART_GRACE,
                    CHANGE_USER,
                    CHANGE_USER_WITH_GRACE,
                    END_SESSION,
                    START_DEADLINES,
                    FORCE_RELEASE_OF_SESSION,
                    SET_QUOTA_OF_STORED,
                    SET_KEY_LIMITS,
                    SET_KEY_LIMITS_WITH_GRACE,
                    ATTRIBUTED,
                    ANNOUNCE_CLOCK,
                    DISCARD_ANSWERS,
                    MALFORMED -> {}
        }
    }

    private void opened(long position, Command.OpenSession open, Outcome outcome) {
        if (outcome instanceof Outcome.SessionOpened opened) {
            long id = opened.session().value();
            SessionLife life =
                    new SessionLife(
                            id,
                            open.metadata().name(),
                            opened.ttlMillis(),
                            position,
                            LoggedHold.NOT_ENDED,
                            EndReason.NONE,
                            position);
            sessions.putIfAbsent(id, life);
            if (open.user() == User.ANYONE.id()) {
                anonymousSessions.add(id);
            }
            sawCommand(id, position);
        }
    }

    private void sawCommand(long session, long position) {
        sessions.computeIfPresent(
                session,
                (id, life) -> life.how() == EndReason.NONE ? life.withLastCommand(position) : life);
    }

    private void sessionEnded(long session, long position, EndReason how) {
        SessionLife life = sessions.get(session);
        if (life != null && life.how() == EndReason.NONE) {
            sessions.put(session, life.endedAt(position, how));
            holds.sessionEnded(session, position, how);
        }
    }

    private void numbered(
            long position, Command.Numbered command, Outcome outcome, EntryNotices notices) {
        long session = command.request().session().value();
        sawCommand(session, position);
        NumberedCommand request =
                requests.computeIfAbsent(
                        new NumberOf(session, command.request().number()),
                        id -> new NumberedCommand(command));
        boolean again = request.isPerformed();
        request.add(position, outcome);
        if (!again) {
            if (endsExpired(command, outcome)) {
                endExpired(position, command, notices);
            }
            trackQuotas(position, command, outcome);
            performed(position, command, outcome);
        }
    }

    /** Whether a new request first ends what has expired under its names. */
    private boolean endsExpired(Command.Numbered command, Outcome outcome) {
        return holds.isFormat6()
                && (command.request() instanceof Request.Acquire
                        || command.request() instanceof Request.ResizeSemaphore
                        || command.request() instanceof Request.CountDown
                        || command.request() instanceof Request.Delete
                        || command.request() instanceof Request.Transact)
                && !(outcome instanceof Outcome.Refused refused
                        && EARLY_REFUSALS.contains(refused.code()));
    }

    private void endExpired(long position, Command.Numbered command, EntryNotices notices) {
        for (LockName name : command.used()) {
            stored.expire(name, position);
            notices.refuseWaiters(command, position);
            notices.expireHolds(name, token -> true, position);
            holds.expireReservation(name, position);
            notices.refuseWaiters(command, position);
        }
        // Waiters for a shared lock come before the request. One for a mutex may pass a set later.
        if (command.request() instanceof Request.Acquire acquire
                && acquire.lock().mode().kind() != LockMode.Kind.MUTEX) {
            notices.grantWaiters(position);
        }
    }

    private void trackQuotas(long position, Command.Numbered command, Outcome outcome) {
        Decision decision;
        if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.LIMIT_REACHED) {
            decision = Decision.OVER_QUOTA;
        } else if (outcome instanceof Outcome.Queued) {
            decision = Decision.QUEUED;
        } else if ((outcome instanceof Outcome.Granted
                        && command.request() instanceof Request.Acquire)
                || (outcome instanceof Outcome.Transacted transacted
                        && transacted.result().hasTaken())) {
            decision = Decision.GRANTED;
        } else {
            return;
        }
        quotas.decided(command.used().get(0), decision, position);
    }

    private void performed(long position, Command.Numbered command, Outcome outcome) {
        long session = command.request().session().value();
        if (command.request() instanceof Request.Acquire acquire) {
            Claim claim =
                    new Claim(
                            acquire.session(), acquire.number(), acquire.lock(), command.extras());
            acquired(position, claim, outcome);
        } else if (command.request() instanceof Request.Release release) {
            if (outcome instanceof Outcome.Released) {
                holds.released(release, position);
            } else if (outcome.equals(new Outcome.Refused(ErrorCode.NOT_HOLDER))) {
                holds.notReleased(release, position);
            }
        } else if (command.request() instanceof Request.RenewTokens renew) {
            if (outcome instanceof Outcome.Granted granted) {
                holds.renewed(renew, granted.token());
            }
        } else if (command.request() instanceof Request.ResizeSemaphore resize) {
            if (outcome instanceof Outcome.Done) {
                stored.resized(resize, position);
            }
        } else if (command.request() instanceof Request.CountDown down) {
            if (outcome instanceof Outcome.Counted counted) {
                stored.countedDown(down, counted.remaining(), position);
            }
        } else if (command.request() instanceof Request.Delete delete) {
            if (outcome instanceof Outcome.Done && delete.of() == LockMode.Kind.LATCH) {
                stored.deleteLatch(delete.name(), position);
            } else if (outcome instanceof Outcome.Done) {
                stored.deleteResize(delete.name(), position);
            }
        } else if (command.request() instanceof Request.DetachHold detach) {
            if (outcome instanceof Outcome.Granted granted) {
                holds.detached(detach, granted.deadlineMillis(), position);
            }
        } else if (command.request() instanceof Request.TakeUp takeUp) {
            if (outcome instanceof Outcome.Granted granted) {
                Claim claim = new Claim(takeUp.session(), takeUp.number(), takeUp.lock());
                holds.takenUp(claim, takeUp.token(), granted.token(), position);
            }
        } else if (command.request() instanceof Request.Transact transact) {
            if (outcome instanceof Outcome.Transacted transacted) {
                keys.transacted(transact, transacted.result(), position);
            }
        } else if (outcome instanceof Outcome.Cancelled) {
            long number = ((Request.CancelAcquire) command.request()).acquireNumber();
            holds.cancelled(session, number, position);
        }
    }

    private void acquired(long position, Claim claim, Outcome outcome) {
        stored.claimed(claim.name(), position);
        if (outcome instanceof Outcome.Queued
                || outcome.equals(new Outcome.Refused(ErrorCode.NOT_AVAILABLE))) {
            keys.blocked(claim);
        }
        if (outcome instanceof Outcome.Granted granted) {
            holds.granted(claim, granted.token(), position);
        } else if (outcome instanceof Outcome.Queued queued) {
            holds.queued(claim, queued.position(), position);
        } else if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.TOO_MANY_PERMITS
                && !holds.isOversized(claim, position)) {
            holds.anomaly(
                    "%s was refused at %d, although there are so many permits"
                            .formatted(claim, position));
        }
    }

    Map<Long, String> digests() {
        return digests;
    }

    CachedHolds cached() {
        return cached;
    }

    ForceTracker forces() {
        return forces;
    }

    QuotaTracker quotas() {
        return quotas;
    }

    Set<Long> anonymousSessions() {
        return anonymousSessions;
    }

    KeyTracker keys() {
        return keys;
    }

    HoldTracker holds() {
        return holds;
    }

    Map<Long, SessionLife> sessions() {
        return sessions;
    }

    List<NumberedCommand> requests() {
        return List.copyOf(requests.values());
    }

    NavigableMap<Long, Long> terms() {
        return terms;
    }

    ClockHistory clock() {
        return clock;
    }

    int format() {
        return state.format();
    }
}
