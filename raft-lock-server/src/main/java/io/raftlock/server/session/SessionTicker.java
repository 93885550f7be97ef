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
 * Owned by the tick thread, to which other threads post tasks. The current time is always passed as
 * an argument.
 *
 * <p>A <i>pause</i> is a period in which this process did not run, as during a long garbage
 * collection. Pauses are normally excluded from {@link LeaderTime}, which measures TTLs. The
 * process is <i>starved</i> if it has recently spent much more time paused than running.
 */
public final class SessionTicker {
    /** How often sessions and holds are checked for expiry. */
    public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The tick interval on a follower, or on a leader without sessions. */
    static final long IDLE_TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A tick that is late by more than this shows that the process was paused. */
    private static final long PAUSE_THRESHOLD_NANOS = 2 * TICK_NANOS;

    private static final long MAX_EXPIRY_SUSPENSION_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The longest interval, in leader time, between two <i>reviews</i> (checks for expired
     * sessions). It applies when every tick is late, which would otherwise suspend expiry
     * indefinitely.
     */
    private static final long MAX_REVIEW_GAP_NANOS = 10 * TICK_NANOS;

    /** How much of each pause counts as leader time while the process is starved. */
    private static final long STARVED_PAUSE_NANOS = 10 * TICK_NANOS;

    /** The value of {@link #starvationNanos} at or above which the process counts as starved. */
    private static final long STARVATION_THRESHOLD_NANOS = 4 * STARVED_PAUSE_NANOS;

    private final LeaderLog log;
    private final InternalLimits limits;
    private final LastHeard lastHeard;
    private final ClusterClock clock;
    private final LeaderTime leaderTime;
    private final Executor tickThread;
    private final KeepAliveInbox keepAlives;

    /** The term that this node is leading, or null on a follower. */
    private @Nullable LeaderTerm leaderTerm;

    /** The most recent term in which this node was the leader. */
    private long lastTerm;

    private long lastTickNanos;

    /** The interval from the last tick to the next. */
    private long intervalNanos = TICK_NANOS;

    /**
     * The monotonic time until which expiry is suspended after a pause, so that the keep-alives
     * that arrived during the pause can be read first.
     */
    private long expirySuspendedUntilNanos;

    /** The leader time of the last check for expired sessions. */
    private long lastReviewNanos;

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
            LeaderTime leaderTime,
            Executor tickThread,
            InternalLimits limits,
            long nowNanos) {
        this.limits = limits;
        this.log = log;
        this.lastHeard = lastHeard;
        this.clock = clock;
        this.leaderTime = leaderTime;
        this.tickThread = tickThread;
        keepAlives = new KeepAliveInbox(tickThread);
        lastTickNanos = nowNanos;
        expirySuspendedUntilNanos = nowNanos;
        startTick(nowNanos, TICK_NANOS);
    }

    /**
     * Starts a term as the leader. This node has not seen the keep-alives that its predecessor
     * received, so every session without a {@linkplain TtlCheckpoints TTL checkpoint} gets its full
     * TTL again: after a failover a lock may be freed late, but never early.
     */
    public void lead(long term, List<SessionRecord> sessions, long nowNanos) {
        follow();
        startTick(nowNanos, TICK_NANOS);
        LeaderTerm newTerm =
                new LeaderTerm(
                        term, log, lastHeard, keepAlives, tickThread, limits.expiries(), nowNanos);
        long leaderNanos = leaderTime.at(nowNanos);
        lastReviewNanos = leaderNanos;
        long clockMillis = clock.millis(nowNanos);
        sessions.forEach(session -> newTerm.takeOverSession(session, clockMillis, leaderNanos));
        if (term == lastTerm) {
            newTerm.resume(sessions);
        }
        lastTerm = term;
        leaderTerm = newTerm;
    }

    /** Steps down, and reports pending keep-alives as unconfirmed. */
    public void follow() {
        if (leaderTerm != null) {
            leaderTerm.end();
            leaderTerm = null;
        }
    }

    public void sessionStarted(SessionId session, long ttlMillis, long nowNanos) {
        if (leaderTerm != null) {
            leaderTerm.sessionStarted(session, ttlMillis, leaderTime.at(nowNanos));
        }
    }

    public void sessionEnded(SessionId session) {
        if (leaderTerm != null) {
            leaderTerm.sessionEnded(session);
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
     * Runs one turn of the {@link TickLoop}: all the work that is due. The tick thread must call
     * this method after it has called any other, which may have made more work due. Returns the
     * delay until the next call in nanoseconds, at most {@link #IDLE_TICK_NANOS}.
     */
    public long turn(long nowNanos) {
        long nextIntervalNanos =
                leaderTerm != null && leaderTerm.hasSessions() ? TICK_NANOS : IDLE_TICK_NANOS;
        // Cut the idle interval short when the first session opens, or a pause could go unnoticed.
        if (nowNanos - lastTickNanos >= intervalNanos || nextIntervalNanos < intervalNanos) {
            startTick(nowNanos, nextIntervalNanos);
            tick(nowNanos);
        }
        long untilTickNanos = lastTickNanos + intervalNanos - nowNanos;
        if (leaderTerm != null) {
            leaderTerm.continueReview();
            return leaderTerm.startRoundIfDue(nowNanos, untilTickNanos);
        }
        while (keepAlives.hasWaiting()) {
            keepAlives.takeAll().forEach(keepAlive -> keepAlive.reply().unconfirmed());
        }
        return untilTickNanos;
    }

    private void tick(long nowNanos) {
        if (leaderTerm == null || !leaderTerm.raiseFormat(nowNanos)) {
            return;
        }
        reviewSessions(leaderTerm, nowNanos);
        long clockMillis = clock.millis(nowNanos);
        leaderTerm.startDeadlines();
        leaderTerm.expireHolds(clockMillis);
        leaderTerm.proposeStampIfDue(clockMillis);
    }

    private void reviewSessions(LeaderTerm term, long nowNanos) {
        long leaderNanos = leaderTime.at(nowNanos);
        boolean isSuspensionOver = nowNanos - expirySuspendedUntilNanos >= 0;
        if (isSuspensionOver || leaderNanos - lastReviewNanos > MAX_REVIEW_GAP_NANOS) {
            // While expiry is suspended, keep-alives that arrived during the last pause may still
            // be unread, so deadlines are checked against the time of the previous review.
            term.reviewSessions(isSuspensionOver ? leaderNanos : lastReviewNanos);
            lastReviewNanos = leaderNanos;
        }
    }

    /**
     * Starts a tick: excludes any preceding pause from leader time, and schedules the next tick.
     */
    private void startTick(long nowNanos, long nextIntervalNanos) {
        long latenessNanos = nowNanos - lastTickNanos - intervalNanos;
        boolean isLate = latenessNanos > PAUSE_THRESHOLD_NANOS;
        long excludedNanos = Math.max(0, latenessNanos - countedPauseNanos());
        starvationNanos += isLate ? Math.min(latenessNanos, STARVED_PAUSE_NANOS) : -intervalNanos;
        starvationNanos = Math.clamp(starvationNanos, 0, 2 * STARVATION_THRESHOLD_NANOS);
        lastTickNanos = nowNanos;
        intervalNanos = nextIntervalNanos;
        leaderTime.recordTick(
                nowNanos,
                isLate ? excludedNanos : 0,
                nextIntervalNanos + PAUSE_THRESHOLD_NANOS + countedPauseNanos());
        if (isLate) {
            expirySuspendedUntilNanos =
                    nowNanos + Math.min(latenessNanos, MAX_EXPIRY_SUSPENSION_NANOS);
        }
    }

    /**
     * Returns how much of the next pause counts as leader time: none, unless the process is
     * starved. A starved process still reads keep-alives between pauses, and excluding every pause
     * would keep dead sessions open for many TTLs. The amount is fixed before the pause, so that it
     * is already included in the timestamp of a keep-alive read right after the pause.
     */
    private long countedPauseNanos() {
        return starvationNanos >= STARVATION_THRESHOLD_NANOS ? STARVED_PAUSE_NANOS : 0;
    }
}
