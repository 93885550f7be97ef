package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;

import io.raftlock.server.raft.Polling;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/** Operations on a JRaft node that the {@link Node} interface does not offer. */
public final class NodeInternals {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInternals.class);

    /** The common prefix of the engine's state names. */
    static final String STATE_PREFIX = "STATE_";

    private NodeInternals() {}

    /** Creates a node, first registering its address as the engine requires. */
    public static Node create(String cluster, PeerId id) {
        PrivateMember.resolveAll();
        NodeManager.getInstance().addAddress(id.getEndpoint());
        return RaftServiceFactory.createRaftNode(cluster, id);
    }

    /**
     * Returns the voters according to the node's log. {@link Node#listPeers} returns them on a
     * leader only.
     */
    public static List<PeerId> voters(Node node) {
        Configuration members = ((NodeImpl) node).getCurrentConf();
        return members == null ? List.of() : members.listPeers();
    }

    /**
     * Returns the voters that have responded recently, this node included; none unless it leads.
     */
    public static List<PeerId> aliveVoters(Node node) {
        try {
            return node.listAlivePeers();
        } catch (IllegalStateException notLeader) {
            return List.of();
        }
    }

    /** Returns the node's role: LEADER, FOLLOWER, CANDIDATE, TRANSFERRING, ERROR, … */
    public static String role(Node node) {
        return node.getNodeState().name().substring(STATE_PREFIX.length());
    }

    /** Returns the given node if it runs in this JVM, or null. */
    public static @Nullable Node find(String cluster, String peerId) {
        PeerId peer = new PeerId();
        return peer.parse(peerId) ? NodeManager.getInstance().get(cluster, peer) : null;
    }

    /** Whether the node leads or is transferring leadership. Never blocks. */
    public static boolean leads(@Nullable Node node) {
        State state = node == null ? null : node.getNodeState();
        return state == State.STATE_LEADER || state == State.STATE_TRANSFERRING;
    }

    /**
     * Shuts the node down, even if it is only partly started; returns false if the deadline passed.
     */
    public static boolean shutDown(Node node, BooleanSupplier deadlinePassed) {
        CountDownLatch shutdownLatch = new CountDownLatch(1);
        try {
            node.shutdown(status -> shutdownLatch.countDown());
        } catch (RuntimeException halfStarted) {
            LOG.warn("The engine did not shut down", halfStarted);
        }
        NodeManager.getInstance().removeAddress(node.getNodeId().getPeerId().getEndpoint());
        return Polling.until(() -> shutdownLatch.getCount() == 0, deadlinePassed);
    }
}
