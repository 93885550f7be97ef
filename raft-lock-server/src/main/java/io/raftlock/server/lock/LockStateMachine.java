package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The replicated state: users, sessions, locks and their queues. Owned by one thread at a time.
 *
 * <p>Entries are applied once each, in the order of their indexes. State machines that have applied
 * the same entries are equal, even if one of them started from a snapshot.
 *
 * <p>Some methods return live views. These are valid only during a <i>read of the state</i>: while
 * the caller keeps entries from being applied.
 */
public final class LockStateMachine {
    private static final List<Command> IDLE_STAMP = List.of(new Command.Stamp());

    private final Access access;
    private final Footprint footprint = new Footprint();
    private final Rules rules;
    private final WorkBudget budget;
    private final Sessions sessions;
    private final Locks locks;
    private final Availability availability;
    private final Recalls recalls;
    private final Waits waits;

    /** Lets a request bypass lock sets that are waiting for a lock that its caller holds. */
    private final SetPassing setPassing;

    private final Quotas quotas;
    private final Inventory inventory;
    private final HoldReports reports;
    private final ForcedReleases forcedReleases;
    private final KeyReads keyReads;
    private final Tickets tickets;
    private final Claims claims;
    private final LockCommands lockCommands;
    private final SessionCommands sessionCommands;
    private final SessionEndings endings;
    private final PendingDeadlines pendingDeadlines = new PendingDeadlines();

    /**
     * Offsets tokens and session ids, so that those of a restored cluster exceed all earlier ones.
     */
    private final Epoch epoch;

    private long appliedIndex;
    private long changedIndex;
    private long clockMillis;
    private Membership membership;
    private List<Notice> notices = new ArrayList<>();

    public LockStateMachine() {
        this(Snapshot.EMPTY);
    }

    /** Creates a state machine that continues from the snapshot. */
    public LockStateMachine(Snapshot snapshot) {
        this(snapshot, Capacity.STANDARD);
    }

    /** Creates a state machine with non-standard limits, for tests. */
    public LockStateMachine(Snapshot snapshot, Capacity capacity) {
        epoch =
                new Epoch(
                        snapshot.epochBase(),
                        snapshot.graceEndMillis(),
                        snapshot.longestLeaseMillis());
        rules = new Rules(snapshot.format());
        budget = new WorkBudget(capacity, rules);
        ClientUsage clients = new ClientUsage(footprint);
        sessions = new Sessions(clients, footprint);
        locks = new Locks(capacity, rules, clients, footprint);
        availability = new Availability(locks);
        access = new Access(snapshot.users());
        forcedReleases = new ForcedReleases(snapshot.forcedReleases());
        reports =
                new HoldReports(
                        sessions,
                        access,
                        locks,
                        forcedReleases,
                        positionOf(snapshot.appliedIndex()));
        recalls = new Recalls(sessions, locks, rules, reports, pendingDeadlines);
        quotas = new Quotas(snapshot.quotas(), sessions, locks);
        claims = new Claims(sessions, locks, recalls, budget, rules, epoch, reports);
        waits = new Waits(sessions, locks, claims, budget, rules);
        setPassing = new SetPassing(sessions, locks, claims, budget, rules, snapshot.deferred());
        lockCommands = new LockCommands(locks, recalls, quotas, claims, waits, setPassing, rules);
        appliedIndex = snapshot.appliedIndex();
        clockMillis = snapshot.clockMillis();
        membership = snapshot.membership();
        sessionCommands = new SessionCommands(sessions, access, quotas, claims, epoch);
        endings =
                new SessionEndings(
                        sessions, sessionCommands, access, claims, pendingDeadlines, rules);
        keyReads = new KeyReads(sessions, access, locks, lockCommands.keys());
        inventory = new Inventory(sessions, locks, access, reports);
        tickets = new Tickets(sessions, locks, access);
        for (SessionRecord saved : snapshot.sessions()) {
            String client = saved.clientName(access);
            pendingDeadlines.restore(saved);
            sessions.add(
                    new Session(saved, sessions.countNewSession(client), sessions.blockedOwners()));
        }
        snapshot.limits().forEach(locks.limits()::put);
        snapshot.latches().forEach(locks.latches()::put);
        snapshot.locks().forEach(this::restore);
        locks.deferred().addAll(snapshot.deferred().admissions());
        lockCommands.keys().setLimits(snapshot.keyLimits());
        snapshot.receipts().forEach(lockCommands.keys().receipts()::add);
    }

    private void restore(LockRecord saved) {
        locks.restore(saved);
        // A lock set appears in the record of each of its locks, but must be added to its session
        // only once, so it is counted only under its first lock.
        for (Grant hold : saved.holds()) {
            if (!hold.isReservation() && Locks.isCountedUnder(hold.claim(), saved.name())) {
                sessions.get(hold.claim().session()).addHold(hold.claim());
            }
        }
        for (Claim waiter : saved.waiters()) {
            if (Locks.isCountedUnder(waiter, saved.name())) {
                sessions.get(waiter.session()).addWait(waiter);
            }
        }
    }

    /** Applies one entry. Every command produces an outcome, even an invalid one. */
    public Applied apply(long index, Entry entry) {
        Invariant.check(index > appliedIndex, "entries must be applied once, in order");
        appliedIndex = index;
        clockMillis = Math.max(clockMillis, entry.stampMillis());
        if (!entry.commands().equals(IDLE_STAMP) || hasDeferredWork(clockMillis)) {
            changedIndex = index;
        }
        notices = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>(entry.commands().size());
        Applied effect = new Applied(outcomes, notices, new ArrayList<>());
        lockCommands.begin(clockMillis, notices);
        sessionCommands.begin(clockMillis, notices);
        endings.begin(notices);
        claims.begin(clockMillis, effect);
        budget.beginEntry();
        reports.beginEntry(positionOf(index), clockMillis);
        for (Command command : entry.commands()) {
            LogPosition position = LogPosition.of(index, outcomes.size());
            budget.beginCommand();
            outcomes.add(apply(position, command, Operator.UNKNOWN));
            reports.endCommand();
            setPassing.afterCommand(position);
        }
        long firstSpare = epoch.numberAt(LogPosition.of(index, 0)) + outcomes.size();
        recalls.issueSpareTokens(
                new SpareTokens(firstSpare, LogPosition.MAX_BATCH - outcomes.size()), notices);
        reports.endEntry(positionOf(index));
        return effect;
    }

    private long positionOf(long index) {
        return epoch.numberAt(LogPosition.of(index, 0));
    }

    private Outcome apply(LogPosition position, Command command, Operator operator) {
        return switch (command) {
            case Command.OpenSession open ->
                    sessionCommands.openSession(position, open, isInGracePeriod());
            case Command.CloseSession close -> sessionCommands.closeSession(position, close);
            case Command.ExpireSession expire -> sessionCommands.expireSession(position, expire);
            case Command.CheckpointTtl checkpoint -> sessionCommands.checkpointTtl(checkpoint);
            case Command.ResetTtl reset -> sessionCommands.resetTtl(position, reset);
            case Command.Numbered numbered -> applyOnce(position, numbered);
            case Command.ExpireHold expire -> claims.expireHold(position, expire);
            case Command.ForceDelete delete -> lockCommands.forceDelete(position, delete, operator);
            case Command.ForceRelease release ->
                    recalls.forceRelease(position, release, clockMillis, notices);
            case Command.EndSession end -> endings.endSession(position, end, operator);
            case Command.StartDeadlines start -> startDeadlines(start);
            case Command.SetQuota set -> quotas.set(set.quota());
            case Command.SetKeyLimits set -> lockCommands.keys().setLimits(set.limits());
            case Command.Stamp _ -> doDeferredWork(position);
            case Command.RaiseFormat raise -> raiseFormat(position, raise);
            case Command.SetMembership set -> setMembership(position, set);
            case Command.RestartGrace restart -> sessionCommands.restartGrace(position, restart);
            case Command.ChangeUser change -> endings.changeUser(position, change, operator);
            case Command.Attributed attributed -> {
                reports.attribute(attributed);
                yield apply(
                        position,
                        attributed.command(),
                        new Operator(attributed.user(), attributed.reason()));
            }
            case Command.AnnounceClock announce -> {
                reports.announce(announce);
                yield new Outcome.Done();
            }
            case Command.DiscardAnswers discard -> sessions.discardAnswers(discard);
            case Command.Malformed _ -> new Outcome.Refused(ErrorCode.MALFORMED);
        };
    }

    /** The log index of the last entry applied, or 0. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the last index at which this instance did more than advance its clock, or 0. */
    public long changedIndex() {
        return changedIndex;
    }

    /** The cluster clock, in milliseconds: the highest timestamp of any applied entry. */
    public long clockMillis() {
        return clockMillis;
    }

    /**
     * Returns a snapshot that any thread may read. This is cheap, since the locks are not copied.
     */
    public Snapshot snapshot() {
        return new Snapshot(
                appliedIndex,
                clockMillis,
                epoch.base(),
                epoch.graceEndMillis(),
                rules.format(),
                membership,
                access.snapshot(),
                quotas.table().all(),
                locks.limits().snapshot(),
                locks.latches().snapshot(),
                sessions.snapshot(),
                locks.snapshot(),
                setPassing.snapshot(List.copyOf(locks.deferred())),
                keyLimits(),
                lockCommands.keys().receipts().snapshot(),
                rules.tracksLongestLease() ? epoch.longestLeaseMillis() : 0,
                rules.savesForcedReleases() ? forcedReleases.snapshot() : List.of());
    }

    /** Returns the read-only queries on Redis keys. */
    public KeyReads keyReads() {
        return keyReads;
    }

    /** Returns the queries for early hand-over. Use only during a read of the state. */
    public Tickets tickets() {
        return tickets;
    }

    public KeyLimits keyLimits() {
        return lockCommands.keys().limits();
    }

    /** The newest format of entries and snapshots that all members can read. */
    public int format() {
        return rules.format();
    }

    /** Returns the cluster's members and any membership change in progress. */
    public Membership membership() {
        return membership;
    }

    /** Returns the users and their rights. Use only during a read of the state. */
    public Access access() {
        return access;
    }

    /** Returns the name of the user that opened the session; empty if it is not open. */
    public String userOf(SessionId id) {
        Session session = sessions.find(id);
        return session == null ? "" : session.userName(access);
    }

    /** Whether an operator is ending the session, so that its lease must not be renewed. */
    public boolean isEnding(SessionId id) {
        Session session = sessions.hasEndings() ? sessions.find(id) : null;
        return session != null && session.isEnding();
    }

    public boolean hasEndingSessions() {
        return sessions.hasEndings();
    }

    /** Returns the command that starts the {@link PendingDeadlines}, or empty if there are none. */
    public Optional<Command> startingDeadlines() {
        return pendingDeadlines.isEmpty()
                ? Optional.empty()
                : Optional.of(new Command.StartDeadlines(appliedIndex));
    }

    /**
     * Returns the name that identifies the session's client for quotas; empty if the session is not
     * open.
     */
    public Optional<String> clientName(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(session -> session.usage().name());
    }

    /** Returns the command that closes the session, or empty if it is not open. */
    public Optional<Command> closing(SessionId id) {
        return Optional.ofNullable(sessions.find(id))
                .map(session -> new Command.CloseSession(id, session.secret()));
    }

    /** Returns the quotas. Use only during a read of the state. */
    public Quotas quotas() {
        return quotas;
    }

    /** Returns the listings of locks and sessions. Use only during a read of the state. */
    public Inventory inventory() {
        return inventory;
    }

    /** Returns the source of the hold history. Use only during a read of the state. */
    public HoldReports reports() {
        return reports;
    }

    /**
     * Returns the session's {@linkplain Recall recalls} to include in a keep-alive response.
     *
     * @param pageSelector selects the page, modulo the number of pages, if the recalls do not fit
     *     into one response; see {@link SessionRecalls#forKeepAlive}
     */
    public List<Recall> recalls(SessionId id, long pageSelector, int pageSize) {
        Session session = sessions.find(id);
        return session == null ? List.of() : session.recalls().forKeepAlive(pageSelector, pageSize);
    }

    /**
     * Returns the spare tokens of a cached hold, with which its client can reacquire the lock
     * locally. Returns none once the hold has been recalled.
     */
    public SpareTokens spareTokens(Grant hold) {
        Claim claim = hold.claim();
        return hold.isCached() && sessions.get(claim.session()).recalls().of(claim.number()) == null
                ? hold.spare()
                : SpareTokens.NONE;
    }

    /**
     * Returns the spare tokens to include when a grant is pushed to a waiting client.
     *
     * <p>This differs from {@link #spareTokens} only for a {@linkplain Claim#isProxy proxy}, which
     * waits on behalf of a client's local queue. A proxy gets its tokens even if the hold has been
     * recalled, and the recall is pushed with the grant. It gets none after a forced release.
     */
    public SpareTokens spareTokensToPush(Grant hold) {
        Claim claim = hold.claim();
        return claim.isProxy()
                        && hold.isCached()
                        && sessions.get(claim.session()).recalls().forcedRecall(claim.number())
                                == null
                ? hold.spare()
                : spareTokens(hold);
    }

    /**
     * Returns the cached holds that would block a request for these locks if it were applied now.
     */
    public List<Grant> cachedHolds(Request.Numbered request, List<LockName> names) {
        return isNew(request) && access.mayAcquire(sessions.get(request.session()), names)
                ? recalls.cachedHolds(names)
                : List.of();
    }

    /** Returns how many of the held locks are cached. */
    public int cachedCount() {
        return locks.totals().cachedCount();
    }

    /** Returns the length of the longest queue. */
    public int longestQueue() {
        return locks.totals().queues().longest();
    }

    /** Returns an estimate of the state's heap usage. */
    public long footprintBytes() {
        return footprint.bytes();
    }

    /** Returns the parts of {@link #footprintBytes}. */
    public MemoryUse memoryUse() {
        return footprint.parts();
    }

    /** Returns what the state would take in the releases before format 8. */
    public long uncompactedFootprintBytes() {
        return footprint.bytes() + footprint.compactionBytes();
    }

    /**
     * Whether the command is not a retry, and would make the state larger if it took effect now.
     */
    public boolean addsState(Command command) {
        if (command instanceof Command.OpenSession open) {
            return sessions.find(open.secret()) == null;
        }
        Request.Numbered request = command.request();
        if (request == null || !isNew(request)) {
            return false;
        }
        if (request instanceof Request.Transact transact) {
            return lockCommands.keys().mayCreateKey(transact.transaction());
        }
        if (request instanceof Request.CountDown countDown) {
            return (countDown.by() > 0 || rules.isLegacy())
                    && !locks.latches().has(countDown.name());
        }
        return request instanceof Request.ResizeSemaphore resize
                ? !locks.limits().has(resize.name())
                : request instanceof Request.Acquire;
    }

    private boolean isNew(Request.Numbered request) {
        Session session = sessions.find(request.session());
        return session != null
                && !session.isEnding()
                && session.requests().answerTo(request.number()) == null;
    }

    public int sessionCount() {
        return sessions.size();
    }

    /** Returns how many sessions the nodes have opened for callers of their Redis ports. */
    public int redisSessionCount() {
        return sessions.redisSessionCount();
    }

    /** Returns the number of held locks. A lock with several holds counts once. */
    public int holdCount() {
        return locks.heldCount();
    }

    public int waiterCount() {
        return locks.totals().waiterCount();
    }

    /**
     * Whether any deadline is pending on the cluster clock. If so, an idle leader must propose
     * {@link Command.Stamp} commands to advance that clock.
     */
    public boolean hasDeadlines() {
        return !locks.totals().deadlines().isEmpty()
                || locks.totals().stored().hasDeadlines()
                || sessions.hasCheckpoints()
                || sessions.hasEndings()
                || isInGracePeriod();
    }

    /** Whether a {@link Command.Stamp} at the given cluster time would have work to do. */
    public boolean hasDeferredWork(long clockMillis) {
        return !locks.deferred().isEmpty()
                || sessions.hasOverdueEnding(clockMillis)
                || locks.totals().stored().firstExpired(clockMillis) != null
                || (!rules.isLegacy() && setPassing.isReviewDue(clockMillis));
    }

    /** Whether the cluster is in its restore grace period, and so opens no sessions. */
    public boolean isInGracePeriod() {
        return graceLeftMillis() > 0;
    }

    /** Returns the remainder of the restore grace period, or 0. */
    public long graceLeftMillis() {
        return Math.max(0, epoch.graceEndMillis() - clockMillis);
    }

    /**
     * Returns the offset added to every token and session id; 0 if the cluster was never restored.
     */
    public long epochBase() {
        return epoch.base();
    }

    /**
     * Returns the time on the cluster clock from which sessions can be opened, or 0 in a cluster
     * that was never restored.
     */
    public long graceEndMillis() {
        return epoch.graceEndMillis();
    }

    /** Whether a session with this id can only have been opened before a restore. */
    public boolean isFromBeforeRestore(SessionId id) {
        return epoch.isFromEarlierEpoch(id);
    }

    /** Returns commands that end holds whose deadline has passed, up to the limit. */
    public List<Command.ExpireHold> overdueHolds(long clockMillis, int limit) {
        return locks.overdueExpiries(clockMillis, limit);
    }

    /** Returns the position of the session's last command, or empty if it is not open. */
    public Optional<Long> lastCommand(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(Session::lastCommand);
    }

    /** Returns the session's TTL in milliseconds, or empty if it is not open. */
    public Optional<Long> ttlMillis(SessionId id) {
        return Optional.ofNullable(sessions.find(id)).map(Session::ttlMillis);
    }

    /** Whether the session is open and has a different secret. */
    public boolean isSecretWrong(SessionId id, SessionSecret secret) {
        Session session = sessions.find(id);
        return session != null && !session.secret().equals(secret);
    }

    public SessionRequests requests() {
        return new SessionRequests(sessions);
    }

    /** Returns the current state of an acquire. */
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

    /** Returns the length of the lock's queue. */
    public int waiterCount(LockName name) {
        Lock lock = locks.find(name);
        return lock == null ? 0 : lock.waiterCount();
    }

    /** Returns the client that opened the session; an unnamed one for a reservation. */
    public ClientMetadata client(SessionId id) {
        return sessions.client(id);
    }

    /** Whether the acquire would do nothing but wait for its lock if it were applied now. */
    public boolean wouldQueue(Request.Acquire acquire) {
        Claim claim = new Claim(acquire.session(), acquire.number(), acquire.lock());
        return acquire.queue()
                && availability.refusalFor(claim) == null
                && !availability.admits(claim)
                && recalls.cachedHolds(acquire.lock().names()).isEmpty();
    }

    // -- requests that take effect once

    private Outcome applyOnce(LogPosition position, Command.Numbered command) {
        Request.Numbered request = command.request();
        Session session = sessions.find(request.session());
        if (session == null) {
            return new Outcome.Refused(ErrorCode.SESSION_EXPIRED);
        }
        if (!session.isEnding()) {
            sessions.touch(session, position);
        } else if (!(request instanceof Request.Release
                || request instanceof Request.CancelAcquire)) {
            return Ending.REFUSAL;
        }
        if (request.number() <= 0 || request.answeredUpTo() >= request.number()) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        session.requests().acknowledge(request.answeredUpTo());
        Outcome firstAnswer = session.requests().answerTo(request.number());
        if (firstAnswer != null) {
            return firstAnswer;
        }
        if (!session.requests().hasRoom()) {
            return new Outcome.Refused(ErrorCode.TOO_MANY_REQUESTS);
        }
        Outcome outcome =
                !access.isOn() || session.isEnding() || access.mayAcquire(session, command.used())
                        ? lockCommands.perform(position, session, command)
                        : new Outcome.Refused(ErrorCode.DENIED);
        session.requests().put(request.number(), outcome);
        sessions.noteAnswersOf(session);
        return outcome;
    }

    private Outcome doDeferredWork(LogPosition position) {
        endings.endOverdue(position, budget);
        claims.admitDeferred(position);
        lockCommands.stored().expireSome(position, budget);
        if (!rules.isLegacy()) {
            setPassing.reviewIfDue(position);
        }
        return new Outcome.Done();
    }

    private Outcome startDeadlines(Command.StartDeadlines start) {
        for (PendingDeadlines.Pending pending : pendingDeadlines.takeUpTo(start.appliedIndex())) {
            Session session = sessions.find(pending.session());
            if (session != null && pending.number() == PendingDeadlines.WHOLE_SESSION) {
                endings.startDeadline(session);
            } else if (session != null) {
                recalls.startDeadline(session, pending, clockMillis);
            }
        }
        return new Outcome.Done();
    }

    private Outcome raiseFormat(LogPosition position, Command.RaiseFormat raise) {
        if (raise.format() <= rules.format()) {
            return new Outcome.Overtaken();
        }
        boolean wasLegacy = rules.isLegacy();
        if (!rules.bypassesSetsByCaller()) {
            // Format 7 interprets SetPass records differently from format 6.
            locks.setPasses().clear();
        }
        if (!rules.tracksLongestLease() && raise.format() >= Snapshot.SAFE_DEFAULTS_FORMAT) {
            epoch.startRecordingLeases(snapshot());
        }
        if (!rules.savesForcedReleases() && raise.format() >= Snapshot.ENDINGS_FORMAT) {
            // Members that have loaded a snapshot know fewer of them.
            forcedReleases.clear();
        }
        rules.raise(raise.format());
        if (wasLegacy && !rules.isLegacy()) {
            Format6Migration.run(position, locks, claims, waits);
        }
        return new Outcome.Done();
    }

    private Outcome setMembership(LogPosition position, Command.SetMembership set) {
        if (set.membership().version() != membership.version()) {
            return new Outcome.Overtaken();
        }
        membership = set.membership().at(position);
        return new Outcome.Done();
    }
}
