package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;

/**
 * Reads the term and log indexes of a running engine. This class takes none of the engine's locks,
 * so it never blocks, and values may be slightly out of date. Thread-safe.
 */
public final class EnginePositions {
    private final Node node;
    private final CheckedStorage storage;

    public EnginePositions(Node node, CheckedStorage storage) {
        this.node = node;
        this.storage = storage;
    }

    public long term() {
        return PrivateMember.TERM.getLong(node);
    }

    /** Returns the last index of the log, including entries that are only in memory. */
    public long appended() {
        return PrivateMember.LAST_LOG_INDEX.getLong(PrivateMember.LOG_MANAGER.get(node));
    }

    /** Returns the last index that is on disk, in the log or in a snapshot. */
    public long synced() {
        return storage.syncedIndex();
    }

    /** Returns the commit index. */
    public long committed() {
        return committed(node);
    }

    static long committed(Node node) {
        return PrivateMember.COMMIT_INDEX.getLong(PrivateMember.BALLOT_BOX.get(node));
    }

    /**
     * Returns the last applied index. It advances with each entry, unlike the engine's own index,
     * which waits for a whole batch.
     */
    public long applied() {
        Object caller = PrivateMember.FSM_CALLER.get(node);
        return Math.max(
                PrivateMember.APPLIED_INDEX.getLong(caller),
                PrivateMember.APPLYING_INDEX.getLong(caller) - 1);
    }

    /**
     * Returns the last index of this node's snapshot. The log is truncated up to this index when
     * the next snapshot is taken.
     */
    public long snapshot() {
        return PrivateMember.SNAPSHOT_INDEX.getLong(PrivateMember.SNAPSHOT_EXECUTOR.get(node));
    }
}
