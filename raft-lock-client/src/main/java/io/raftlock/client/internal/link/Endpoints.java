package io.raftlock.client.internal.link;

import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that a client knows: those configured, and those learned from other nodes. Owned by the
 * loop; any thread may read {@link #failures}.
 *
 * <p>A <i>front</i> is a configured address that the cluster has not reported as a member's
 * address. It may stand in front of several nodes, as a load balancer or a DNS name with several
 * addresses does.
 */
public final class Endpoints {
    private static final int MAX_LEARNED_NODES = ProtocolLimits.MAX_ADDRESSES;

    /** The number of round-robin passes that skip a node after consecutive failures. */
    private static final int SKIPPED_ROUNDS_IF_FAILING = 3;

    /**
     * The number of round-robin passes that skip a node if the member list suggests that it is gone
     * or unreachable.
     */
    private static final int SKIPPED_ROUNDS_IF_UNREACHABLE = 7;

    /**
     * After this many connections to the same node, and none to another, a front is considered
     * <i>pinned</i>: it always leads to that node.
     */
    private static final int HANDSHAKES_UNTIL_PINNED = 8;

    private final int configuredCount;

    /** The configured nodes, followed by the learned ones, newest last. Immutable. */
    private volatile List<Node> nodes;

    private int position;
    private int frontPosition;
    private int alternativePosition;

    /**
     * The last failure at an address.
     *
     * @param isReachable whether the node responded, and was merely busy
     */
    private record Failure(String reason, boolean isReachable, long whenNanos) {}

    private static final class Node {
        private final Address address;
        private volatile @Nullable Failure failure;

        /** Whether the member list suggests that the node is gone or unreachable. */
        private boolean isProbablyUnreachable;

        private int roundsToSkip;
        private boolean isMember;

        /** Whether the last attempt failed or found no leader. A late handshake does not count. */
        private boolean cannotServe;

        /** The id of the node that last responded at this address. */
        private String nodeId = "";

        private int handshakes;

        /** Whether different nodes have responded at this address. */
        private boolean leadsToSeveralNodes;

        /** Why the leader was not reached through this front, although a node responded. */
        private volatile @Nullable String missedLeaderReason;

        Node(Address address) {
            this.address = address;
        }

        @Override
        public String toString() {
            Failure lastFailure = failure;
            String reason = lastFailure == null ? missedLeaderReason : lastFailure.reason;
            return reason == null ? address.toString() : address + " (" + reason + ")";
        }

        boolean isPinned() {
            return !leadsToSeveralNodes && handshakes >= HANDSHAKES_UNTIL_PINNED;
        }
    }

    public Endpoints(List<Address> addresses, RandomGenerator random) {
        this.nodes = addresses.stream().distinct().map(Node::new).toList();
        this.configuredCount = nodes.size();
        // Clients with the same configuration should not all start with the same node.
        this.position = random.nextInt(nodes.size());
        this.alternativePosition = position;
    }

    /**
     * Returns the next node in round-robin order. Nodes that are probably gone are returned less
     * often.
     */
    Address next() {
        List<Node> snapshot = nodes;
        while (true) {
            position = (position + 1) % snapshot.size();
            Node node = snapshot.get(position);
            if (node.roundsToSkip == 0) {
                return node.address;
            }
            node.roundsToSkip--;
        }
    }

    /** Returns the next front in round-robin order, or the next node if there is no front. */
    Address nextFront() {
        List<Node> fronts = nodes.stream().filter(node -> isFront(node.address)).toList();
        if (fronts.isEmpty()) {
            return next();
        }
        frontPosition = (frontPosition + 1) % fronts.size();
        return fronts.get(frontPosition).address;
    }

    /**
     * Returns an address at which a different node may be reached, or null if there is none. This
     * can be the given address itself, if it is a front.
     */
    @Nullable Address alternativeTo(Address address) {
        Node node = find(address);
        List<Node> others = nodes.stream().filter(hasAddress(address).negate()).toList();
        if (node != null && isFront(address) && (node.leadsToSeveralNodes || others.isEmpty())) {
            return address;
        }
        List<Node> preferredNodes =
                others.stream().filter(other -> !other.isProbablyUnreachable).toList();
        List<Node> candidates = preferredNodes.isEmpty() ? others : preferredNodes;
        if (candidates.isEmpty()) {
            return null;
        }
        alternativePosition = (alternativePosition + 1) % candidates.size();
        return candidates.get(alternativePosition).address;
    }

    /**
     * Whether the address is a <i>front</i>: configured, but not known to be a member's own
     * address, and so possibly a load balancer.
     */
    boolean isFront(Address address) {
        Node node = find(address);
        return node != null && !node.isMember && isConfigured(address);
    }

    List<Address> addresses() {
        return nodes.stream().map(node -> node.address).toList();
    }

    /** Records that an attempt has ended in a failure, or at a node that knows of no leader. */
    void cannotServe(Address address) {
        Node node = find(address);
        if (node != null) {
            node.cannotServe = true;
        }
    }

    /** Whether no node can serve, or the leader has said that it is busy. */
    boolean areUnavailable() {
        return nodes.stream().allMatch(node -> node.cannotServe)
                || nodes.stream()
                        .map(node -> node.failure)
                        .anyMatch(failure -> failure != null && failure.isReachable);
    }

    boolean isConfigured(Address address) {
        return nodes.stream().limit(configuredCount).anyMatch(hasAddress(address));
    }

    /**
     * Whether {@code leader} may be reachable only through {@code address}, as when that address
     * belongs to a load balancer.
     */
    boolean mayBeBehind(Address leader, Address address) {
        Node node = find(address);
        return node != null
                && isFront(address)
                && !leader.equals(address)
                && (node.leadsToSeveralNodes || !isConfigured(leader));
    }

    /**
     * Whether the address seems to always lead to one node; see {@link #HANDSHAKES_UNTIL_PINNED}.
     */
    boolean isPinned(Address address) {
        Node node = find(address);
        return node != null && node.isPinned();
    }

    /** Records that the node behind this front reported a leader that is unreachable. */
    void recordMissedLeader(Address front, Address leader) {
        Node node = find(front);
        if (node == null) {
            return;
        }
        node.missedLeaderReason =
                node.isPinned()
                        ? ("always leads to the follower %s, and the leader at %s is unreachable:"
                                        + " make that address reachable, point a port-forward at"
                                        + " the leader instead, or turn off the load"
                                        + " balancer's session affinity")
                                .formatted(node.nodeId, leader)
                        : "led to a follower, which names the leader at " + leader;
    }

    /**
     * Clears what {@link #recordMissedLeader} recorded, once the leader is found or there is none.
     */
    void clearMissedLeaders() {
        nodes.forEach(node -> node.missedLeaderReason = null);
    }

    /** Records which node responded at the address. */
    void recordNodeId(Address address, String nodeId) {
        Node node = find(address);
        if (node != null) {
            String printableId = nodeId.replaceAll("\\p{Cc}", "?");
            node.leadsToSeveralNodes |= node.handshakes > 0 && !printableId.equals(node.nodeId);
            node.nodeId = printableId;
            node.handshakes = Math.min(HANDSHAKES_UNTIL_PINNED, node.handshakes + 1);
        }
    }

    /** Adds a node that another one has reported as the leader. */
    void learn(Address address) {
        Node knownNode = find(address);
        if (knownNode != null) {
            knownNode.isMember = true;
        } else {
            List<Node> newNodes = new ArrayList<>(nodes);
            if (newNodes.size() == configuredCount + MAX_LEARNED_NODES) {
                newNodes.remove(configuredCount);
            }
            newNodes.add(new Node(address));
            setNodes(newNodes);
        }
    }

    /**
     * Replaces the learned nodes with the cluster's members. A client on another network may be
     * unable to reach the members' own addresses, so those addresses are preferred only if the
     * client has just reached the reporting node at one of them. Otherwise the fronts are
     * preferred.
     *
     * @param reporterAddress the address at which the client has reached the reporting node
     */
    void learnMembers(List<Address> members, Address reporterAddress) {
        if (members.isEmpty()) {
            return;
        }
        List<Node> newNodes = new ArrayList<>(nodes.subList(0, configuredCount));
        members.stream()
                .distinct()
                .filter(member -> newNodes.stream().noneMatch(hasAddress(member)))
                .limit(MAX_LEARNED_NODES)
                .map(member -> Objects.requireNonNullElseGet(find(member), () -> new Node(member)))
                .toList()
                .forEach(newNodes::add);
        boolean areMembersPreferred = members.contains(reporterAddress);
        for (Node node : newNodes) {
            node.isMember = members.contains(node.address);
            node.isProbablyUnreachable = node.isMember != areMembersPreferred;
            if (node.isProbablyUnreachable) {
                node.roundsToSkip = SKIPPED_ROUNDS_IF_UNREACHABLE;
            }
        }
        setNodes(newNodes);
    }

    private void setNodes(List<Node> newNodes) {
        nodes = List.copyOf(newNodes);
        position = position % newNodes.size();
    }

    private static Predicate<Node> hasAddress(Address address) {
        return node -> node.address.equals(address);
    }

    private @Nullable Node find(Address address) {
        return nodes.stream().filter(hasAddress(address)).findFirst().orElse(null);
    }

    /** Records a failure. A node that keeps failing or seems unreachable is tried less often. */
    void failed(Address address, String reason, long nowNanos) {
        Node node = find(address);
        if (node != null) {
            Failure previousFailure = node.failure;
            if (node.isProbablyUnreachable) {
                node.roundsToSkip = SKIPPED_ROUNDS_IF_UNREACHABLE;
            } else if (previousFailure != null && !previousFailure.isReachable) {
                // One failure alone may be a restart.
                node.roundsToSkip = SKIPPED_ROUNDS_IF_FAILING;
            }
            node.failure = new Failure(reason, false, nowNanos);
        }
    }

    /** Records that the node is reachable but busy. */
    void busy(Address address, String reason) {
        Node node = find(address);
        if (node != null) {
            node.failure = new Failure(reason, true, 0);
        }
    }

    void succeeded(Address address) {
        Node node = find(address);
        if (node != null) {
            node.failure = null;
            node.cannotServe = false;
            node.isProbablyUnreachable = false;
            node.roundsToSkip = 0;
        }
    }

    boolean failedWithin(Address address, long periodNanos, long nowNanos) {
        Node node = find(address);
        Failure failure = node == null ? null : node.failure;
        return failure != null
                && !failure.isReachable
                && nowNanos - failure.whenNanos < periodNanos;
    }

    /** Describes the nodes and the last failure of each, for messages. Any thread. */
    public String failures() {
        List<Node> snapshot = nodes;
        String text = join(snapshot.stream().limit(configuredCount));
        return snapshot.size() == configuredCount
                ? text
                : text
                        + ", and these addresses from the cluster: "
                        + join(snapshot.stream().skip(configuredCount));
    }

    private static String join(Stream<Node> nodes) {
        return nodes.map(Node::toString).collect(Collectors.joining(", "));
    }
}
