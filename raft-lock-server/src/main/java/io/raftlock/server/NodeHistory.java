package io.raftlock.server;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.history.LockHistory;
import io.raftlock.server.history.LossLog;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.HoldObserver;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.net.HistorySource;
import io.raftlock.server.raft.group.RaftGroup;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Connects the {@link LockHistory} to the node. Lost holds are logged and counted even if the
 * history is disabled. The methods of {@link HoldObserver} and {@link LogListener} run on the apply
 * thread.
 */
final class NodeHistory implements HoldObserver, LogListener, HistorySource, AutoCloseable {
    /**
     * A margin added to the low-disk threshold. It is an upper bound on how much the history can
     * grow between two checks of disk space.
     */
    private static final long DISK_MARGIN_BYTES = 64 << 20;

    private final ServerMetrics metrics;
    private final LossLog losses = new LossLog();
    private final @Nullable LockHistory history;
    private final HoldObserver observer;
    private Consumer<LockName> onHoldEnded = name -> {};
    private boolean isLeading;

    NodeHistory(NodeConfig config, RaftGroup group, NodeClock clock, ServerMetrics metrics) {
        this.metrics = metrics;
        long sizeBytes = config.get(ConfigKeys.HISTORY_SIZE_MIB).longValue() << 20;
        history =
                sizeBytes > 0
                        ? new LockHistory(
                                new NodeView(config, group, clock),
                                DataDirectory.history(config.dataDir()),
                                sizeBytes,
                                config.get(ConfigKeys.HISTORY_RETENTION),
                                System::currentTimeMillis)
                        : null;
        observer = history == null ? HoldObserver.NONE : history.observer();
        // Register the metric for entries that the history has dropped.
        metrics.countDroppedHistory(history == null ? () -> 0 : history::droppedEntries);
    }

    private record NodeView(NodeConfig config, RaftGroup group, NodeClock clock)
            implements LockHistory.Node {
        @Override
        public String id() {
            return config.nodeId();
        }

        @Override
        public LeaderLog log() {
            return group;
        }

        @Override
        public String clusterId() {
            return group.view().clusterId();
        }

        @Override
        public List<String> otherNodes() {
            return group.view().members().stream()
                    .filter(Response.MemberView::isReachable)
                    .map(view -> view.member().addresses())
                    .filter(member -> !member.id().equals(id()))
                    .map(member -> member.client())
                    .toList();
        }

        @Override
        public boolean isDiskLow() {
            long freeBytes = group.diskSpace().freeBytes();
            return freeBytes >= 0 && freeBytes < config.lowDiskBytes() + DISK_MARGIN_BYTES;
        }

        @Override
        public long clusterMillis() {
            return clock.clusterMillis();
        }
    }

    /** Sets a further listener for ended holds. Must be called before the apply thread starts. */
    void onHoldEnded(Consumer<LockName> listener) {
        onHoldEnded = listener;
    }

    void start() {
        if (history != null) {
            history.start();
        }
    }

    @Override
    public CompletableFuture<Response> ask(Request request, Predicate<String> isVisible) {
        return history == null
                ? HistorySource.NONE.ask(request, isVisible)
                : history.ask(request, isVisible);
    }

    /** Counts a failed acquire that was answered without a log entry. */
    @Override
    public void failedUnlogged(LockName name) {
        if (history != null) {
            history.failedUnlogged(name);
        }
    }

    @Override
    public void granted(LockName name) {
        observer.granted(name);
    }

    @Override
    public void failed(LockName name) {
        observer.failed(name);
    }

    /**
     * Records the end of a hold. Only the leader logs and counts lost holds, so that replaying the
     * log does not report them again.
     */
    @Override
    public void ended(HoldRecord hold) {
        observer.ended(hold);
        onHoldEnded.accept(hold.name());
        if (isLeading && hold.outcome().isLoss()) {
            metrics.holdLost(hold.outcome());
            losses.lost(hold, System.nanoTime());
        }
    }

    @Override
    public void clockAnnounced(Command.AnnounceClock clock) {
        observer.clockAnnounced(clock);
    }

    @Override
    public void entryApplied(long previousPosition, long position, long clockMillis) {
        observer.entryApplied(previousPosition, position, clockMillis);
    }

    @Override
    public void termBegan(long term) {
        if (history != null) {
            history.termBegan(term);
        }
    }

    @Override
    public void leaderStarted(long term, Snapshot state) {
        isLeading = true;
        if (history != null) {
            history.leaderStarted(term, state.clockMillis());
        }
    }

    @Override
    public void leaderStopped() {
        isLeading = false;
        if (history != null) {
            history.leaderStopped();
        }
    }

    @Override
    public void close() {
        if (history != null) {
            history.close();
        }
    }
}
