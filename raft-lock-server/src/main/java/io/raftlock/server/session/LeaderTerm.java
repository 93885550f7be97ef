package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.SessionRecord;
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
 * time-limited holds. Owned by the tick thread. Callbacks from other threads are posted to it, and
 * ignored once the term has ended.
 */
final class LeaderTerm {

    /**
     * The minimum interval between the starts of two confirmation rounds. A round costs the same
     * however many keep-alives it serves. A longer interval saves nothing, because under load a
     * round takes longer than this anyway.
     */
    static final long ROUND_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_STAMP_MILLIS = 1_000;

    /** A session gets a checkpoint when it has been silent for its TTL divided by this. */
    private static final int CHECKPOINT_DIVISOR = 3;

    /**
     * The maximum failover extension, which gives a client whose TTL has nearly elapsed time to
     * find the new leader.
     */
    private static final long MAX_FAILOVER_EXTENSION_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The failover extension is the TTL divided by this, up to the maximum. */
    private static final int FAILOVER_EXTENSION_DIVISOR = 4;

    /** The maximum number of session expiries, and of hold expiries, in flight at once. */
    private final int maxExpiring;

    private final long term;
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
        private final List<KeepAliveReply> waiting = new ArrayList<>();

        private boolean inFlight = true;
    }

    private final TreeSet<Command.ExpireHold> expiringHolds =
            new TreeSet<>(
                    Comparator.comparingLong(Command.ExpireHold::token)
                            .thenComparing(Command.ExpireHold::name));
    private List<KeepAlive> inRound = List.of();
    private boolean roundInFlight;

    /** The earliest start of the next round. */
    private long roundDueNanos;

    private boolean stampInFlight;
    private boolean formatInFlight;
    private boolean hasEnded;

    LeaderTerm(
            long term,
            LeaderLog log,
            LastHeard lastHeard,
            KeepAliveInbox keepAlives,
            Executor tickThread,
            int maxExpiring,
            long nowNanos) {
        this.maxExpiring = maxExpiring;
        this.term = term;
        this.log = log;
        this.lastHeard = lastHeard;
        this.keepAlives = keepAlives;
        this.tickThread = tickThread;
        roundDueNanos = nowNanos;
    }

    /** Whether there are sessions that can expire. */
    boolean hasSessions() {
        return !timers.isEmpty();
    }

    void sessionStarted(SessionId session, long ttlMillis, long leaderNanos) {
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
        watch(session, ttlNanos, leaderNanos, leaderNanos + ttlNanos);
    }

    /**
     * Takes over a session from the previous leader. The keep-alives that leader received are
     * unknown, so the session gets its full TTL or, if it has a checkpoint, the remaining TTL plus
     * the failover extension.
     */
    void sessionTakenOver(SessionRecord session, long clockMillis, long leaderNanos) {
        if (session.deadlineMillis() == 0) {
            sessionStarted(session.id(), session.ttlMillis(), leaderNanos);
            return;
        }
        checkpoints.addExisting(session.id());
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(session.ttlMillis());
        long leftNanos = TimeUnit.MILLISECONDS.toNanos(session.deadlineMillis() - clockMillis);
        long extensionNanos =
                Math.min(MAX_FAILOVER_EXTENSION_NANOS, ttlNanos / FAILOVER_EXTENSION_DIVISOR);
        long grantedNanos = Math.min(ttlNanos, Math.max(0, leftNanos) + extensionNanos);
        watch(session.id(), ttlNanos, leaderNanos, leaderNanos + grantedNanos);
    }

    /**
     * Resumes a term that this node has already led. There has been no other leader in between, so
     * its earlier checkpoints and expiries may still be in flight and missing from the state. No
     * keep-alive is therefore acknowledged until a reset of that session's TTL has committed.
     */
    void resume(List<SessionRecord> open) {
        if (log.read(LockStateMachine::format) >= Command.Kind.RESET_TTL.format()) {
            open.forEach(session -> checkpoints.addPossible(session.id()));
        }
    }

    private void watch(SessionId session, long ttlNanos, long sinceNanos, long minDeadlineNanos) {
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
        Expiry ended = expiringSessions.remove(session);
        if (ended != null) {
            ended.waiting.forEach(KeepAliveReply::expired);
        }
    }

    void end() {
        hasEnded = true;
        inRound.forEach(waiting -> waiting.reply().unconfirmed());
        expiringSessions
                .values()
                .forEach(expiry -> expiry.waiting.forEach(KeepAliveReply::unconfirmed));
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
     * started too recently. Returns the delay until the next call, at most {@code maxNanos}.
     */
    long confirm(long nowNanos, long maxNanos) {
        if (roundInFlight || !keepAlives.hasWaiting()) {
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
        roundInFlight = true;
        inRound = keepAlives.takeAll();
        log.confirmLeadership(confirmed -> tickThread.execute(() -> roundEnded(confirmed)));
    }

    private void roundEnded(boolean confirmed) {
        if (hasEnded) {
            return;
        }
        List<KeepAlive> answered = inRound;
        inRound = List.of();
        roundInFlight = false;
        if (confirmed) {
            answered.forEach(waiting -> answer(waiting.session(), waiting.reply()));
        } else {
            answered.forEach(waiting -> waiting.reply().unconfirmed());
        }
    }

    private void answer(SessionId session, KeepAliveReply reply) {
        Expiry expiry = expiringSessions.get(session);
        if (expiry != null) {
            // The expiry may still be applied, so the client must not be told that its session is
            // alive. It waits for what the log decides.
            expiry.waiting.add(reply);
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

    private Optional<Long> lastCommand(SessionId session) {
        return log.read(state -> state.lastCommand(session));
    }

    // -- expiry

    /**
     * Reviews the sessions whose timers are due: checkpoints silent sessions and expires overdue
     * ones.
     */
    void reviewSessions(long leaderNanos) {
        boolean hasCheckpoints =
                log.read(LockStateMachine::format) >= Command.Kind.CHECKPOINT_TTL.format();
        Timer due = timers.due(leaderNanos);
        while (due != null && expiringSessions.size() < maxExpiring && checkpoints.hasRoom()) {
            review(due, leaderNanos, hasCheckpoints);
            due = timers.due(leaderNanos);
        }
    }

    private void review(Timer due, long leaderNanos, boolean hasCheckpoints) {
        OptionalLong heard = lastHeard.lastHeardNanos(due.session());
        long deadline = deadline(due, heard);
        long silentSince = later(due.sinceNanos(), heard.orElse(due.sinceNanos()));
        long checkpointNanos = silentSince + due.ttlNanos() / CHECKPOINT_DIVISOR;
        boolean mayCheckpoint = hasCheckpoints && !checkpoints.contains(due.session());
        if (deadline - leaderNanos <= 0) {
            timers.set(due.dueAt(leaderNanos + RETRY_NANOS));
            expire(due.session());
        } else if (mayCheckpoint && checkpointNanos - leaderNanos <= 0) {
            timers.set(due.dueAt(earlier(deadline, leaderNanos + RETRY_NANOS)));
            checkpointTtl(due.session(), leaderNanos - silentSince);
        } else {
            timers.set(due.dueAt(mayCheckpoint ? earlier(deadline, checkpointNanos) : deadline));
        }
    }

    private static long deadline(Timer due, OptionalLong heard) {
        return heard.isPresent()
                ? later(due.minDeadlineNanos(), heard.getAsLong() + due.ttlNanos())
                : due.minDeadlineNanos();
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

    private void expire(SessionId session) {
        Expiry known = expiringSessions.get(session);
        Optional<Long> lastCommand = lastCommand(session);
        if (lastCommand.isEmpty() || (known != null && known.inFlight)) {
            return;
        }
        Expiry expiry = known == null ? new Expiry() : known;
        expiry.inFlight = true;
        expiringSessions.put(session, expiry);
        propose(
                new Command.ExpireSession(session, lastCommand.get()),
                verdict -> expiryEnded(session, verdict));
    }

    private void expiryEnded(SessionId session, Verdict verdict) {
        Expiry expiry = expiringSessions.get(session);
        if (expiry == null) {
            return;
        }
        expiry.inFlight = false;
        // If the verdict is unknown, the expiry may still be applied, so nothing is confirmed. It
        // is
        // proposed again. Once that has been applied, the first one has been too, or never will be.
        if (verdict.kind() != Verdict.Kind.UNKNOWN) {
            expiringSessions.remove(session);
            expiry.waiting.forEach(reply -> answer(session, reply));
        }
    }

    // -- hold time limits

    void expireHolds(long clockMillis) {
        int room = maxExpiring - expiringHolds.size();
        for (Command.ExpireHold overdue : overdueHolds(clockMillis)) {
            if (room > 0 && expiringHolds.add(overdue)) {
                room--;
                propose(overdue, verdict -> holdExpiryEnded(overdue, verdict));
            }
        }
    }

    /**
     * Proposes the next batch of hold expiries as soon as this one completes, without waiting for
     * the next tick.
     */
    private void holdExpiryEnded(Command.ExpireHold proposed, Verdict verdict) {
        expiringHolds.remove(proposed);
        if (expiringHolds.isEmpty() && verdict.kind() == Verdict.Kind.DONE) {
            expireHolds(log.read(LockStateMachine::clockMillis));
        }
    }

    private List<Command.ExpireHold> overdueHolds(long clockMillis) {
        return log.read(state -> state.overdueHolds(clockMillis, maxExpiring));
    }

    /**
     * Proposes a timestamp entry if there is deferred work or the log is idle. This bounds how far
     * a failover can extend a hold's time limit.
     */
    void stamp(long clockMillis) {
        if (stampInFlight || !log.read(state -> isStampDue(state, clockMillis))) {
            return;
        }
        stampInFlight = true;
        propose(new Command.Stamp(), this::stampEnded);
    }

    private void stampEnded(Verdict verdict) {
        stampInFlight = false;
        if (verdict.kind() == Verdict.Kind.DONE) {
            stamp(log.read(LockStateMachine::clockMillis));
        }
    }

    private static boolean isStampDue(LockStateMachine state, long clockMillis) {
        return state.hasDeferredWork(clockMillis)
                || (state.hasDeadlines() && clockMillis - state.clockMillis() >= IDLE_STAMP_MILLIS);
    }

    // -- formats

    /** Raises the log format once all members support a newer one and none holds it back. */
    void raiseFormat() {
        int format = log.unheldFormatOfAll();
        if (!formatInFlight && format > log.read(LockStateMachine::format)) {
            formatInFlight = true;
            propose(new Command.RaiseFormat(format), result -> formatInFlight = false);
        }
    }
}
