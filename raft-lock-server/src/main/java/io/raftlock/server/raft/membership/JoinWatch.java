package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.transport.ReplicationTrace;
import io.raftlock.thread.TimerThread;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Watches this node's own {@link JoinProgress} until its log lists it as a voter. Owned by a
 * dedicated thread, which ends then.
 */
public final class JoinWatch implements AutoCloseable {
    private final ScheduledExecutorService thread = new TimerThread("raft-join");
    private final Node node;
    private final PeerId self;
    private final ReplicationTrace leaderRequests;
    private final JoinProgress progress;

    /** Creates a watch for a node whose engine is running. */
    public JoinWatch(String nodeId, Node node, ReplicationTrace leaderRequests) {
        this.node = node;
        this.leaderRequests = leaderRequests;
        self = node.getNodeId().getPeerId();
        progress = new JoinProgress(nodeId, System.nanoTime());
    }

    public void start() {
        thread.scheduleWithFixedDelay(this::check, 0, 1, TimeUnit.SECONDS);
    }

    private void check() {
        if (NodeInternals.voters(node).contains(self)) {
            close();
            return;
        }
        long nowNanos = System.nanoTime();
        progress.check(leaderRequests.acknowledgedIndex(), () -> reason(nowNanos), nowNanos);
    }

    private String reason(long nowNanos) {
        return leaderRequests
                .obstacle(nowNanos)
                .orElse(
                        "no leader sends anything to %s: check that the cluster has a leader, and see its log"
                                .formatted(self.getEndpoint()));
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
