package io.raftlock.chaos.ledger;

import io.raftlock.chaos.ledger.JournalSource.Recorded;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the log to a clean state machine, and records the effects of each command. */
final class Replay {
    private final LockStateMachine state = new LockStateMachine();
    private final LedgerProblems problems;
    private final Set<Long> digestsWanted;
    private final Map<Long, String> digests = new HashMap<>();
    private final HoldTracker holds = new HoldTracker();
    private final Map<Long, SessionLife> sessions = new LinkedHashMap<>();
    private final Map<NumberOf, NumberedCommand> requests = new LinkedHashMap<>();
    private final ClockHistory clock = new ClockHistory();
    private final CachedHolds cached = new CachedHolds();
    private long lastTerm;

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
        lastTerm = Math.max(lastTerm, recorded.term());
    }

    private void digestIfWanted(long index) {
        if (digestsWanted.contains(index)) {
            digests.put(index, StateDigest.of(state.snapshot()));
        }
    }

    private void track(long index, List<Command> commands, Applied applied) {
        Map<Long, List<Notice.WaiterGranted>> granted = grantsByPosition(applied.notices());
        for (int slot = 0; slot < commands.size(); slot++) {
            long position = LogPosition.of(index, slot).value();
            track(position, commands.get(slot), applied.outcomes().get(slot));
            if (commands.get(slot) instanceof Command.ExpireHold expire
                    && applied.outcomes().get(slot) instanceof Outcome.Done) {
                expired(position, expire, applied);
            }
            for (Notice.WaiterGranted grant : granted.getOrDefault(position, List.of())) {
                holds.waiterGranted(
                        grant.session().value(), grant.number(), grant.token(), position);
            }
        }
    }

    /**
     * Several holds of a lock can have the token, of which only some have reached their end. Nobody
     * is notified of the end of a detached hold.
     */
    private void expired(long position, Command.ExpireHold expire, Applied applied) {
        boolean isDetached = true;
        for (Notice notice : applied.notices()) {
            if (notice instanceof Notice.HoldEnded ended && ended.token() == expire.token()) {
                isDetached = false;
                holds.expired(expire.name(), ended.session().value(), ended.number(), position);
            }
        }
        if (isDetached) {
            holds.detachedExpired(expire.name(), expire.token(), position);
        }
    }

    /**
     * Groups grants by their position. A waiter's token is the position of the command that freed
     * the lock.
     */
    private static Map<Long, List<Notice.WaiterGranted>> grantsByPosition(List<Notice> notices) {
        Map<Long, List<Notice.WaiterGranted>> byPosition = new HashMap<>();
        for (Notice notice : notices) {
            if (notice instanceof Notice.WaiterGranted granted) {
                byPosition
                        .computeIfAbsent(granted.token(), token -> new ArrayList<>())
                        .add(granted);
            }
        }
        return byPosition;
    }

    private void track(long position, Command command, Outcome outcome) {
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
                    RENEW_TOKENS,
                    CANCEL_ACQUIRE,
                    RELEASE,
                    EXTEND_HOLD,
                    DETACH_HOLD,
                    TAKE_UP,
                    RESIZE_SEMAPHORE,
                    COUNT_DOWN ->
                    numbered(position, (Command.Numbered) command, outcome);
            // The runs have no users whose sessions could end with them.
            case EXPIRE_HOLD,
                    CHECKPOINT_TTL,
                    STAMP,
                    RAISE_FORMAT,
                    SET_MEMBERSHIP,
                    CHANGE_USER,
                    FORCE_RELEASE,
                    SET_QUOTA,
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

    private void numbered(long position, Command.Numbered command, Outcome outcome) {
        long session = command.session().value();
        sawCommand(session, position);
        NumberedCommand request =
                requests.computeIfAbsent(
                        new NumberOf(session, command.number()),
                        id -> new NumberedCommand(command));
        boolean again = request.isPerformed();
        request.add(position, outcome);
        if (!again) {
            performed(position, command, outcome);
        }
    }

    private void performed(long position, Command.Numbered command, Outcome outcome) {
        long session = command.session().value();
        if (command instanceof Command.Acquire acquire) {
            Claim claim = new Claim(acquire.session(), acquire.number(), acquire.lock());
            acquired(position, claim, outcome);
        } else if (command instanceof Command.Release release) {
            if (outcome instanceof Outcome.Released) {
                holds.released(release, position);
            } else if (outcome.equals(new Outcome.Refused(ErrorCode.NOT_HOLDER))) {
                holds.notReleased(release, position);
            }
        } else if (command instanceof Command.ResizeSemaphore resize) {
            if (outcome instanceof Outcome.Done) {
                holds.resized(resize, position);
            }
        } else if (command instanceof Command.CountDown down) {
            if (outcome instanceof Outcome.Counted counted) {
                holds.countedDown(down, counted.remaining(), position);
            }
        } else if (command instanceof Command.DetachHold detach) {
            if (outcome instanceof Outcome.Granted) {
                holds.detached(detach);
            }
        } else if (command instanceof Command.TakeUp takeUp) {
            if (outcome instanceof Outcome.Granted granted) {
                Claim claim = new Claim(takeUp.session(), takeUp.number(), takeUp.lock());
                holds.takenUp(claim, takeUp.token(), granted.token(), position);
            }
        } else if (outcome instanceof Outcome.Cancelled) {
            long number = ((Command.CancelAcquire) command).acquireNumber();
            holds.cancelled(session, number, position);
        }
    }

    private void acquired(long position, Claim claim, Outcome outcome) {
        if (outcome instanceof Outcome.Granted granted) {
            holds.granted(claim, granted.token(), position);
        } else if (outcome instanceof Outcome.Queued queued) {
            holds.queued(claim, queued.position(), position);
        }
    }

    Map<Long, String> digests() {
        return digests;
    }

    CachedHolds cached() {
        return cached;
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

    ClockHistory clock() {
        return clock;
    }
}
