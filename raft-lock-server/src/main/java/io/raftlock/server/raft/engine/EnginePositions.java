package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;

/**
 * Reads the term and log indexes of a running engine. This class takes none of the engine's locks,
 * so it never blocks, and values may be slightly out of date. Thread-safe.
 */
public final class EnginePositions {
    private final CheckedStorage storage;
    private final PrivateField term;
    private final PrivateField lastLogIndex;
    private final PrivateField commitIndex;
    private final PrivateField appliedIndex;
    private final PrivateField applyingIndex;
    private final PrivateField snapshotIndex;

    public EnginePositions(Node node, CheckedStorage storage) {
        this.storage = storage;
        term = PrivateField.of(node, "currTerm");
        lastLogIndex = PrivateField.of(node, "logManager").nestedField("lastLogIndex");
        commitIndex = PrivateField.of(node, "ballotBox").nestedField("lastCommittedIndex");
        appliedIndex = PrivateField.of(node, "fsmCaller").nestedField("lastAppliedIndex");
        applyingIndex = PrivateField.of(node, "fsmCaller").nestedField("applyingIndex");
        snapshotIndex = PrivateField.of(node, "snapshotExecutor").nestedField("lastSnapshotIndex");
    }

    public long term() {
        return term.getLong();
    }

    /** Returns the last index of the log, including entries that are only in memory. */
    public long appended() {
        return lastLogIndex.getLong();
    }

    /** Returns the last index that is on disk, in the log or in a snapshot. */
    public long synced() {
        return storage.syncedIndex();
    }

    /** Returns the commit index. */
    public long committed() {
        return commitIndex.getLong();
    }

    /**
     * Returns the last applied index. It advances with each entry, unlike the engine's own index,
     * which waits for a whole batch.
     */
    public long applied() {
        return Math.max(appliedIndex.getLong(), applyingIndex.getLong() - 1);
    }

    /**
     * Returns the last index of this node's snapshot. The log is truncated up to this index when
     * the next snapshot is taken.
     */
    public long snapshot() {
        return snapshotIndex.getLong();
    }
}
