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
 * The part of a node above its log: the front end and the session ticker. It has no thread, socket
 * or clock of its own, so real nodes, nodes in memory and simulated ones all run it. The apply
 * thread tells it of the events of the log, and the tick thread calls {@link #turn}.
 */
public final class LockService implements LogListener {
    private final NodeClock clock;
    private final Executor tickThread;
    private final SessionTicker ticker;
    private final FrontEnd frontEnd;
    private boolean leading;
    private long leadingTerm;

    /**
     * @param tickThread runs tasks in order, and {@link #turn} after them
     * @param stateLimitBytes heap for the state, beyond which requests that add to it are refused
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

    /** Does what is due on the tick thread. Returns after how many nanoseconds to call it again. */
    public long turn(long nowNanos) {
        long waitNanos = ticker.turn(nowNanos);
        return frontEnd.tick() ? 0 : waitNanos;
    }

    @Override
    public void leaderStarted(long term, Snapshot state) {
        clock.cluster().start(term, state.clockMillis(), clock.nanos());
        leading = true;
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
        if (leading) {
            leading = false;
            clock.cluster().stop(clock.nanos());
            tickThread.execute(ticker::follow);
            frontEnd.leaderStopped();
        }
    }

    @Override
    public void applied(long index, Applied applied) {
        // Only the leader has sessions connected to it, and measures their time.
        if (leading) {
            applied.notices().forEach(this::passOn);
        }
    }

    private void passOn(Notice notice) {
        if (notice instanceof Notice.SessionStarted started) {
            tickThread.execute(
                    () ->
                            ticker.sessionStarted(
                                    started.session(), started.ttlMillis(), clock.nanos()));
        } else if (notice instanceof Notice.SessionEnded ended) {
            tickThread.execute(() -> ticker.sessionEnded(ended.session()));
        }
        frontEnd.tell(notice);
    }

    @Override
    public void batchEnded() {
        frontEnd.flush();
    }
}
