package io.raftlock.server;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.server.config.PrintableText;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.metrics.ServerMetrics;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards, logs and counts the events of the Raft log. Runs on the apply thread. */
final class NodeEvents implements LogListener {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);

    private final LogListener service;
    private final LogListener history;
    private final ServerMetrics metrics;
    private boolean isLeading;

    NodeEvents(LogListener service, LogListener history, ServerMetrics metrics) {
        this.service = service;
        this.history = history;
        this.metrics = metrics;
    }

    @Override
    public void termBegan(long term) {
        history.termBegan(term);
    }

    @Override
    public void leaderStarted(long term, Snapshot state) {
        isLeading = true;
        service.leaderStarted(term, state);
        history.leaderStarted(term, state);
        LOG.info(
                "leads term {} from log index {} on, with {} sessions and {} locks held",
                term,
                state.appliedIndex(),
                state.sessions().size(),
                state.locks().size());
    }

    @Override
    public void leaderReady() {
        service.leaderReady();
    }

    @Override
    public void leaderHeard(String memberId) {
        service.leaderHeard(memberId);
        LOG.info("follows {}", memberId);
    }

    @Override
    public void leaderStopped() {
        history.leaderStopped();
        service.leaderStopped();
        if (isLeading) {
            isLeading = false;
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
        service.applied(index, applied);
        if (isLeading) {
            applied.notices().forEach(NodeEvents::log);
            applied.heldMillis().forEach(metrics::held);
        }
    }

    private static void log(Notice notice) {
        if (notice instanceof Notice.SessionStarted started) {
            LOG.info("session {} opened by {}", started.session(), describe(started.client()));
        } else if (notice instanceof Notice.SessionEnded ended) {
            LOG.info("session {} ended: {}", ended.session(), ended.reason());
        }
    }

    private static String describe(ClientMetadata client) {
        return PrintableText.quoted(client.name())
                + " on "
                + PrintableText.quoted(client.host())
                + ", pid "
                + client.pid();
    }

    @Override
    public void batchEnded() {
        service.batchEnded();
    }
}
