package io.raftlock.server.net;

import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.session.SessionTicker;

import java.util.concurrent.Executor;

/**
 * Connects the replicated log to the {@link FrontEnd}, which serves clients, and to the {@link
 * SessionTicker}, which expires sessions. This class has no thread, socket or clock of its own, so
 * real, in-memory and simulated nodes all run it. The apply thread delivers log events, and the
 * tick thread calls {@link #turn}.
 */
public final class LockService implements LogListener {
    private final NodeClock clock;
    private final Executor tickThread;
    private final SessionTicker ticker;
    private final FrontEnd frontEnd;
    private boolean isLeading;
    private long leadingTerm;

    /**
     * Creates the service.
     *
     * @param tickThread runs tasks in order, and calls {@link #turn} after them
     * @param stateLimitBytes the limit on the heap memory that the replicated state uses; at this
     *     limit, requests that would enlarge the state are refused
     */
    public LockService(
            NodeFacts facts,
            Administration administration,
            ReplicatedLog log,
            NodeClock clock,
            Executor tickThread,
            long stateLimitBytes) {
        this.clock = clock;
        this.tickThread = tickThread;
        ConnectedSessions sessions = new ConnectedSessions(clock);
        ticker =
                new SessionTicker(
                        log,
                        sessions,
                        clock.cluster(),
                        clock.leader(),
                        tickThread,
                        facts.limits(),
                        clock.nanos());
        frontEnd =
                new FrontEnd(
                        facts,
                        administration,
                        log,
                        clock,
                        sessions,
                        ticker::keepAlive,
                        stateLimitBytes);
    }

    public FrontEnd frontEnd() {
        return frontEnd;
    }

    /**
     * Runs one turn of the tick thread's loop, doing the timed work that is due. Returns the delay
     * until the next call, in nanoseconds.
     */
    public long turn(long nowNanos) {
        long waitNanos = ticker.turn(nowNanos);
        // The front end returns true if it has more overdue work, so the next turn is due at once.
        return frontEnd.tick() ? 0 : waitNanos;
    }

    @Override
    public void leaderStarted(long term, Snapshot state) {
        clock.cluster().start(term, state.clockMillis(), clock.nanos());
        isLeading = true;
        leadingTerm = term;
        tickThread.execute(() -> ticker.lead(term, state.sessions(), clock.nanos()));
    }

    @Override
    public void leaderReady() {
        frontEnd.leaderStarted(leadingTerm);
        frontEnd.leaderHeard();
    }

    @Override
    public void leaderHeard(String memberId) {
        frontEnd.leaderHeard();
    }

    @Override
    public void leaderStopped() {
        if (isLeading) {
            isLeading = false;
            clock.cluster().stop(clock.nanos());
            tickThread.execute(ticker::follow);
            frontEnd.leaderStopped();
        }
    }

    @Override
    public void applied(long index, Applied applied) {
        // Only the leader has connected sessions and tracks their TTLs.
        if (isLeading) {
            applied.notices().forEach(this::dispatch);
        }
    }

    private void dispatch(Notice notice) {
        if (notice instanceof Notice.SessionStarted started) {
            tickThread.execute(
                    () ->
                            ticker.sessionStarted(
                                    started.session(), started.ttlMillis(), clock.nanos()));
        } else if (notice instanceof Notice.SessionEnded ended) {
            tickThread.execute(() -> ticker.sessionEnded(ended.session()));
        }
        frontEnd.deliver(notice);
    }

    @Override
    public void batchEnded() {
        frontEnd.flush();
    }
}
