package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.KeepAliveInbox.KeepAlive;
import io.raftlock.server.session.SessionTimers.Timer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The leader's duties during one term: confirming keep-alives, and expiring sessions and
 * time-limited holds. Owned by the tick thread. Callbacks from other threads are posted to the tick
 * thread, and ignored once the term has ended.
 *
 * <p>Keep-alives are answered in <i>rounds</i>, and all keep-alives of a round share one
 * confirmation of leadership by a majority. A session is <i>silent</i> while the leader receives
 * nothing from it. In this class, {@code nowNanos} is monotonic time, {@code leaderNanos} is {@link
 * LeaderTime}, and {@code clockMillis} is the {@link ClusterClock}.
 */
final class LeaderTerm {

    /**
     * The minimum interval between the starts of two confirmation rounds. A round costs the same
     * however many keep-alives it serves. A longer interval saves nothing, because under load a
     * round takes longer than this anyway.
     */
    static final long ROUND_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The maximum number of session expiries in flight. It limits how many expiries can be queued
     * ahead of a client's command. It also paces a mass expiry: busy nodes commit more slowly, so
     * new expiries are proposed more slowly.
     */
    static final int SESSION_EXPIRY_WINDOW = 64;

    /** How long the first leader of a cluster waits to learn which formats the members read. */
    private static final long FORMAT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_STAMP_INTERVAL_MILLIS = 1_000;

    /**
     * A session gets a {@linkplain TtlCheckpoints TTL checkpoint} when it has been silent for
     * {@code TTL / CHECKPOINT_DIVISOR}.
     */
    private static final int CHECKPOINT_DIVISOR = 3;

    /**
     * The maximum failover extension, which gives a client whose TTL has nearly elapsed time to
     * find the new leader.
     */
    private static final long MAX_FAILOVER_EXTENSION_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The failover extension is {@code TTL / FAILOVER_EXTENSION_DIVISOR}, up to the maximum. */
    private static final int FAILOVER_EXTENSION_DIVISOR = 4;

    /** The maximum number of session expiries per tick, and of hold expiries in flight. */
    private final int maxExpiries;

    private final long term;
    private final long startNanos;
    private final LeaderLog log;
    private final LastHeard lastHeard;
    private final KeepAliveInbox keepAlives;
    private final Executor tickThread;
    private final SessionTimers timers = new SessionTimers();
    private final TtlCheckpoints checkpoints = new TtlCheckpoints(this::propose, this::answer);

    /** Sessions whose expiry has been proposed. */
    private final Map<SessionId, Expiry> expiringSessions = new LinkedHashMap<>();

    private static final class Expiry {
        /** Keep-alives that arrived after the expiry was proposed, and await its outcome. */
        private final List<KeepAliveReply> pendingReplies = new ArrayList<>();

        private boolean isInFlight = true;
    }

    private final TreeSet<Command.ExpireHold> expiringHolds =
            new TreeSet<>(
                    Comparator.comparingLong(Command.ExpireHold::token)
                            .thenComparing(Command.ExpireHold::name));

    /**
     * The leader time against which the current {@linkplain #reviewSessions review} checks session
     * deadlines.
     */
    private long reviewNanos;

    private boolean isReviewUnfinished;
    private int expiriesLeftInTick;
    private int sessionExpiriesInFlight;

    private List<KeepAlive> roundKeepAlives = List.of();
    private boolean isRoundInFlight;

    /** The earliest start of the next round. */
    private long roundDueNanos;

    private boolean isStampInFlight;
    private boolean isDeadlineStartInFlight;
    private boolean isFormatChangeInFlight;
    private boolean hasEnded;

    LeaderTerm(
            long term,
            LeaderLog log,
            LastHeard lastHeard,
            KeepAliveInbox keepAlives,
            Executor tickThread,
            int maxExpiries,
            long nowNanos) {
        this.maxExpiries = maxExpiries;
        this.term = term;
        this.log = log;
        this.lastHeard = lastHeard;
        this.keepAlives = keepAlives;
        this.tickThread = tickThread;
        startNanos = nowNanos;
        roundDueNanos = nowNanos;
    }

    /** Whether there are sessions that can expire. */
    boolean hasSessions() {
        return !timers.isEmpty();
    }

    void sessionStarted(SessionId session, long ttlMillis, long leaderNanos) {
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
        startTimer(session, ttlNanos, leaderNanos, leaderNanos + ttlNanos);
    }

    /**
     * Takes over a session from the previous leader. This node does not know which keep-alives its
     * predecessor received, so the session gets its full TTL or, if it has a checkpoint, the
     * remaining TTL plus the failover extension.
     */
    void takeOverSession(SessionRecord session, long clockMillis, long leaderNanos) {
        if (session.deadlineMillis() == 0) {
            sessionStarted(session.id(), session.ttlMillis(), leaderNanos);
            return;
        }
        checkpoints.addExisting(session.id());
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(session.ttlMillis());
        long remainingNanos = TimeUnit.MILLISECONDS.toNanos(session.deadlineMillis() - clockMillis);
        long extensionNanos =
                Math.min(MAX_FAILOVER_EXTENSION_NANOS, ttlNanos / FAILOVER_EXTENSION_DIVISOR);
        long grantedNanos = Math.min(ttlNanos, Math.max(0, remainingNanos) + extensionNanos);
        startTimer(session.id(), ttlNanos, leaderNanos, leaderNanos + grantedNanos);
    }

    /**
     * Resumes a term that this node has already led, as after a failed leadership transfer. There
     * has been no other leader in between, so checkpoints and expiries that this node proposed
     * earlier may still commit, although the state does not show them yet. A session's keep-alives
     * are therefore acknowledged only after a reset of its TTL has committed.
     */
    void resume(List<SessionRecord> openSessions) {
        openSessions.forEach(session -> checkpoints.addUncertain(session.id()));
    }

    private void startTimer(
            SessionId session, long ttlNanos, long sinceNanos, long minDeadlineNanos) {
        long checkpointNanos = sinceNanos + ttlNanos / CHECKPOINT_DIVISOR;
        timers.set(
                new Timer(
                        session,
                        ttlNanos,
                        sinceNanos,
                        minDeadlineNanos,
                        earlier(minDeadlineNanos, checkpointNanos)));
    }

    void sessionEnded(SessionId session) {
        timers.remove(session);
        checkpoints.sessionEnded(session);
        Expiry expiry = expiringSessions.remove(session);
        if (expiry != null) {
            expiry.pendingReplies.forEach(KeepAliveReply::expired);
        }
    }

    void end() {
        hasEnded = true;
        roundKeepAlives.forEach(keepAlive -> keepAlive.reply().unconfirmed());
        expiringSessions
                .values()
                .forEach(expiry -> expiry.pendingReplies.forEach(KeepAliveReply::unconfirmed));
        checkpoints.termEnded();
    }

    private void propose(Command command, Consumer<Verdict> callback) {
        log.propose(
                term,
                command,
                verdict ->
                        tickThread.execute(
                                () -> {
                                    if (!hasEnded) {
                                        callback.accept(verdict);
                                    }
                                }));
    }

    // -- keep-alives

    /**
     * Starts a confirmation round for all pending keep-alives, unless a round is in flight or
     * started too recently. Returns how long the caller may wait before calling this method again,
     * at most {@code maxNanos}.
     */
    long startRoundIfDue(long nowNanos, long maxNanos) {
        if (isRoundInFlight || !keepAlives.hasWaiting()) {
            return maxNanos;
        }
        long dueInNanos = roundDueNanos - nowNanos;
        if (dueInNanos > 0) {
            return Math.min(dueInNanos, maxNanos);
        }
        startRound(nowNanos);
        return maxNanos;
    }

    private void startRound(long nowNanos) {
        roundDueNanos = nowNanos + ROUND_GAP_NANOS;
        isRoundInFlight = true;
        roundKeepAlives = keepAlives.takeAll();
        log.confirmLeadership(confirmed -> tickThread.execute(() -> onRoundEnded(confirmed)));
    }

    private void onRoundEnded(boolean confirmed) {
        if (hasEnded) {
            return;
        }
        List<KeepAlive> batch = roundKeepAlives;
        roundKeepAlives = List.of();
        isRoundInFlight = false;
        if (confirmed) {
            batch.forEach(keepAlive -> answer(keepAlive.session(), keepAlive.reply()));
        } else {
            batch.forEach(keepAlive -> keepAlive.reply().unconfirmed());
        }
    }

    private void answer(SessionId session, KeepAliveReply reply) {
        Expiry expiry = expiringSessions.get(session);
        if (expiry != null) {
            // The expiry may still be applied, so the client must not be told that its session is
            // alive. The reply waits for the outcome of the expiry.
            expiry.pendingReplies.add(reply);
        } else if (checkpoints.needsReset(session)) {
            checkpoints.answerAfterReset(session, reply);
        } else {
            answerFromState(session, reply);
        }
    }

    private void answerFromState(SessionId session, KeepAliveReply reply) {
        if (lastCommand(session).isPresent()) {
            reply.alive();
        } else {
            reply.expired();
        }
    }

    /** Returns the log position of the session's last command, or empty if it is not open. */
    private Optional<Long> lastCommand(SessionId session) {
        return log.read(state -> state.lastCommand(session));
    }

    // -- expiry

    /**
     * Reviews the sessions whose timers are due: checkpoints silent sessions and expires overdue
     * ones.
     */
    void reviewSessions(long leaderNanos) {
        reviewNanos = leaderNanos;
        expiriesLeftInTick = maxExpiries;
        isReviewUnfinished = true;
        continueReview();
    }

    /**
     * Continues a review that stopped because the {@link #SESSION_EXPIRY_WINDOW} was full.
     * Deadlines are still checked against {@link #reviewNanos}, so a process pause since the review
     * began cannot make a session overdue.
     */
    void continueReview() {
        if (!isReviewUnfinished) {
            return;
        }
        while (sessionExpiriesInFlight < Math.min(SESSION_EXPIRY_WINDOW, maxExpiries)) {
            Timer timer = timers.firstDue(reviewNanos);
            if (timer == null || expiriesLeftInTick == 0 || !checkpoints.hasRoom()) {
                isReviewUnfinished = false;
                return;
            }
            review(timer, reviewNanos);
        }
    }

    private void review(Timer timer, long leaderNanos) {
        OptionalLong lastHeardNanos = lastHeard.lastHeardNanos(timer.session());
        long deadlineNanos = deadline(timer, lastHeardNanos);
        long silentSinceNanos =
                later(timer.sinceNanos(), lastHeardNanos.orElse(timer.sinceNanos()));
        long checkpointNanos = silentSinceNanos + timer.ttlNanos() / CHECKPOINT_DIVISOR;
        boolean mayCheckpoint = !checkpoints.contains(timer.session());
        if (deadlineNanos - leaderNanos <= 0) {
            timers.set(timer.dueAt(leaderNanos + RETRY_NANOS));
            proposeExpiry(timer.session());
        } else if (mayCheckpoint && checkpointNanos - leaderNanos <= 0) {
            timers.set(timer.dueAt(earlier(deadlineNanos, leaderNanos + RETRY_NANOS)));
            checkpointTtl(timer.session(), leaderNanos - silentSinceNanos);
        } else {
            timers.set(
                    timer.dueAt(
                            mayCheckpoint
                                    ? earlier(deadlineNanos, checkpointNanos)
                                    : deadlineNanos));
        }
    }

    private static long deadline(Timer timer, OptionalLong lastHeardNanos) {
        return lastHeardNanos.isPresent()
                ? later(timer.minDeadlineNanos(), lastHeardNanos.getAsLong() + timer.ttlNanos())
                : timer.minDeadlineNanos();
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }

    private static long earlier(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos < 0 ? oneNanos : otherNanos;
    }

    private void checkpointTtl(SessionId session, long silentNanos) {
        Optional<Long> lastCommand = lastCommand(session);
        if (lastCommand.isPresent()) {
            checkpoints.propose(
                    new Command.CheckpointTtl(
                            session,
                            lastCommand.get(),
                            TimeUnit.NANOSECONDS.toMillis(silentNanos)));
        }
    }

    private void proposeExpiry(SessionId session) {
        Expiry previousExpiry = expiringSessions.get(session);
        Optional<Long> lastCommand = lastCommand(session);
        if (lastCommand.isEmpty() || (previousExpiry != null && previousExpiry.isInFlight)) {
            return;
        }
        Expiry expiry = previousExpiry == null ? new Expiry() : previousExpiry;
        expiry.isInFlight = true;
        expiriesLeftInTick--;
        sessionExpiriesInFlight++;
        expiringSessions.put(session, expiry);
        propose(
                new Command.ExpireSession(session, lastCommand.get()),
                verdict -> onExpiryVerdict(session, verdict));
    }

    private void onExpiryVerdict(SessionId session, Verdict verdict) {
        sessionExpiriesInFlight--;
        Expiry expiry = expiringSessions.get(session);
        if (expiry == null) {
            return;
        }
        expiry.isInFlight = false;
        // If the verdict is unknown, the expiry may still be applied, so the keep-alives keep
        // waiting and the expiry is proposed again. Once the second proposal has been applied, the
        // first has been applied too, or never will be.
        if (!(verdict instanceof Verdict.Unknown)) {
            expiringSessions.remove(session);
            expiry.pendingReplies.forEach(reply -> answer(session, reply));
        }
    }

    // -- hold time limits

    void expireHolds(long clockMillis) {
        int freeSlots = maxExpiries - expiringHolds.size();
        for (Command.ExpireHold command : overdueHolds(clockMillis)) {
            if (freeSlots > 0 && expiringHolds.add(command)) {
                freeSlots--;
                propose(command, verdict -> onHoldExpiryVerdict(command, verdict));
            }
        }
    }

    /**
     * Proposes the next batch of hold expiries as soon as the current batch completes, without
     * waiting for the next tick.
     */
    private void onHoldExpiryVerdict(Command.ExpireHold command, Verdict verdict) {
        expiringHolds.remove(command);
        if (expiringHolds.isEmpty() && verdict instanceof Verdict.Done) {
            expireHolds(log.read(LockStateMachine::clockMillis));
        }
    }

    private List<Command.ExpireHold> overdueHolds(long clockMillis) {
        return log.read(state -> state.overdueHolds(clockMillis, maxExpiries));
    }

    /** Starts the deadlines of the holders that this leader no longer renews without a notice. */
    void startDeadlines() {
        if (!isDeadlineStartInFlight) {
            log.read(LockStateMachine::startingDeadlines)
                    .ifPresent(
                            command -> {
                                isDeadlineStartInFlight = true;
                                propose(command, _ -> isDeadlineStartInFlight = false);
                            });
        }
    }

    /**
     * Proposes a timestamp entry if the state machine has deferred work, or if the log is idle
     * while a deadline is pending. A new leader restarts the cluster clock from the last timestamp
     * in the log, so regular timestamps bound how far a failover can extend a hold's time limit.
     */
    void proposeStampIfDue(long clockMillis) {
        if (isStampInFlight || !log.read(state -> isStampDue(state, clockMillis))) {
            return;
        }
        isStampInFlight = true;
        propose(new Command.Stamp(), this::onStampVerdict);
    }

    private void onStampVerdict(Verdict verdict) {
        isStampInFlight = false;
        if (verdict instanceof Verdict.Done) {
            proposeStampIfDue(log.read(LockStateMachine::clockMillis));
        }
    }

    /** A new leader resumes from the last stamp, so deadlines and ages need a recent one. */
    private static boolean isStampDue(LockStateMachine state, long clockMillis) {
        return state.hasDeferredWork(clockMillis)
                || ((state.hasDeadlines() || state.holdCount() > 0)
                        && clockMillis - state.clockMillis() >= IDLE_STAMP_INTERVAL_MILLIS);
    }

    // -- formats

    /**
     * Raises the log format to {@link Snapshot#OLDEST_WRITTEN_FORMAT} at once, and further when all
     * members support that and no member's {@code hold-format} setting prevents it. A new cluster
     * first waits briefly for its members' formats, so that it does not begin under older rules.
     *
     * @return whether the format is already high enough for other commands
     */
    boolean raiseFormat(long nowNanos) {
        int format = log.read(LockStateMachine::format);
        int allowed = log.unheldFormatOfAll();
        int target = Math.max(allowed, Snapshot.OLDEST_WRITTEN_FORMAT);
        boolean awaitsMembers =
                format == Snapshot.FIRST_FORMAT
                        && allowed == 0
                        && nowNanos - startNanos < FORMAT_WAIT_NANOS;
        if (!isFormatChangeInFlight && !awaitsMembers && target > format) {
            isFormatChangeInFlight = true;
            propose(new Command.RaiseFormat(target), result -> isFormatChangeInFlight = false);
        }
        return format >= Snapshot.OLDEST_WRITTEN_FORMAT;
    }
}
