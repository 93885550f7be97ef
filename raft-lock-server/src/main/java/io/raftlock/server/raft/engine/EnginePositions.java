package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;

/**
 * Reads the term and log indexes of a running engine. Takes none of its locks, so it never blocks,
 * and values may be slightly out of date. Thread-safe.
 */
public final class EnginePositions {
    private final CheckedStorage storage;
    private final PrivateField term;
    private final PrivateField appended;
    private final PrivateField committed;
    private final PrivateField applied;
    private final PrivateField applying;
    private final PrivateField snapshot;

    public EnginePositions(Node node, CheckedStorage storage) {
        this.storage = storage;
        term = PrivateField.of(node, "currTerm");
        appended = PrivateField.of(node, "logManager").then("lastLogIndex");
        committed = PrivateField.of(node, "ballotBox").then("lastCommittedIndex");
        applied = PrivateField.of(node, "fsmCaller").then("lastAppliedIndex");
        applying = PrivateField.of(node, "fsmCaller").then("applyingIndex");
        snapshot = PrivateField.of(node, "snapshotExecutor").then("lastSnapshotIndex");
    }

    public long term() {
        return term.getLong();
    }

    /** Returns the last index of the log, including entries that are only in memory. */
    public long appended() {
        return appended.getLong();
    }

    public long synced() {
        return storage.syncedIndex();
    }

    public long committed() {
        return committed.getLong();
    }

    /**
     * Returns the last applied index. It advances with each entry, unlike the engine's own index,
     * which waits for a whole batch.
     */
    public long applied() {
        return Math.max(applied.getLong(), applying.getLong() - 1);
    }

    /** Returns the last index of this node's snapshot. The next one truncates the log there. */
    public long snapshot() {
        return snapshot.getLong();
    }
}
