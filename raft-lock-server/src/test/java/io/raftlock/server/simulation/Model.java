package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Ending;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Handover;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.lock.User;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Who holds and awaits what, made of commands and outcomes alone, by plainer means than the state
 * machine's: nothing is forgotten here, so whatever takes effect twice shows.
 */
final class Model {
    /** Begins the metadata of acquires that belong to one call of the API. */
    static final String ONE_CALL = "call-";

    private static final class Known {
        final Command.OpenSession open;
        boolean ended;
        long lastCommand;
        long deadlineMillis;
        long answeredUpTo;

        /** The entry in which an operator began to end the session, or 0. */
        long markIndex;

        boolean awaitsDeadline;
        long endMillis = Long.MAX_VALUE;

        final Map<Long, Outcome> answers = new HashMap<>();

        Known(Command.OpenSession open, long position) {
            this.open = open;
            lastCommand = position;
        }

        void spoke(long position) {
            lastCommand = position;
            deadlineMillis = 0;
        }
    }

    /** Has the locks that are taken though no session holds them. */
    private static final SessionId NOBODY = new SessionId(0);

    private final ModelLocks locks = new ModelLocks();
    private final Map<SessionId, Known> sessions = new HashMap<>();

    /** The ids of the users by their names; of a new one for each new secret. */
    private final Map<String, Long> users = new HashMap<>();

    /** The sessions that have ended by a grace period, or by the rules before format 10. */
    private final Set<SessionId> overtaken = new HashSet<>();

    /** The deadlines of ending sessions that come from a grace period. */
    private final Map<SessionId, Long> graceEnds = new HashMap<>();

    private final List<Notice> expected = new ArrayList<>();
    private final ModelRecalls recalls = new ModelRecalls(locks, expected::add);
    private final ModelQuotas quotas =
            new ModelQuotas(locks, id -> knows(id) ? clientOf(sessions.get(id).open) : "");

    /**
     * What the state machine says of the current command. Only passing and deadlocks are taken from
     * it.
     */
    private Outcome actual;

    private long index;
    private long clockMillis;
    private int format = Snapshot.FIRST_FORMAT;
    private long membershipVersion;
    private final Map<String, List<Grant>> grantsByMetadata = new HashMap<>();
    private final Map<Long, Claim> byTicket = new HashMap<>();
    private final Set<Claim> releasedAsWaits = new HashSet<>();
    private long grants;
    private long counted;
    private final long epochBase;
    private final long graceEndMillis;

    /** The highest token or id of a session that any cluster before has issued. */
    private final long issuedBefore;

    private long issued;

    Model() {
        epochBase = 0;
        graceEndMillis = 0;
        issuedBefore = 0;
    }

    /** Makes one for a cluster that begins with that state, after the loss of another. */
    Model(Snapshot first, Model before) {
        grants = before.grants;
        epochBase = first.epochBase();
        graceEndMillis = first.graceEndMillis();
        clockMillis = first.clockMillis();
        format = first.format();
        membershipVersion = first.membership().version();
        issuedBefore = Math.max(before.issuedBefore, before.issued);
        first.users().forEach(user -> users.put(user.name(), user.id()));
        first.quotas().forEach(quotas::set);
        for (SemaphoreLimit limit : first.limits()) {
            locks.get(limit.name()).resize(limit.permits());
            locks.get(limit.name()).storeUntil(limit.deadlineMillis());
        }
        for (LatchRecord latch : first.latches()) {
            locks.get(latch.name()).countDown(latch.count(), latch.count() - latch.remaining());
            locks.get(latch.name()).storeUntil(latch.deadlineMillis());
        }
        for (LockRecord lock : first.locks()) {
            require(lock.hold().isReservation(), "%s outlives its session", lock);
            locks.grant(lock.hold());
        }
    }

    ModelRecalls recalls() {
        return recalls;
    }

    long grants() {
        return grants;
    }

    long counted() {
        return counted;
    }

    void apply(long index, Entry entry, Applied effect) {
        this.index = index;
        clockMillis = Math.max(clockMillis, entry.stampMillis());
        expected.clear();
        for (int slot = 0; slot < entry.commands().size(); slot++) {
            Command command = entry.commands().get(slot);
            Outcome outcome = withoutDetail(effect.outcomes().get(slot));
            long at = LogPosition.of(index, slot).value();
            actual = outcome;
            Outcome right = outcomeOf(at, command);
            acceptPasses(at, effect.notices());
            require(
                    outcome.equals(right),
                    "%s has the outcome %s instead of %s",
                    command,
                    outcome,
                    right);
        }
        long first = LogPosition.of(index, 0).value() + entry.commands().size();
        long nextEntry = LogPosition.of(index + 1, 0).value();
        recalls.entryEnded(new SpareTokens(epochBase + first, (int) (nextEntry - first)));
        require(
                effect.notices().size() == expected.size()
                        && effect.notices().stream()
                                .map(Model::withoutDetail)
                                .collect(Collectors.toSet())
                                .equals(new HashSet<>(expected)),
                "notices are %s instead of %s",
                effect.notices(),
                expected);
    }

    /** The model has no sentences for people. */
    private static Outcome withoutDetail(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused
                ? new Outcome.Refused(refused.code())
                : outcome;
    }

    private static Notice withoutDetail(Notice notice) {
        return notice instanceof Notice.WaiterRefused refused
                ? new Notice.WaiterRefused(
                        refused.session(),
                        refused.number(),
                        new Outcome.Refused(refused.why().code()))
                : notice;
    }

    /** The model does not say when a waiter passes a set, only whether it may. */
    private void acceptPasses(long at, List<Notice> notices) {
        for (Notice notice : notices) {
            if (notice instanceof Notice.WaiterGranted granted
                    && granted.position() == epochBase + at
                    && !expected.contains(granted)) {
                Optional<Claim> waiter =
                        locks.waiters()
                                .filter(
                                        each ->
                                                each.session().equals(granted.session())
                                                        && each.number() == granted.number())
                                .findAny();
                require(waiter.filter(locks::mayPass).isPresent(), "%s out of turn", granted);
                locks.dequeue(granted.session(), granted.number());
                grantWaiter(at, waiter.get(), issue(at));
            }
        }
    }

    private Outcome outcomeOf(long at, Command command) {
        return switch (command.kind()) {
            case OPEN_SESSION, OPEN_SESSION_OF_USER -> open(at, (Command.OpenSession) command);
            case CHANGE_USER, CHANGE_USER_WITH_GRACE ->
                    changeUser(at, (Command.ChangeUser) command);
            case END_SESSION -> endSession(at, (Command.EndSession) command);
            case START_DEADLINES ->
                    startDeadlines(((Command.StartDeadlines) command).appliedIndex());
            case FORCE_DELETE, FORCE_DELETE_WITH_GRACE -> delete(at, (Command.ForceDelete) command);
            case CLOSE_SESSION -> close(at, (Command.CloseSession) command);
            case EXPIRE_SESSION -> expire(at, (Command.ExpireSession) command);
            case EXPIRE_HOLD -> expireHold(at, (Command.ExpireHold) command);
            case CHECKPOINT_TTL -> checkpointTtl((Command.CheckpointTtl) command);
            case RESET_TTL -> resetTtl(at, ((Command.ResetTtl) command).session());
            case STAMP -> {
                endOverdue(at);
                locks.all().forEach(lock -> expireStored(at, lock));
                yield new Outcome.Done();
            }
            case RAISE_FORMAT -> raise(((Command.RaiseFormat) command).format());
            case SET_MEMBERSHIP -> setMembership(at, (Command.SetMembership) command);
            case MALFORMED -> new Outcome.Refused(ErrorCode.MALFORMED);
            case ACQUIRE,
                    ACQUIRE_WITH_OPTIONS,
                    ACQUIRE_WITH_CACHING,
                    ACQUIRE_ABOVE_DECLARED,
                    RESIZE_WITH_LIFETIME,
                    COUNT_DOWN_WITH_LIFETIME,
                    DELETE,
                    RENEW_TOKENS,
                    CANCEL_ACQUIRE,
                    RELEASE,
                    EXTEND_HOLD,
                    DETACH_HOLD,
                    TAKE_UP,
                    TRANSACT,
                    RESIZE_SEMAPHORE,
                    COUNT_DOWN ->
                    once(at, command.request(), ((Command.Numbered) command).extras());
            case SET_KEY_LIMITS, SET_KEY_LIMITS_WITH_GRACE, ANNOUNCE_CLOCK -> new Outcome.Done();
            case ATTRIBUTED -> outcomeOf(at, ((Command.Attributed) command).command());
            case RESTART_GRACE, SET_QUOTA_OF_STORED, DISCARD_ANSWERS ->
                    throw new IllegalArgumentException("the simulation does not make " + command);
            case FORCE_RELEASE, FORCE_RELEASE_OF_SESSION -> force((Command.ForceRelease) command);
            case SET_QUOTA -> quotas.set(((Command.SetQuota) command).quota());
        };
    }

    private Outcome force(Command.ForceRelease force) {
        return force.graceMillis() < 0 && format < Snapshot.SAFE_DEFAULTS_FORMAT
                ? new Outcome.Refused(ErrorCode.MALFORMED)
                : recalls.force(
                        force,
                        clockMillis,
                        format < Snapshot.ENDINGS_FORMAT ? 0 : index,
                        this::ttlMillis);
    }

    private long ttlMillis(SessionId session) {
        return sessions.get(session).open.ttlMillis();
    }

    /** The operator deletes only mutexes, under which nothing but a reservation is stored. */
    private Outcome delete(long at, Command.ForceDelete delete) {
        Optional<Grant> reserved =
                locks.get(delete.name()).holds().stream().filter(Grant::isReservation).findAny();
        if (reserved.isEmpty()) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        if (delete.graceMillis() < 0 && format >= Snapshot.ENDINGS_FORMAT) {
            return new Outcome.Refused(ErrorCode.CHANGE_REFUSED);
        }

        if (delete.graceMillis() > 0) {
            recalls.revoke(reserved.get(), clockMillis + delete.graceMillis());
        } else {
            locks.end(reserved.get());
            admitWaiters(at);
        }
        return new Outcome.Done();
    }

    // -- sessions

    private Outcome open(long at, Command.OpenSession open) {
        for (Map.Entry<SessionId, Known> each : sessions.entrySet()) {
            Known known = each.getValue();
            if (!known.ended && known.open.secret().equals(open.secret())) {
                if (known.markIndex != 0) {
                    return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
                }
                known.spoke(at);
                return new Outcome.SessionOpened(each.getKey(), known.open.ttlMillis());
            }
        }
        if (!users.isEmpty() && !users.containsValue(open.user())) {
            return new Outcome.Refused(ErrorCode.DENIED);
        }
        if (clockMillis < graceEndMillis) {
            return new Outcome.Refused(ErrorCode.BUSY);
        }
        String client = clientOf(open);
        long others =
                sessions.values().stream()
                        .filter(each -> !each.ended && clientOf(each.open).equals(client))
                        .count();
        if (others >= quotas.most(client, Quota.Resource.SESSIONS)) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        SessionId id = new SessionId(issue(at));
        sessions.put(id, new Known(open, at));
        if (open.metadata().name().equals(KeyLimits.CLIENT_NAME)) {
            locks.redisSessions.add(id);
        }
        expected.add(new Notice.SessionStarted(id, open.ttlMillis(), open.metadata()));
        return new Outcome.SessionOpened(id, open.ttlMillis());
    }

    private static String clientOf(Command.OpenSession open) {
        return open.user() == 0 ? open.metadata().name() : SimCluster.USER;
    }

    /** Returns the token or id for that position. */
    private long issue(long at) {
        issued = epochBase + at;
        require(issued > issuedBefore, "%d after %d of a lost cluster", issued, issuedBefore);
        return issued;
    }

    private Outcome close(long at, Command.CloseSession close) {
        if (!isEnded(close.session())) {
            end(at, List.of(close.session()), EndReason.SESSION_CLOSED);
        }
        return new Outcome.SessionClosed();
    }

    private Outcome expire(long at, Command.ExpireSession expire) {
        SessionId id = expire.session();
        if (isEnded(id) || sessions.get(id).lastCommand != expire.lastCommand()) {
            return new Outcome.Overtaken();
        }
        end(at, List.of(id), isMarked(id) ? EndReason.SESSION_CLOSED : EndReason.SESSION_EXPIRED);
        return new Outcome.Done();
    }

    private Outcome checkpointTtl(Command.CheckpointTtl note) {
        Known session = sessions.get(note.session());
        if (isEnded(note.session())
                || session.lastCommand != note.lastCommand()
                || session.deadlineMillis != 0) {
            return new Outcome.Overtaken();
        }
        session.deadlineMillis = clockMillis + session.open.ttlMillis() - note.silentMillis();
        return new Outcome.Done();
    }

    private Outcome resetTtl(long at, SessionId id) {
        if (isEnded(id)) {
            return new Outcome.Overtaken();
        }
        sessions.get(id).spoke(at);
        return new Outcome.Done();
    }

    private Outcome raise(int newFormat) {
        if (newFormat <= format) {
            return new Outcome.Overtaken();
        }
        format = newFormat;
        return new Outcome.Done();
    }

    private Outcome setMembership(long at, Command.SetMembership set) {
        if (set.membership().version() != membershipVersion) {
            return new Outcome.Overtaken();
        }
        membershipVersion = at;
        return new Outcome.Done();
    }

    /** Users are added, get new secrets, and are removed. */
    private Outcome changeUser(long at, Command.ChangeUser command) {
        String name = command.change().name();
        if (command.change() instanceof UserChange.Add) {
            users.putIfAbsent(name, name.equals(User.ANYONE.name()) ? 0 : epochBase + at);
            return new Outcome.Done();
        }
        boolean isAnyone = name.equals(User.ANYONE.name());
        Predicate<Known> isHastened =
                known ->
                        command.graceMillis() >= 0
                                && known.markIndex != 0
                                && (known.open.user() == 0) == isAnyone;
        if (!users.containsKey(name)) {
            List<SessionId> ending = openSessions(isHastened);
            mark(at, ending, command.graceMillis());
            return ending.isEmpty()
                    ? new Outcome.Refused(ErrorCode.CHANGE_REFUSED)
                    : new Outcome.Done();
        }

        long former =
                command.change() instanceof UserChange.Remove
                        ? users.remove(name)
                        : users.put(name, epochBase + at);
        List<SessionId> own = openSessions(known -> known.open.user() == former);
        if (format < Snapshot.ENDINGS_FORMAT) {
            own.forEach(id -> sessions.get(id).markIndex = index);
            overtaken.addAll(own);
            end(at, own, EndReason.SESSION_CLOSED);
        } else {
            mark(at, own, command.graceMillis());
            mark(at, openSessions(isHastened), command.graceMillis());
        }
        return new Outcome.Done();
    }

    private List<SessionId> openSessions(Predicate<Known> filter) {
        return sessions.keySet().stream()
                .filter(id -> !isEnded(id) && filter.test(sessions.get(id)))
                .sorted()
                .toList();
    }

    private Outcome endSession(long at, Command.EndSession end) {
        if (isEnded(end.session())) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }
        mark(at, List.of(end.session()), end.graceMillis());
        return new Outcome.SessionClosed();
    }

    private void mark(long at, List<SessionId> marked, long graceMillis) {
        locks.waiters()
                .filter(waiter -> marked.contains(waiter.session()) && waiter.ticket() == 0)
                .toList()
                .forEach(waiter -> locks.dequeue(waiter.session(), waiter.number()));
        admitWaiters(at);

        for (SessionId id : marked) {
            Known known = sessions.get(id);
            if (locks.holdsOf(id).isEmpty()
                    && locks.waiters().noneMatch(waiter -> waiter.session().equals(id))) {
                known.markIndex = index;
                end(at, List.of(id), EndReason.SESSION_CLOSED);
                continue;
            }

            if (known.markIndex == 0) {
                known.markIndex = index;
                known.awaitsDeadline = true;
                expected.add(new Notice.SessionEnding(id));
            }
            if (graceMillis >= 0) {
                long endMillis = clockMillis + graceMillis + ModelRecalls.STOP_MILLIS;
                known.endMillis = Math.min(known.endMillis, endMillis);
                graceEnds.merge(id, endMillis, Math::min);
            }
        }
    }

    private Outcome startDeadlines(long seenIndex) {
        for (SessionId id : openSessions(known -> known.awaitsDeadline)) {
            Known known = sessions.get(id);
            if (known.markIndex <= seenIndex) {
                known.awaitsDeadline = false;
                known.endMillis =
                        Math.min(
                                known.endMillis,
                                clockMillis + ttlMillis(id) + ModelRecalls.STOP_MILLIS);
            }
        }
        recalls.startDeadlines(seenIndex, clockMillis, this::ttlMillis);
        return new Outcome.Done();
    }

    private void endOverdue(long at) {
        List<SessionId> overdue =
                openSessions(known -> known.endMillis <= clockMillis).stream()
                        .sorted(Comparator.comparingLong(id -> sessions.get(id).endMillis))
                        .toList();
        overdue.stream()
                .filter(id -> graceEnds.getOrDefault(id, Long.MAX_VALUE) <= clockMillis)
                .forEach(overtaken::add);
        if (!overdue.isEmpty()) {
            end(at, overdue, EndReason.SESSION_CLOSED);
        }
    }

    /** Whether an operator has ended the session, or is ending it. */
    boolean isMarked(SessionId id) {
        return knows(id) && sessions.get(id).markIndex != 0;
    }

    /** Whether an operator has chosen to end the session whether or not its client knows. */
    boolean isOvertaken(SessionId id) {
        return overtaken.contains(id);
    }

    private void end(long at, List<SessionId> together, EndReason reason) {
        together.forEach(locks::dequeueAll);
        for (SessionId id : together) {
            sessions.get(id).ended = true;
            locks.holdsOf(id).forEach(this::endOrReserve);
            expected.add(new Notice.SessionEnded(id, reason));
        }
        admitWaiters(at);
    }

    boolean knows(SessionId session) {
        return sessions.containsKey(session);
    }

    boolean isEnded(SessionId session) {
        return !sessions.containsKey(session) || sessions.get(session).ended;
    }

    // -- requests

    private Outcome once(long at, Request.Numbered command, ExtraTerms extras) {
        if (isEnded(command.session())) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }
        Known session = sessions.get(command.session());
        if (session.markIndex == 0) {
            session.spoke(at);
        } else if (!(command instanceof Request.Release
                || command instanceof Request.CancelAcquire)) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }
        session.answeredUpTo = Math.max(session.answeredUpTo, command.answeredUpTo());
        if (command.number() <= session.answeredUpTo) {
            return new Outcome.Refused(ErrorCode.ALREADY_COMPLETED);
        }
        if (!session.answers.containsKey(command.number())) {
            session.answers.put(command.number(), first(at, command, extras));
        }
        return session.answers.get(command.number());
    }

    private Outcome first(long at, Request.Numbered command, ExtraTerms extras) {
        if (command instanceof Request.Acquire acquire) {
            return acquire(at, acquire, extras);
        }
        if (command instanceof Request.CancelAcquire cancel) {
            return cancel(at, cancel);
        }
        if (command instanceof Request.Transact transact) {
            return transact(at, transact);
        }
        if (command instanceof Request.RenewTokens renew) {
            return renew(at, renew);
        }
        if (command instanceof Request.ExtendHold extend) {
            return extend(extend);
        }
        if (command instanceof Request.DetachHold detach) {
            return detach(detach);
        }
        if (command instanceof Request.TakeUp takeUp) {
            return takeUp(at, takeUp);
        }
        if (command instanceof Request.ResizeSemaphore resize) {
            return resize(at, resize);
        }
        if (command instanceof Request.CountDown down) {
            endExpired(at, down.name());
            counted += down.by();
            ModelLock latch = locks.get(down.name());
            int remaining = latch.countDown(down.count(), down.by());
            setLifetime(latch, down.lifetimeMillis());
            admitWaiters(at);
            return new Outcome.Counted(remaining);
        }
        if (command instanceof Request.Delete delete) {
            endExpired(at, delete.name());
            ModelLock lock = locks.get(delete.name());
            boolean exists = lock.isStored() || lock.isAwaitedAs(LockMode.Kind.LATCH);
            deleteStored(at, lock);
            return exists ? new Outcome.Done() : new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        Request.Release release = (Request.Release) command;
        Optional<Grant> hold =
                locks.get(release.name())
                        .holdOf(release.session(), release.owner(), release.token());
        if (hold.isEmpty()) {
            return releaseWait(at, release);
        }
        endOrReserve(hold.get());
        admitWaiters(at);
        return new Outcome.Released();
    }

    private Outcome releaseWait(long at, Request.Release release) {
        Claim waiter = byTicket.get(release.token());
        if (waiter == null
                || !waiter.session().equals(release.session())
                || waiter.lock().owner() != release.owner()
                || !locks.get(release.name()).dequeue(waiter.session(), waiter.number())) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        releasedAsWaits.add(waiter);
        sessions.get(waiter.session())
                .answers
                .put(waiter.number(), new Outcome.Granted(waiter.ticket(), 0));
        admitWaiters(at);
        return new Outcome.Released();
    }

    /**
     * A marked wait gets a ticket, unless its owner holds something and its session holds permits.
     */
    private Claim withTicket(long at, Claim claim) {
        List<LockRequest> held =
                locks.holdsOf(claim.session()).stream().map(hold -> hold.claim().lock()).toList();
        if (claim.extras().earlyHandOver() == 0
                || (held.stream().anyMatch(lock -> lock.owner() == claim.lock().owner())
                        && held.stream()
                                .anyMatch(lock -> lock.mode().kind() == LockMode.Kind.SEMAPHORE))) {
            return claim;
        }
        Claim waiter =
                new Claim(
                        claim.session(),
                        claim.number(),
                        claim.lock(),
                        claim.extras().with(ExtraTerm.EARLY_HAND_OVER, issue(at)));
        byTicket.put(waiter.ticket(), waiter);
        return waiter;
    }

    private Outcome acquire(long at, Request.Acquire acquire, ExtraTerms extras) {
        Claim claim = new Claim(acquire.session(), acquire.number(), acquire.lock(), extras);
        acquire.lock().names().forEach(name -> endExpired(at, name));
        if (!quotas.allow(claim, Quota.Resource.LOCKS)) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        acquire.lock().names().forEach(recalls::wanted);
        Optional<ErrorCode> objection = locks.objectionTo(claim);
        if (objection.isPresent()) {
            return new Outcome.Refused(objection.get());
        }
        if (claim.lock().mode().kind() == LockMode.Kind.READ_WRITE
                && locks.get(claim.name())
                        .holdOf(claim.session(), claim.lock().owner(), epochBase + at)
                        .isPresent()) {
            return new Outcome.Refused(ErrorCode.ALREADY_HELD);
        }
        if (locks.get(claim.name()).isOversized(claim)) {
            return new Outcome.Refused(ErrorCode.TOO_MANY_PERMITS);
        }
        boolean passes =
                actual instanceof Outcome.Granted
                        && claim.lock().mode().equals(LockMode.MUTEX)
                        && locks.mayPass(claim);
        if (locks.admits(claim) || passes) {
            return grant(issue(at), claim, null);
        }
        if (!acquire.queue()) {
            return new Outcome.Refused(ErrorCode.NOT_AVAILABLE);
        }
        if (!quotas.allow(claim, Quota.Resource.WAITERS)) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        // That a deadlock is not refused shows as a call that never ends.
        Outcome deadlock = new Outcome.Refused(ErrorCode.DEADLOCK);
        return actual.equals(deadlock) && locks.mayDeadlock(claim)
                ? deadlock
                : new Outcome.Queued(locks.enqueue(withTicket(at, claim)));
    }

    private Outcome transact(long at, Request.Transact request) {
        request.transaction().keys().forEach(name -> endExpired(at, name));
        request.transaction().taken().forEach(recalls::wanted);
        String client = clientOf(sessions.get(request.session()).open);
        new ModelKeys(locks, client, clockMillis, () -> issue(at)).follow(request, actual);
        admitWaiters(at);
        return actual;
    }

    private Outcome resize(long at, Request.ResizeSemaphore resize) {
        endExpired(at, resize.name());
        ModelLock lock = locks.get(resize.name());
        if (lock.isUsedOtherThanAs(LockMode.Kind.SEMAPHORE)) {
            return new Outcome.Refused(ErrorCode.WRONG_KIND);
        }
        lock.resize(resize.permits());
        setLifetime(lock, resize.lifetimeMillis());
        refuseOversized(lock);
        admitWaiters(at);
        return new Outcome.Done();
    }

    private void refuseOversized(ModelLock lock) {
        List.copyOf(lock.queue()).stream()
                .filter(lock::isOversized)
                .forEach(waiter -> refuse(waiter, ErrorCode.TOO_MANY_PERMITS));
    }

    private void setLifetime(ModelLock lock, long millis) {
        if (millis > 0) {
            lock.storeUntil(clockMillis + millis);
        }
    }

    /** Deletes a latch, or the permits that were set for a semaphore. No name has both here. */
    private void deleteStored(long at, ModelLock lock) {
        lock.forgetStored();
        while (lock.isAwaitedAs(LockMode.Kind.LATCH)) {
            refuse(lock.queue().get(0), ErrorCode.CANCELLED);
        }
        refuseOversized(lock);
        admitWaiters(at);
    }

    private void expireStored(long at, ModelLock lock) {
        if (lock.isStoredPast(clockMillis)) {
            deleteStored(at, lock);
        }
    }

    private Outcome cancel(long at, Request.CancelAcquire cancel) {
        Known session = sessions.get(cancel.session());
        long number = cancel.acquireNumber();
        Optional<Grant> hold = locks.holdOf(cancel.session(), number);
        hold.ifPresent(this::endOrRestore);
        boolean found = locks.dequeue(cancel.session(), number) || hold.isPresent();
        admitWaiters(at);
        if (found || !session.answers.containsKey(number)) {
            session.answers.put(number, new Outcome.Refused(ErrorCode.CANCELLED));
        }
        return new Outcome.Cancelled();
    }

    private Outcome renew(long at, Request.RenewTokens renew) {
        Optional<Grant> hold =
                locks.get(renew.name()).holdOf(renew.session(), renew.owner(), renew.token());
        if (hold.isEmpty()) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        Claim claim = hold.get().claim();
        if (claim.ticket() != 0 && hold.get().deadlineMillis() == 0) {
            Grant fresh = new Grant(claim, issue(at), hold.get().sinceMillis(), 0);
            locks.replace(hold.get(), fresh);
            grantsByMetadata
                    .get(claim.lock().metadata())
                    .replaceAll(each -> each.claim().equals(claim) ? fresh : each);
            return new Outcome.Granted(fresh.token(), 0);
        }
        recalls.askForTokens(claim);
        return new Outcome.Granted(renew.token(), hold.get().deadlineMillis());
    }

    private Outcome extend(Request.ExtendHold extend) {
        Optional<Grant> hold =
                locks.get(extend.name()).holdOf(extend.session(), extend.owner(), extend.token());
        if (hold.isEmpty() || isOver(hold.get())) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        long deadlineMillis =
                Math.min(
                        clockMillis + extend.holdMillis(),
                        Math.max(clockMillis, recalls.latestExtensionMillis(hold.get().claim())));
        locks.setDeadline(hold.get(), deadlineMillis);
        return new Outcome.Granted(extend.token(), deadlineMillis);
    }

    private Outcome detach(Request.DetachHold detach) {
        Optional<Grant> hold =
                locks.get(detach.name()).holdOf(detach.session(), detach.owner(), detach.token());
        if (hold.isEmpty() || isOver(hold.get()) || recalls.isForced(hold.get().claim())) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        long untilMillis =
                Math.max(earliestEndMillis(hold.get()), clockMillis + detach.reservedMillis());
        reserve(hold.get(), untilMillis, detach.secret());
        return new Outcome.Granted(detach.token(), untilMillis);
    }

    private Outcome takeUp(long at, Request.TakeUp takeUp) {
        // The first token of a restored cluster stands for all earlier ones.
        long token = epochBase == 0 ? takeUp.token() : Math.max(takeUp.token(), epochBase + 1);
        Optional<Grant> reserved =
                locks.get(takeUp.lock().name()).holdOf(NOBODY, takeUp.secret(), token);
        if (reserved.isEmpty() || isOver(reserved.get())) {
            return new Outcome.Refused(ErrorCode.NOT_HOLDER);
        }
        Claim claim = new Claim(takeUp.session(), takeUp.number(), takeUp.lock());
        Handover handover = reserved.get().handover();
        boolean isOwn = handover.client().equals(clientOf(sessions.get(claim.session()).open));
        if (!isOwn && !quotas.allow(claim, Quota.Resource.LOCKS)) {
            return new Outcome.Refused(ErrorCode.LIMIT_REACHED);
        }
        locks.end(reserved.get());
        return grant(
                issue(at),
                claim,
                new Handover(
                        "",
                        takeUp.lock().keepsMinHold() ? handover.minEndMillis() : 0,
                        reserved.get()));
    }

    private Outcome expireHold(long at, Command.ExpireHold expire) {
        List<Grant> over =
                locks.get(expire.name()).holds().stream()
                        .filter(hold -> hold.token() == expire.token() && isOver(hold))
                        .toList();
        over.forEach(hold -> expire(at, hold));
        return over.isEmpty() ? new Outcome.Overtaken() : new Outcome.Done();
    }

    /** A request meets no hold whose time is over. */
    private void endExpired(long at, LockName name) {
        if (format >= Snapshot.LIFETIMES_FORMAT) {
            expireStored(at, locks.get(name));
            locks.get(name).holds().stream()
                    .filter(this::isOver)
                    .sorted(Comparator.comparingLong(Grant::deadlineMillis))
                    .toList()
                    .forEach(hold -> expire(at, hold));
        }
    }

    private void expire(long at, Grant hold) {
        Claim claim = hold.claim();
        if (hold.isReservation()) {
            locks.end(hold);
        } else {
            expected.add(
                    new Notice.HoldEnded(
                            claim.session(), claim.number(), hold.token(), recalls.expire(hold)));
            if (recalls.isEnforced(claim)) {
                sessions.get(claim.session())
                        .answers
                        .put(claim.number(), new Outcome.Refused(ErrorCode.CANCELLED));
            }
            endOrReserve(hold);
        }
        admitWaiters(at);
    }

    private boolean isOver(Grant hold) {
        return hold.deadlineMillis() != 0 && hold.deadlineMillis() <= clockMillis;
    }

    // -- holds

    /** Returns until when the lock stays taken at least, or 0. */
    private static long earliestEndMillis(Grant hold) {
        long minHoldMillis = hold.claim().lock().terms().minHoldMillis();
        return Math.max(
                minHoldMillis == 0 ? 0 : hold.sinceMillis() + minHoldMillis,
                hold.handover() == null ? 0 : hold.handover().minEndMillis());
    }

    private void endOrReserve(Grant hold) {
        if (earliestEndMillis(hold) > clockMillis && !recalls.isForced(hold.claim())) {
            reserve(hold, earliestEndMillis(hold), 0);
        } else {
            end(hold);
        }
    }

    private void endOrRestore(Grant hold) {
        Grant reservation = hold.handover() == null ? null : hold.handover().takenUp();
        if (reservation != null && !isOver(reservation) && !recalls.isForced(hold.claim())) {
            locks.replace(hold, reservation);
        } else {
            end(hold);
        }
    }

    private void end(Grant hold) {
        locks.get(hold.claim().name())
                .upgradeOf(hold)
                .ifPresent(upgrade -> refuse(upgrade, ErrorCode.NOT_HOLDER));
        locks.end(hold);
    }

    private void refuse(Claim waiter, ErrorCode code) {
        Outcome.Refused why = new Outcome.Refused(code);
        locks.dequeue(waiter.session(), waiter.number());
        sessions.get(waiter.session()).answers.put(waiter.number(), why);
        expected.add(new Notice.WaiterRefused(waiter.session(), waiter.number(), why));
    }

    private void reserve(Grant hold, long untilMillis, long secret) {
        LockRequest lock = hold.claim().lock();
        LockRequest reserved =
                new LockRequest(lock.name(), secret, lock.maxHoldMillis(), lock.metadata());
        locks.replace(
                hold,
                new Grant(
                        new Claim(NOBODY, 0, reserved),
                        hold.token(),
                        hold.sinceMillis(),
                        untilMillis,
                        SpareTokens.NONE,
                        new Handover(
                                clientOf(sessions.get(hold.claim().session()).open),
                                earliestEndMillis(hold),
                                null)));
    }

    private void admitWaiters(long at) {
        for (Optional<Claim> next = locks.poll(); next.isPresent(); next = locks.poll()) {
            Claim waiter = next.get();
            long position = issue(at);
            grantWaiter(
                    at,
                    waiter,
                    waiter.ticket() == 0 ? position : locks.get(waiter.name()).tokenFor(waiter));
        }
    }

    private void grantWaiter(long at, Claim waiter, long token) {
        require(token <= epochBase + at, "token %d is ahead of the log", token);
        Outcome.Granted granted = grant(token, waiter, null);
        sessions.get(waiter.session()).answers.put(waiter.number(), granted);
        expected.add(
                new Notice.WaiterGranted(
                        waiter.session(),
                        waiter.number(),
                        granted.token(),
                        granted.deadlineMillis(),
                        epochBase + at));
    }

    private Outcome.Granted grant(long token, Claim claim, Handover handover) {
        long maxHoldMillis = claim.lock().maxHoldMillis();
        long deadlineMillis = maxHoldMillis == 0 ? 0 : clockMillis + maxHoldMillis;
        long sinceMillis = format >= Snapshot.KINDS_FORMAT ? clockMillis : 0;
        Grant grant =
                new Grant(claim, token, sinceMillis, deadlineMillis, SpareTokens.NONE, handover);
        locks.grant(grant);
        remember(grant);
        recalls.askForTokens(claim);
        grants++;
        return new Outcome.Granted(token, deadlineMillis);
    }

    /** A call is granted once, unless an operator ended the hold before its client knew of it. */
    private void remember(Grant grant) {
        String metadata = grant.claim().lock().metadata();
        List<Grant> earlier = grantsByMetadata.computeIfAbsent(metadata, any -> new ArrayList<>());
        require(
                !metadata.startsWith(ONE_CALL)
                        || earlier.stream().allMatch(each -> recalls.isForced(each.claim())),
                "one call is granted %s after %s",
                grant,
                earlier);
        earlier.add(0, grant);
    }

    ModelLock lock(LockName name) {
        return locks.get(name);
    }

    boolean holds(SessionId session, long number) {
        return locks.holdOf(session, number).isPresent();
    }

    /** Returns the grant that has given a session this token, even if it has ended, or null. */
    Grant grantOf(SessionId session, List<LockName> names, String metadata, long token) {
        for (Grant grant : grantsByMetadata.getOrDefault(metadata, List.of())) {
            Claim claim = grant.claim();
            if (claim.session().equals(session)
                    && claim.lock().names().equals(names)
                    && (grant.token() == token || recalls.wasGiven(claim, token))) {
                return grant;
            }
        }
        return null;
    }

    /** Returns the wait that got this ticket, even if it has ended, or null. */
    Claim waitWithTicket(long ticket) {
        return byTicket.get(ticket);
    }

    boolean wasReleasedAsWait(Claim claim) {
        return releasedAsWaits.contains(claim);
    }

    // -- the state that a node has

    void compareWith(Snapshot state) {
        locks.compareWith(state.locks());
        recalls.compareWith(state);
        quotas.compareWith(state.quotas());
        Set<SessionId> open = new HashSet<>();
        for (SessionRecord session : state.sessions()) {
            open.add(session.id());
            Known known = sessions.get(session.id());
            require(
                    session.deadlineMillis() == known.deadlineMillis,
                    "session %s has a TTL checkpoint in the model alone, or in the state alone",
                    session.id());
            Ending ending = session.ending();
            require(
                    ending == null
                            ? known.markIndex == 0
                            : ending.noticeIndex() == (known.awaitsDeadline ? known.markIndex : 0)
                                    && ending.deadlineMillis()
                                            == (known.endMillis == Long.MAX_VALUE
                                                    ? 0
                                                    : known.endMillis),
                    "session %s has the mark %s",
                    session.id(),
                    ending);
        }
        require(
                state.users().stream()
                        .collect(Collectors.toMap(User::name, User::id))
                        .equals(users),
                "the users are %s instead of %s",
                state.users(),
                users);
        require(state.format() == format, "the format is %d, not %d", state.format(), format);
        sessions.forEach(
                (id, known) ->
                        require(
                                known.ended != open.contains(id),
                                "session %s is open, or ended, in the model alone",
                                id));
    }
}
