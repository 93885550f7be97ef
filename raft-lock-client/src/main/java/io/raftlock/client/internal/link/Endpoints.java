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
 * The nodes that a client knows: those configured, and those learnt from other nodes. Owned by the
 * loop; any thread may read {@link #failures}.
 *
 * <p>A configured address that the cluster has not named as a member's is a <i>front</i>: it may
 * belong to a load balancer, or be a name with several addresses.
 */
public final class Endpoints {
    private static final int MAX_LEARNT = ProtocolLimits.MAX_ADDRESSES;

    /** In how many rounds a node is passed over that has failed more than once in a row. */
    private static final int ROUNDS_WHILE_FAILING = 3;

    /** The same for a node that is probably gone or out of reach, by what the members say. */
    private static final int ROUNDS_IF_UNLIKELY = 7;

    /** After this many connections to the same node, and none to another, a front is pinned. */
    private static final int PINNED_AFTER = 8;

    private final int configured;

    /** Those configured, then those learnt, the latest last. Immutable. */
    private volatile List<Node> nodes;

    private int position;
    private int frontPosition;

    /**
     * @param isReachable whether the node answers, but refuses for now
     */
    private record Failure(String reason, boolean isReachable, long whenNanos) {}

    private static final class Node {
        private final Address address;
        private volatile @Nullable Failure failure;
        private boolean isUnlikely;
        private int roundsToSkip;
        private boolean isMember;

        /** The id of the node that answered here last. */
        private String nodeId = "";

        private int greetings;

        /** Whether different nodes have answered here. */
        private boolean isShared;

        /** Why this front does not lead to the leader, although it answers. */
        private volatile @Nullable String obstacle;

        Node(Address address) {
            this.address = address;
        }

        @Override
        public String toString() {
            Failure last = failure;
            String reason = last == null ? obstacle : last.reason;
            return reason == null ? address.toString() : address + " (" + reason + ")";
        }

        boolean isPinned() {
            return !isShared && greetings >= PINNED_AFTER;
        }
    }

    public Endpoints(List<Address> configured, RandomGenerator random) {
        this.nodes = configured.stream().distinct().map(Node::new).toList();
        this.configured = nodes.size();
        // Clients with the same configuration should not all start with the same node.
        this.position = random.nextInt(nodes.size());
    }

    /** Returns the nodes in turn, over and over; those that are probably gone less often. */
    Address next() {
        List<Node> all = nodes;
        while (true) {
            position = (position + 1) % all.size();
            Node node = all.get(position);
            if (node.roundsToSkip == 0) {
                return node.address;
            }
            node.roundsToSkip--;
        }
    }

    /** Returns the fronts in turn, or any node if there is no front. */
    Address nextFront() {
        List<Node> fronts = nodes.stream().filter(node -> isFront(node.address)).toList();
        if (fronts.isEmpty()) {
            return next();
        }
        frontPosition = (frontPosition + 1) % fronts.size();
        return fronts.get(frontPosition).address;
    }

    boolean isFront(Address address) {
        Node node = find(address);
        return node != null && !node.isMember && isConfigured(address);
    }

    boolean isConfigured(Address address) {
        return nodes.stream().limit(configured).anyMatch(has(address));
    }

    /** Whether a leader that was named at that address may have to be reached through it too. */
    boolean mayBeBehind(Address leader, Address address) {
        Node node = find(address);
        return node != null
                && isFront(address)
                && !leader.equals(address)
                && (node.isShared || !isConfigured(leader));
    }

    /** Whether all connections to the address have ended at the same node. */
    boolean isPinned(Address address) {
        Node node = find(address);
        return node != null && node.isPinned();
    }

    /** The node behind this front names a leader that is unreachable. */
    void missedLeader(Address front, Address leader) {
        Node node = find(front);
        if (node == null) {
            return;
        }
        node.obstacle =
                node.isPinned()
                        ? ("always leads to the follower %s, and the leader at %s is unreachable:"
                                        + " make that address reachable, or turn off the load"
                                        + " balancer's session affinity")
                                .formatted(node.nodeId, leader)
                        : "led to a follower, which names the leader at " + leader;
    }

    /** The leader is found, or there is none. */
    void forgetMisses() {
        nodes.forEach(node -> node.obstacle = null);
    }

    /** The node with that id has answered at the address. */
    void identified(Address address, String nodeId) {
        Node node = find(address);
        if (node != null) {
            String printable = nodeId.replaceAll("\\p{Cc}", "?");
            node.isShared |= node.greetings > 0 && !printable.equals(node.nodeId);
            node.nodeId = printable;
            node.greetings = Math.min(PINNED_AFTER, node.greetings + 1);
        }
    }

    /** Adds a node that another one has named as the leader. */
    void learn(Address address) {
        Node known = find(address);
        if (known != null) {
            known.isMember = true;
        } else {
            List<Node> changed = new ArrayList<>(nodes);
            if (changed.size() == configured + MAX_LEARNT) {
                changed.remove(configured);
            }
            changed.add(new Node(address));
            setNodes(changed);
        }
    }

    /**
     * Replaces the nodes learnt so far by the members of the cluster. They may have addresses that
     * this client cannot reach, as in another network. So it prefers the members if the node that
     * named them is among them, and otherwise the nodes that it knew before.
     *
     * @param by the address at which the client has reached that node
     */
    void learnMembers(List<Address> members, Address by) {
        if (members.isEmpty()) {
            return;
        }
        List<Node> changed = new ArrayList<>(nodes.subList(0, configured));
        members.stream()
                .distinct()
                .filter(member -> changed.stream().noneMatch(has(member)))
                .limit(MAX_LEARNT)
                .map(member -> Objects.requireNonNullElseGet(find(member), () -> new Node(member)))
                .toList()
                .forEach(changed::add);
        boolean areMembersPreferred = members.contains(by);
        for (Node node : changed) {
            node.isMember = members.contains(node.address);
            node.isUnlikely = node.isMember != areMembersPreferred;
            if (node.isUnlikely) {
                node.roundsToSkip = ROUNDS_IF_UNLIKELY;
            }
        }
        setNodes(changed);
    }

    private void setNodes(List<Node> changed) {
        nodes = List.copyOf(changed);
        position = position % changed.size();
    }

    private static Predicate<Node> has(Address address) {
        return node -> node.address.equals(address);
    }

    private @Nullable Node find(Address address) {
        return nodes.stream().filter(has(address)).findFirst().orElse(null);
    }

    void failed(Address address, String reason, long nowNanos) {
        Node node = find(address);
        if (node != null) {
            Failure before = node.failure;
            if (node.isUnlikely) {
                node.roundsToSkip = ROUNDS_IF_UNLIKELY;
            } else if (before != null && !before.isReachable) {
                // One failure alone may be a restart.
                node.roundsToSkip = ROUNDS_WHILE_FAILING;
            }
            node.failure = new Failure(reason, false, nowNanos);
        }
    }

    /** The node answers, but is too busy. */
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
            node.isUnlikely = false;
            node.roundsToSkip = 0;
        }
    }

    boolean failedWithin(Address address, long nanos, long nowNanos) {
        Node node = find(address);
        Failure failure = node == null ? null : node.failure;
        return failure != null && !failure.isReachable && nowNanos - failure.whenNanos < nanos;
    }

    /** Describes the nodes and the last failure of each, for messages. Any thread. */
    public String failures() {
        List<Node> all = nodes;
        String text = join(all.stream().limit(configured));
        return all.size() == configured
                ? text
                : text
                        + ", and these addresses from the cluster: "
                        + join(all.stream().skip(configured));
    }

    private static String join(Stream<Node> nodes) {
        return nodes.map(Node::toString).collect(Collectors.joining(", "));
    }
}
