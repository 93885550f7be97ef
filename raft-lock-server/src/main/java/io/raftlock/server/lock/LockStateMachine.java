package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The replicated state: users, sessions, locks and their queues. Owned by one thread at a time.
 *
 * <p>Entries are applied once each, in the order of their indexes. State machines that have applied
 * the same entries are equal, also if one of them started from a snapshot.
 */
public final class LockStateMachine {
    private final Access access;
    private final Sessions sessions = new Sessions();
    private final Locks locks = new Locks();
    private final Recalls recalls = new Recalls(sessions, locks);
    private final Quotas quotas;
    private final Inventory inventory;
    private final LockCommands lockCommands;

    /**
     * Added to every token and to every session's id. A restored cluster has a higher one, so that
     * both are above those of the cluster before.
     */
    private final long epochBase;

    private final long graceEndMillis;

    private long appliedIndex;
    private long clockMillis;
    private int format;
    private Membership membership;
    private List<Notice> notices = new ArrayList<>();

    public LockStateMachine() {
        this(Snapshot.EMPTY);
    }

    /** Makes a state machine that continues from the snapshot. */
    public LockStateMachine(Snapshot from) {
        epochBase = from.epochBase();
        quotas = new Quotas(from.quotas(), sessions, locks);
        lockCommands = new LockCommands(sessions, locks, recalls, quotas, epochBase);
        appliedIndex = from.appliedIndex();
        clockMillis = from.clockMillis();
        graceEndMillis = from.graceEndMillis();
        format = from.format();
        membership = from.membership();
        access = new Access(from.users());
        inventory = new Inventory(sessions, locks, access);
        for (SessionRecord saved : from.sessions()) {
            String client = access.clientName(saved.user(), saved.metadata());
            sessions.add(new Session(saved, sessions.join(client)));
        }
        from.limits().forEach(limit -> locks.limits().set(limit.name(), limit.permits()));
        from.latches().forEach(locks.latches()::put);
        from.locks().forEach(this::restore);
    }

    private void restore(LockRecord saved) {
        locks.restore(saved);
        for (Grant hold : saved.holds()) {
            if (!hold.isReservation() && Locks.isCounted(hold.claim(), saved.name())) {
                sessions.get(hold.claim().session()).add(hold.claim());
            }
        }
        for (Claim waiter : saved.waiters()) {
            if (Locks.isCounted(waiter, saved.name())) {
                Session session = sessions.get(waiter.session());
                session.add(waiter);
                session.waitBegan(waiter);
            }
        }
    }

    /** Applies one entry. Total: each command has an outcome, whatever it is. */
    public Applied apply(long index, Entry entry) {
        Invariant.check(index > appliedIndex, "an entry is applied once, in order");
        appliedIndex = index;
        clockMillis = Math.max(clockMillis, entry.stampMillis());
        notices = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>(entry.commands().size());
        Applied effect = new Applied(outcomes, notices, new ArrayList<>());
        for (Command command : entry.commands()) {
            lockCommands.begin(clockMillis, format, effect);
            outcomes.add(apply(LogPosition.of(index, outcomes.size()), command));
        }
        long firstSpare = epochBase + LogPosition.of(index, 0).value() + outcomes.size();
        recalls.entryEnded(new SpareTokens(firstSpare, LogPosition.MAX_BATCH - outcomes.size()));
        return effect;
    }

    private Outcome apply(LogPosition at, Command command) {

        return switch (command.kind()) {
            case OPEN_SESSION, OPEN_SESSION_OF_USER ->
                    openSession(at, (Command.OpenSession) command);
            case CLOSE_SESSION -> closeSession(at, (Command.CloseSession) command);
            case EXPIRE_SESSION -> expireSession(at, (Command.ExpireSession) command);
            case CHECKPOINT_TTL -> checkpointTtl((Command.CheckpointTtl) command);
            case RESET_TTL -> resetTtl(at, (Command.ResetTtl) command);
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
                    applyOnce(at, (Command.Numbered) command);
            case EXPIRE_HOLD -> lockCommands.expireHold(at, (Command.ExpireHold) command);
            case FORCE_RELEASE ->
                    recalls.forceRelease((Command.ForceRelease) command, clockMillis, notices);
            case SET_QUOTA -> quotas.set(((Command.SetQuota) command).quota());
            case STAMP -> new Outcome.Done();
            case RAISE_FORMAT -> raiseFormat((Command.RaiseFormat) command);
            case SET_MEMBERSHIP -> setMembership(at, (Command.SetMembership) command);
            case CHANGE_USER -> changeUser(at, (Command.ChangeUser) command);
            case MALFORMED -> new Outcome.Refused(ErrorCode.MALFORMED);
        };
    }

    /** The log index of the last entry applied, or 0. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** The cluster clock, in milliseconds: the highest stamp applied. */
    public long clockMillis() {
        return clockMillis;
    }

    /** Returns the state for any thread to read. Quick, since the locks are not copied. */
    public Snapshot snapshot() {
        return new Snapshot(
                appliedIndex,
                clockMillis,
                epochBase,
                graceEndMillis,
                format,
                membership,
                access.snapshot(),
                quotas.table().all(),
                locks.limits().snapshot(),
                locks.latches().snapshot(),
                sessions.snapshot(),
                locks.snapshot());
    }

    /** The newest format of entries and snapshots that all members can read. */
    public int format() {
        return format;
    }

    /** Who belongs to the cluster, and the change of it that is under way. */
    public Membership membership() {
        return membership;
    }

    /** Who may do what. To be read like the rest of the state. */
    public Access access() {
        return access;
    }

    /** Returns the name of the user that opened the session; empty if it is not open. */
    public String userOf(SessionId id) {
        Session session = sessions.find(id);
        User user = session == null ? null : access.find(session.user());
        return user == null ? "" : user.name();
    }

    /** Returns the name by which quotas know the session's client; empty if it is not open. */
    public Optional<String> clientName(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(session -> session.usage().name());
    }

    /** Returns the command that closes the session, or empty if it is not open. */
    public Optional<Command> closing(SessionId id) {
        return Optional.ofNullable(sessions.find(id))
                .map(session -> new Command.CloseSession(id, session.secret()));
    }

    /** To be read like the rest of the state. */
    public Quotas quotas() {
        return quotas;
    }

    /** To be read like the rest of the state. */
    public Inventory inventory() {
        return inventory;
    }

    /** Returns the recalls that a keep-alive repeats; see {@link SessionRecalls#toTell}. */
    public List<Recall> recalls(SessionId id, long turn) {
        Session session = sessions.find(id);
        return session == null ? List.of() : session.recalls().toTell(turn);
    }

    /** Returns the spare tokens of a hold that stands; none once it is recalled. */
    public SpareTokens spareTokens(Grant hold) {
        Claim claim = hold.claim();
        return hold.isCached() && sessions.get(claim.session()).recalls().of(claim.number()) == null
                ? hold.spare()
                : SpareTokens.NONE;
    }

    /** Returns the cached holds that the acquire would meet if it were applied now. */
    public List<Grant> cachedHolds(Command.Acquire acquire) {
        Session session = sessions.find(acquire.session());
        boolean isNew =
                session != null
                        && session.requests().answerTo(acquire.number()) == null
                        && access.mayAcquire(session, acquire.used());
        return isNew ? recalls.cachedHolds(acquire.lock()) : List.of();
    }

    /** Returns how many of the held locks are cached. */
    public int cachedCount() {
        return locks.cachedCount();
    }

    /** Returns how many wait for the lock that most wait for. */
    public int longestQueue() {
        return locks.queues().longest();
    }

    public int sessionCount() {
        return sessions.size();
    }

    public int holdCount() {
        return locks.heldCount();
    }

    public int waiterCount() {
        return locks.waiterCount();
    }

    /** Whether anything ends by the cluster clock, so that an idle log needs stamps. */
    public boolean hasDeadlines() {
        return !locks.deadlines().isEmpty() || sessions.haveCheckpoints() || isInGracePeriod();
    }

    private boolean isInGracePeriod() {
        return clockMillis < graceEndMillis;
    }

    /**
     * Returns the time on the cluster clock from which sessions can be opened, or 0 in a cluster
     * that was never restored.
     */
    public long graceEndMillis() {
        return graceEndMillis;
    }

    /** Whether a session with this id can only have been opened before a restore. */
    public boolean isFromBeforeRestore(SessionId id) {
        return epochBase > 0 && id.value() <= epochBase;
    }

    /** Returns commands that end holds whose deadline has passed, up to the limit. */
    public List<Command.ExpireHold> overdueHolds(long clockMillis, int limit) {
        return locks.deadlines().overdue(clockMillis, limit);
    }

    /** Returns the position of the session's last command, or empty if it is not open. */
    public Optional<Long> lastCommand(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(Session::lastCommand);
    }

    /** Returns the session's TTL in milliseconds, or empty if it is not open. */
    public Optional<Long> ttlMillis(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(Session::ttlMillis);
    }

    /** Whether the session is open and has another secret. */
    public boolean isSecretWrong(SessionId id, SessionSecret secret) {
        Session session = sessions.find(id);
        return session != null && !session.secret().equals(secret);
    }

    /** Returns what has become of an acquire. */
    public ClaimState claimState(SessionId id, long number) {
        Session session = sessions.find(id);
        Claim claim = session == null ? null : session.claim(number);
        if (claim == null) {
            return new ClaimState.Gone();
        }
        Grant hold = locks.grantOf(claim);
        return hold == null ? new ClaimState.Waiting() : new ClaimState.Holding(hold);
    }

    /** Returns the lock with its holds and its queue, or empty if it is free and nobody waits. */
    public Optional<LockRecord> lock(LockName name) {
        return Optional.ofNullable(locks.find(name)).map(Lock::toRecord);
    }

    /** Returns the lock's oldest hold, or empty if it is free. */
    public Optional<Grant> oldestHold(LockName name) {
        return Optional.ofNullable(locks.find(name)).map(Lock::oldestGrant);
    }

    /** Returns how many wait for the lock. */
    public int waiterCount(LockName name) {
        Lock lock = locks.find(name);
        return lock == null ? 0 : lock.waiterCount();
    }

    /** Returns how many permits a lock of this mode has. */
    public int limitOf(LockName name, LockMode mode) {
        return locks.limitOf(name, mode);
    }

    /** Returns the client that opened the session; an unnamed one for a reservation. */
    public ClientMetadata client(SessionId id) {
        return sessions.client(id);
    }

    /** Whether the acquire would do nothing but wait for its lock if it were applied now. */
    public boolean wouldQueue(Command.Acquire acquire) {
        Claim claim = new Claim(acquire.session(), acquire.number(), acquire.lock());
        return acquire.queue()
                && locks.objectionTo(claim) == null
                && !locks.admits(claim)
                && recalls.cachedHolds(acquire.lock()).isEmpty();
    }

    // -- sessions

    private Outcome openSession(LogPosition at, Command.OpenSession open) {
        Session existing = sessions.find(open.secret());
        if (existing != null) {
            sessions.touch(existing, at);
            return new Outcome.SessionOpened(existing.id(), existing.ttlMillis());
        }
        if (open.ttlMillis() < ProtocolLimits.MIN_SESSION_TTL_MILLIS
                || open.ttlMillis() > ProtocolLimits.MAX_SESSION_TTL_MILLIS) {
            return new Outcome.Refused(ErrorCode.INVALID_TTL);
        }
        if (access.find(open.user()) == null) {
            // The user was withdrawn while the command was on its way.
            return new Outcome.Refused(ErrorCode.DENIED);
        }
        if (isInGracePeriod()) {
            return new Outcome.Refused(ErrorCode.BUSY);
        }
        if (sessions.isFull()) {
            return new Outcome.Refused(ErrorCode.TOO_MANY_SESSIONS);
        }
        String client = access.clientName(open.user(), open.metadata());
        Outcome overQuota = quotas.objectionToSession(client);
        if (overQuota != null) {
            return overQuota;
        }
        Session session =
                new Session(new SessionId(epochBase + at.value()), at, open, sessions.join(client));
        sessions.add(session);
        notices.add(new Notice.SessionStarted(session.id(), session.ttlMillis(), open.metadata()));
        return new Outcome.SessionOpened(session.id(), session.ttlMillis());
    }

    private Outcome closeSession(LogPosition at, Command.CloseSession close) {
        Session session = sessions.find(close.session());
        if (session == null) {
            return new Outcome.SessionClosed();
        }
        if (!session.secret().equals(close.secret())) {
            return new Outcome.Refused(ErrorCode.DENIED);
        }
        end(at, List.of(session), EndReason.SESSION_CLOSED);
        return new Outcome.SessionClosed();
    }

    private Outcome expireSession(LogPosition at, Command.ExpireSession expire) {
        Session session = sessions.find(expire.session());
        if (session == null || session.lastCommand() != expire.lastCommand()) {
            return new Outcome.Overtaken();
        }
        end(at, List.of(session), EndReason.SESSION_EXPIRED);
        return new Outcome.Done();
    }

    private Outcome checkpointTtl(Command.CheckpointTtl checkpoint) {
        Session session = sessions.find(checkpoint.session());
        if (session == null
                || session.lastCommand() != checkpoint.lastCommand()
                || session.hasCheckpoint()) {
            return new Outcome.Overtaken();
        }
        long silentMillis = checkpoint.silentMillis();
        if (silentMillis < 0 || silentMillis > session.ttlMillis()) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        // The entry was stamped after the silence was measured, so the deadline is not early.
        sessions.checkpoint(session, clockMillis - silentMillis + session.ttlMillis());
        return new Outcome.Done();
    }

    private Outcome resetTtl(LogPosition at, Command.ResetTtl reset) {
        Session session = sessions.find(reset.session());
        if (session == null) {
            return new Outcome.Overtaken();
        }
        sessions.touch(session, at);
        return new Outcome.Done();
    }

    /** A session belongs to a user at any time, so it ends with its user. */
    private Outcome changeUser(LogPosition at, Command.ChangeUser command) {
        UserChange change = command.change();
        Outcome outcome = access.change(epochBase + at.value(), change, sessions.size() > 0);
        if (change instanceof UserChange.Renew || change instanceof UserChange.Remove) {
            end(at, sessions.withoutUser(access), EndReason.SESSION_CLOSED);
        } else if (change instanceof UserChange.Revoke) {
            lockCommands.denyWaits(at, access);
        }
        return outcome;
    }

    private void end(LogPosition at, List<Session> ended, EndReason reason) {
        lockCommands.endAll(at, ended);
        for (Session session : ended) {
            sessions.remove(session);
            notices.add(new Notice.SessionEnded(session.id(), reason));
        }
    }

    // -- requests that take effect once

    private Outcome applyOnce(LogPosition at, Command.Numbered command) {
        Session session = sessions.find(command.session());
        if (session == null) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }
        sessions.touch(session, at);
        if (command.number() <= 0 || command.answeredUpTo() >= command.number()) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        session.requests().acknowledge(command.answeredUpTo());
        Outcome firstAnswer = session.requests().answerTo(command.number());
        if (firstAnswer != null) {
            return firstAnswer;
        }
        if (!session.requests().hasRoom()) {
            return new Outcome.Refused(ErrorCode.TOO_MANY_REQUESTS);
        }
        Outcome outcome =
                !access.isOn() || access.mayAcquire(session, command.used())
                        ? lockCommands.perform(at, session, command)
                        : new Outcome.Refused(ErrorCode.DENIED);
        session.requests().put(command.number(), outcome);
        return outcome;
    }

    private Outcome raiseFormat(Command.RaiseFormat raise) {
        if (raise.format() <= format) {
            return new Outcome.Overtaken();
        }
        format = raise.format();
        return new Outcome.Done();
    }

    private Outcome setMembership(LogPosition at, Command.SetMembership set) {
        if (set.membership().version() != membership.version()) {
            return new Outcome.Overtaken();
        }
        membership = set.membership().at(at);
        return new Outcome.Done();
    }
}
