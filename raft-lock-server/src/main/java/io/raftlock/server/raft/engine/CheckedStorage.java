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
 * The engine's storage, which reports why it cannot be opened. The engine itself only reports that
 * it cannot.
 */
public final class CheckedStorage extends DefaultJRaftServiceFactory {
    private final Node node;
    private final DataDirectory data;
    private final Failures failures;
    private final Histogram syncs;
    private volatile @Nullable CheckedLog log;

    public CheckedStorage(Node node, DataDirectory data, Failures failures, Histogram syncs) {
        this.node = node;
        this.syncs = syncs;
        this.data = data;
        this.failures = failures;
    }

    /** Returns the last index that is on disk, in the log or in a snapshot. For any thread. */
    public long syncedIndex() {
        CheckedLog written = log;
        return written == null ? 0 : written.syncedIndex();
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        CheckedLog checked = new CheckedLog(Path.of(uri), failures, syncs);
        log = checked;
        return checked;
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
            public boolean init(@Nullable Void nothing) {
                return super.init(null)
                        && (hasAllAfter(getLastSnapshotIndex()) || refuseSnapshot(uri));
            }

            /**
             * Without a reader, the engine continues without a snapshot, which is right only if the
             * log is complete.
             */
            @Override
            public @Nullable SnapshotReader open() {
                SnapshotReader reader = super.open();
                if (reader == null && !hasAllAfter(0)) {
                    note(
                            "the snapshot %d in %s is damaged: %s"
                                    .formatted(getLastSnapshotIndex(), uri, DataDirectory.REBUILD));
                }
                return reader;
            }
        };
    }

    /** Whether the log has all entries after the snapshot. */
    private boolean hasAllAfter(long snapshot) {
        CheckedLog opened = log;
        return opened == null || opened.getFirstLogIndex() <= snapshot + 1;
    }

    private boolean refuseSnapshot(String uri) {
        note(
                "the snapshot before the log's first entry is missing in %s: %s"
                        .formatted(uri, DataDirectory.REBUILD));
        return false;
    }

    /** The engine stops then, without giving the reason. */
    private void note(String what) {
        failures.note(what, new IllegalStateException(what));
    }

    private boolean hasRun() {
        CheckedLog opened = log;
        return (opened != null && opened.getLastLogIndex() > 0) || data.hasSnapshot();
    }
}
