package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;

import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.storage.CheckedLog;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.OpenFiles;
import io.raftlock.server.raft.storage.VoteStorage;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Objects;

/**
 * Creates the engine's storage components, which report why they fail to open. The engine itself
 * gives no reason.
 */
public final class CheckedStorage extends DefaultJRaftServiceFactory {
    private final Node node;
    private final DataDirectory data;
    private final Failures failures;
    private final CheckedLog log;
    private volatile @Nullable OpenFiles files;

    /** Creates the storage around a log that is already open. */
    public CheckedStorage(Node node, DataDirectory data, Failures failures, CheckedLog log) {
        this.node = node;
        this.data = data;
        this.failures = failures;
        this.log = log;
    }

    /**
     * Returns the last index that is on disk, in the log or in a snapshot. May be called from any
     * thread.
     */
    public long syncedIndex() {
        return log.syncedIndex();
    }

    /** Returns the node's files. The engine must have started. */
    public OpenFiles files() {
        return Objects.requireNonNull(files, "not open");
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return new VoteStorage(Path.of(uri), this::hasRun, failures, new ElectionBackoff(node));
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        String uri = options.getSnapshotUri();
        return new CheckedSnapshots(uri, options.getRaftOptions()) {
            @Override
            public boolean init(@Nullable Void unused) {
                return super.init(null)
                        && (hasAllEntriesAfter(getLastSnapshotIndex())
                                || failForMissingSnapshot(uri))
                        && watchFiles();
            }

            /*
             * Opens the latest snapshot. If this returns null, the engine continues without one,
             * which is correct only if the log has all its entries.
             */
            @Override
            public @Nullable SnapshotReader open() {
                SnapshotReader reader = super.open();
                if (reader == null && !canReplace(getLastSnapshotIndex())) {
                    recordFailure(
                            "the snapshot %s in %s is damaged: %s"
                                    .formatted(getLastSnapshotIndex(), uri, DataDirectory.REBUILD));
                }
                return reader;
            }
        };
    }

    /** The engine opens the snapshots after the log and the vote, and before it takes part. */
    private boolean watchFiles() {
        files = log.watchFiles().orElse(null);
        return files != null;
    }

    /** Whether the log has all entries that the snapshot covers. */
    private boolean canReplace(long snapshotIndex) {
        return hasAllEntriesAfter(0) && syncedIndex() >= snapshotIndex;
    }

    /** Whether the log has all entries after the snapshot. */
    private boolean hasAllEntriesAfter(long snapshotIndex) {
        return log.getFirstLogIndex() <= snapshotIndex + 1;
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

    private boolean hasRun() {
        return log.getLastLogIndex() > 0 || data.mustHaveVote();
    }
}
