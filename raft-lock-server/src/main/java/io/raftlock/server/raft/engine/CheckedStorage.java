package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;

import io.raftlock.server.metrics.Histogram;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.storage.CheckedLog;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.VoteStorage;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/**
 * Creates the engine's storage components, which report why they fail to open. The engine itself
 * gives no reason.
 */
public final class CheckedStorage extends DefaultJRaftServiceFactory {
    private final Node node;
    private final DataDirectory data;
    private final Failures failures;
    private final Histogram syncDurations;
    private volatile @Nullable CheckedLog log;

    public CheckedStorage(
            Node node, DataDirectory data, Failures failures, Histogram syncDurations) {
        this.node = node;
        this.syncDurations = syncDurations;
        this.data = data;
        this.failures = failures;
    }

    /**
     * Returns the last index that is on disk, in the log or in a snapshot. May be called from any
     * thread.
     */
    public long syncedIndex() {
        CheckedLog currentLog = log;
        return currentLog == null ? 0 : currentLog.syncedIndex();
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        CheckedLog newLog = new CheckedLog(Path.of(uri), failures, syncDurations);
        log = newLog;
        return newLog;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return new VoteStorage(
                Path.of(uri), this::hasLogOrSnapshot, failures, new ElectionBackoff(node));
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        String uri = options.getSnapshotUri();
        return new CheckedSnapshots(uri, options.getRaftOptions()) {
            @Override
            public boolean init(@Nullable Void unused) {
                return super.init(null)
                        && (hasAllEntriesAfter(getLastSnapshotIndex())
                                || failForMissingSnapshot(uri));
            }

            /**
             * Opens the latest snapshot. If this returns null, the engine continues without one,
             * which is correct only if the log is complete.
             */
            @Override
            public @Nullable SnapshotReader open() {
                SnapshotReader reader = super.open();
                if (reader == null && !hasAllEntriesAfter(0)) {
                    recordFailure(
                            "the snapshot %d in %s is damaged: %s"
                                    .formatted(getLastSnapshotIndex(), uri, DataDirectory.REBUILD));
                }
                return reader;
            }
        };
    }

    /** Whether the log has all entries after the snapshot. */
    private boolean hasAllEntriesAfter(long snapshotIndex) {
        CheckedLog openLog = log;
        return openLog == null || openLog.getFirstLogIndex() <= snapshotIndex + 1;
    }

    private boolean failForMissingSnapshot(String uri) {
        recordFailure(
                "the snapshot before the log's first entry is missing in %s: %s"
                        .formatted(uri, DataDirectory.REBUILD));
        return false;
    }

    /** Records why the storage failed, because the engine stops without giving a reason. */
    private void recordFailure(String message) {
        failures.note(message, new IllegalStateException(message));
    }

    private boolean hasLogOrSnapshot() {
        CheckedLog openLog = log;
        return (openLog != null && openLog.getLastLogIndex() > 0) || data.hasSnapshot();
    }
}
