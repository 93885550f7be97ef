package io.raftlock.server;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.server.config.PrintableText;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.net.FrontEnd;
import io.raftlock.server.session.ClusterClock;
import io.raftlock.server.session.SessionTicker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;

/** Passes events of the log on to the tick thread and the front end. Runs on the apply thread. */
final class NodeEvents implements LogListener {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);

    private final ClusterClock clock;
    private final SessionTicker ticker;
    private final Executor tickThread;
    private final FrontEnd frontEnd;
    private final ServerMetrics metrics;
    private boolean leading;
    private long leadingTerm;

    NodeEvents(
            ClusterClock clock,
            SessionTicker ticker,
            Executor tickThread,
            FrontEnd frontEnd,
            ServerMetrics metrics) {
        this.clock = clock;
        this.ticker = ticker;
        this.tickThread = tickThread;
        this.frontEnd = frontEnd;
        this.metrics = metrics;
        frontEnd.measureAcquires(metrics::acquired);
        frontEnd.measureLists(metrics::listRead);
    }

    @Override
    public void leaderStarted(long term, Snapshot state) {
        long nowNanos = System.nanoTime();
        clock.start(term, state.clockMillis(), nowNanos);
        leading = true;
        leadingTerm = term;
        tickThread.execute(() -> ticker.lead(term, state.sessions(), System.nanoTime()));
        LOG.info(
                "leads term {} from log index {} on, with {} sessions and {} locks held",
                term,
                state.appliedIndex(),
                state.sessions().size(),
                state.locks().size());
    }

    @Override
    public void leaderReady() {
        frontEnd.leaderStarted(leadingTerm);
        frontEnd.leaderHeard();
    }

    @Override
    public void leaderHeard(String memberId) {
        frontEnd.leaderHeard();
        LOG.info("follows {}", memberId);
    }

    @Override
    public void leaderStopped() {
        if (leading) {
            leading = false;
            clock.stop(System.nanoTime());
            tickThread.execute(ticker::follow);
            frontEnd.leaderStopped();
            LOG.info("leads no more");
        }
    }

    @Override
    public void applied(long index, Entry entry, Applied applied) {
        metrics.applied(entry, applied);
        applied(index, applied);
    }

    @Override
    public void applied(long index, Applied applied) {
        // Only the leader has sessions connected to it, and measures their time.
        if (leading) {
            applied.notices().forEach(this::passOn);
            applied.heldMillis().forEach(metrics::held);
        }
    }

    private void passOn(Notice notice) {
        switch (notice.kind()) {
            case SESSION_STARTED -> sessionStarted((Notice.SessionStarted) notice);
            case SESSION_ENDED -> sessionEnded((Notice.SessionEnded) notice);
            case WAITER_GRANTED, WAITER_REFUSED, HOLD_ENDED, HOLD_RECALLED -> {}
        }
        frontEnd.tell(notice);
    }

    private void sessionStarted(Notice.SessionStarted started) {
        tickThread.execute(
                () ->
                        ticker.sessionStarted(
                                started.session(), started.ttlMillis(), System.nanoTime()));
        LOG.info("session {} opened by {}", started.session(), text(started.client()));
    }

    private void sessionEnded(Notice.SessionEnded ended) {
        tickThread.execute(() -> ticker.sessionEnded(ended.session()));

        LOG.info("session {} ended: {}", ended.session(), ended.reason());
    }

    private static String text(ClientMetadata client) {
        return PrintableText.quoted(client.name())
                + " on "
                + PrintableText.quoted(client.host())
                + ", pid "
                + client.pid();
    }

    @Override
    public void batchEnded() {
        frontEnd.flush();
    }
}
