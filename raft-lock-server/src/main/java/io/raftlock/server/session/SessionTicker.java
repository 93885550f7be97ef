package io.raftlock.server.session;

import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.log.LeaderLog;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Confirms keep-alives, and expires sessions and time-limited holds, while this node is the leader.
 * Owned by the tick thread, to which other threads post. The current time is always passed as an
 * argument.
 */
public final class SessionTicker {
    /** How often sessions and holds are checked for expiry. */
    public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The tick interval on a follower, or on a leader without sessions. */
    static final long IDLE_TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A tick that is late by more than this shows that the process was paused. */
    private static final long LATE_NANOS = 2 * TICK_NANOS;

    private static final long MAX_NO_EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this much leader time sessions are reviewed, even if every tick is late. */
    private static final long MAX_REVIEW_GAP_NANOS = 10 * TICK_NANOS;

    /** How much of each pause counts as leader time while the process is starved. */
    private static final long STARVED_PAUSE_NANOS = 10 * TICK_NANOS;

    /** The process is starved if it has recently been paused this much longer than it has run. */
    private static final long STARVED_NANOS = 4 * STARVED_PAUSE_NANOS;

    private final LeaderLog log;
    private final InternalLimits limits;
    private final LastHeard lastHeard;
    private final ClusterClock clock;
    private final LeaderTime time;
    private final Executor tickThread;
    private final KeepAliveInbox keepAlives;
    private @Nullable LeaderTerm leading;

    /** The most recent term in which this node was the leader. */
    private long lastTerm;

    private long lastTickNanos;

    /** The interval from the last tick to the next. */
    private long intervalNanos = TICK_NANOS;

    /**
     * The monotonic time until which expiry is suspended after a pause, so that the sockets can be
     * read first.
     */
    private long noExpiryUntilNanos;

    /** Leader time of the last review of sessions. */
    private long reviewedNanos;

    /**
     * Recent pause time minus running time. Each pause adds at most {@link #STARVED_PAUSE_NANOS}.
     */
    private long starvationNanos;

    /**
     * Creates a ticker in the follower state.
     *
     * @param tickThread runs tasks in order on the thread that owns this ticker
     * @param nowNanos the current monotonic time
     */
    public SessionTicker(
            LeaderLog log,
            LastHeard lastHeard,
            ClusterClock clock,
            LeaderTime time,
            Executor tickThread,
            long nowNanos) {
        this(log, lastHeard, clock, time, tickThread, InternalLimits.STANDARD, nowNanos);
    }

    /** Creates a ticker in the follower state, with the given limits. */
    public SessionTicker(
            LeaderLog log,
            LastHeard lastHeard,
            ClusterClock clock,
            LeaderTime time,
            Executor tickThread,
            InternalLimits limits,
            long nowNanos) {
        this.limits = limits;
        this.log = log;
        this.lastHeard = lastHeard;
        this.clock = clock;
        this.time = time;
        this.tickThread = tickThread;
        keepAlives = new KeepAliveInbox(tickThread);
        lastTickNanos = nowNanos;
        noExpiryUntilNanos = nowNanos;
        startTick(nowNanos, TICK_NANOS);
    }

    /**
     * Starts a term as the leader. This node has not seen the keep-alives that its predecessor
     * received, so every session without a checkpoint gets its full TTL again: after a failover a
     * lock may be freed late, but never early.
     */
    public void lead(long term, List<SessionRecord> sessions, long nowNanos) {
        follow();
        startTick(nowNanos, TICK_NANOS);
        LeaderTerm next =
                new LeaderTerm(
                        term, log, lastHeard, keepAlives, tickThread, limits.expiries(), nowNanos);
        long leaderNanos = time.at(nowNanos);
        reviewedNanos = leaderNanos;
        long clockMillis = clock.millis(nowNanos);
        sessions.forEach(open -> next.sessionTakenOver(open, clockMillis, leaderNanos));
        if (term == lastTerm) {
            next.resume(sessions);
        }
        lastTerm = term;
        leading = next;
    }

    /** Steps down, and reports pending keep-alives as unconfirmed. */
    public void follow() {
        if (leading != null) {
            leading.end();
            leading = null;
        }
    }

    public void sessionStarted(SessionId session, long ttlMillis, long nowNanos) {
        if (leading != null) {
            leading.sessionStarted(session, ttlMillis, time.at(nowNanos));
        }
    }

    public void sessionEnded(SessionId session) {
        if (leading != null) {
            leading.sessionEnded(session);
        }
    }

    /**
     * Responds to a keep-alive once a majority has confirmed this node's leadership, in a round
     * that starts after this call. For use by any thread.
     */
    public void keepAlive(SessionId session, KeepAliveReply reply) {
        keepAlives.add(session, reply);
    }

    /**
     * Runs the work that is due. Must be called after any other method. Returns the delay until the
     * next call in nanoseconds, at most {@link #IDLE_TICK_NANOS}.
     */
    public long turn(long nowNanos) {
        long wantedNanos = leading != null && leading.hasSessions() ? TICK_NANOS : IDLE_TICK_NANOS;
        // Cut the idle interval short when the first session opens, or a pause could go unnoticed.
        if (nowNanos - lastTickNanos >= intervalNanos || wantedNanos < intervalNanos) {
            startTick(nowNanos, wantedNanos);
            tick(nowNanos);
        }
        long toTickNanos = lastTickNanos + intervalNanos - nowNanos;
        if (leading != null) {
            return leading.confirm(nowNanos, toTickNanos);
        }
        while (keepAlives.hasWaiting()) {
            keepAlives.takeAll().forEach(keepAlive -> keepAlive.reply().unconfirmed());
        }
        return toTickNanos;
    }

    private void tick(long nowNanos) {
        if (leading == null) {
            return;
        }
        leading.raiseFormat();
        reviewSessions(leading, nowNanos);
        long clockMillis = clock.millis(nowNanos);
        leading.expireHolds(clockMillis);
        leading.stamp(clockMillis);
    }

    private void reviewSessions(LeaderTerm term, long nowNanos) {
        long leaderNanos = time.at(nowNanos);
        boolean hasReadSockets = nowNanos - noExpiryUntilNanos >= 0;
        if (hasReadSockets || leaderNanos - reviewedNanos > MAX_REVIEW_GAP_NANOS) {
            // Keep-alives from the last pause may be unread, so check deadlines against a time
            // before that pause.
            term.reviewSessions(hasReadSockets ? leaderNanos : reviewedNanos);
            reviewedNanos = leaderNanos;
        }
    }

    /**
     * Starts a tick: excludes any preceding pause from leader time, and schedules the next tick.
     */
    private void startTick(long nowNanos, long nextNanos) {
        long latenessNanos = nowNanos - lastTickNanos - intervalNanos;
        boolean isLate = latenessNanos > LATE_NANOS;
        long missedNanos = Math.max(0, latenessNanos - countedPauseNanos());
        starvationNanos += isLate ? Math.min(latenessNanos, STARVED_PAUSE_NANOS) : -intervalNanos;
        starvationNanos = Math.max(0, Math.min(starvationNanos, 2 * STARVED_NANOS));
        lastTickNanos = nowNanos;
        intervalNanos = nextNanos;
        time.ticked(
                nowNanos, isLate ? missedNanos : 0, nextNanos + LATE_NANOS + countedPauseNanos());
        if (isLate) {
            noExpiryUntilNanos = nowNanos + Math.min(latenessNanos, MAX_NO_EXPIRY_NANOS);
        }
    }

    /**
     * Returns how much of the next pause counts as leader time. A starved process reads its sockets
     * between pauses, and would keep dead sessions for many TTLs if it excluded every pause. The
     * amount is fixed in advance, so that the timestamp of a keep-alive read after the pause
     * already includes it.
     */
    private long countedPauseNanos() {
        return starvationNanos >= STARVED_NANOS ? STARVED_PAUSE_NANOS : 0;
    }
}
