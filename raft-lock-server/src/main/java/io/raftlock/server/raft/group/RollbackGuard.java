package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.engine.EnginePositions;
import io.raftlock.server.raft.storage.RollbackMark;
import io.raftlock.server.raft.transport.Replication;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops this node if its log is shorter than what it has acknowledged to the leader, as after a
 * disk rollback. The node's vote could otherwise elect a leader that lacks committed entries.
 * Thread-safe.
 */
final class RollbackGuard {
    private final String self;
    private final EnginePositions log;
    private final RollbackMark mark;
    private final Failures failures;
    private final AtomicBoolean isRolledBack = new AtomicBoolean();

    RollbackGuard(PeerId self, EnginePositions log, RollbackMark mark, Failures failures) {
        this.self = self.toString();
        this.log = log;
        this.mark = mark;
        this.failures = failures;
    }

    /**
     * Returns whether the log still has every entry that this node has acknowledged, according to
     * the leader's request. If not, stops the node.
     */
    boolean isLogIntact(AppendEntriesRequest request) {
        long acknowledgedIndex = Replication.acknowledgedIndex(request);
        // Read the index before the term: a newer leader raises the term first, and may then
        // truncate the log.
        long lastIndex = log.appended();
        if (lastIndex < acknowledgedIndex
                && request.getTerm() >= log.term()
                && request.getPeerId().equals(self)
                && isRolledBack.compareAndSet(false, true)) {
            mark.setAndStop(
                    "it acknowledged entry %s in term %s, but its log ends at %s"
                            .formatted(acknowledgedIndex, request.getTerm(), lastIndex),
                    failures);
        }
        return !isRolledBack.get();
    }
}
