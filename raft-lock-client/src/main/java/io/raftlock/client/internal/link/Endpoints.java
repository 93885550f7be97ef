package io.raftlock.client.internal.link;

import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses that a client knows: those configured, and those learned from nodes. They take
 * turns to be dialed. Owned by the loop; any thread may read {@link #failures}.
 *
 * <p>A <i>front</i> is a configured address that the cluster has not reported as a member's
 * address. It may stand in front of several nodes, as a load balancer or a DNS name with several
 * addresses does.
 */
public final class Endpoints {
    /** How many turns an address misses if it keeps failing, or is unlikely to be reachable. */
    private static final int MISSED_TURNS = 4;

    private final int configuredCount;
    private final RandomGenerator random;

    /** The configured nodes, followed by the learned ones, newest last. Immutable. */
    private volatile List<Node> nodes;

    private double currentTurn;
    private int memberCount;
    private long roundTripNanos;

    private static final class Node {
        private final Address address;
        private volatile @Nullable String problem;

        private double turn;

        /** Whether connections keep failing, or the member list suggests that they will. */
        private boolean isUnlikely;

        private boolean hasFailed;
        private boolean isMember;
        private boolean isBusy;

        /** Whether the last attempt failed or found no leader. A late handshake does not count. */
        private boolean cannotServe;

        private @Nullable String nodeId;
        private boolean leadsToSeveralNodes;

        Node(Address address) {
            this.address = address;
        }

        @Override
        public String toString() {
            String text = problem;
            return text == null ? address.toString() : address + " (" + text + ")";
        }
    }

    public Endpoints(List<Address> addresses, RandomGenerator random) {
        this.random = random;
        this.nodes = addresses.stream().distinct().map(Node::new).toList();
        this.configuredCount = nodes.size();
        // Clients with the same configuration should not all start with the same node.
        int last = random.nextInt(configuredCount);
        for (int place = 1; place <= configuredCount; place++) {
            nodes.get((last + place) % configuredCount).turn = (double) place / configuredCount;
        }
    }

    /**
     * Returns the address whose turn it is. One that is taken is passed over, unless it is a front
     * and the best chance of reaching another node.
     */
    Optional<Address> next(Predicate<Address> isTaken, Predicate<Address> isWanted) {
        boolean areAllTaken = configured().allMatch(node -> isTaken.test(node.address));
        Predicate<Node> mayLeadElsewhere =
                node -> isFront(node.address) && (areAllTaken || node.leadsToSeveralNodes);
        Optional<Node> next =
                nodes.stream()
                        .filter(node -> isWanted.test(node.address))
                        .filter(mayLeadElsewhere.or(node -> !isTaken.test(node.address)))
                        .min(Comparator.comparingDouble(node -> node.turn));
        next.ifPresent(
                node -> {
                    currentTurn = Math.max(currentTurn, node.turn);
                    node.turn = currentTurn + 1;
                });
        return next.map(node -> node.address);
    }

    /** Gives the address the next turn. */
    void prefer(Address address) {
        find(address).ifPresent(node -> node.turn = Double.NEGATIVE_INFINITY);
    }

    boolean isFront(Address address) {
        return configured().anyMatch(node -> node.address.equals(address) && !node.isMember);
    }

    /** Whether the leader may be reachable only through the address, as behind a load balancer. */
    boolean mayBeBehind(Address leader, Address address) {
        return isFront(address)
                && (!isConfigured(leader) || find(address).orElseThrow().leadsToSeveralNodes);
    }

    boolean isConfigured(Address address) {
        return configured().anyMatch(node -> node.address.equals(address));
    }

    /** Whether the last attempt at the address has failed or is late. */
    boolean hasProblem(Address address) {
        return find(address).filter(node -> node.problem != null).isPresent();
    }

    boolean isUnlikely(Address address) {
        return find(address).filter(node -> node.isUnlikely).isPresent();
    }

    /** Returns the latest round trip to any node, or 0. */
    long roundTripNanos() {
        return roundTripNanos;
    }

    void measured(long nanos) {
        roundTripNanos = nanos;
    }

    boolean isSingleNode() {
        return memberCount == 1;
    }

    /** Whether no node can serve, or the leader has said that it is busy. */
    boolean areUnavailable() {
        return nodes.stream().allMatch(node -> node.cannotServe)
                || nodes.stream().anyMatch(node -> node.isBusy);
    }

    List<Address> addresses() {
        return nodes.stream().map(node -> node.address).toList();
    }

    /** Records that the address is a member's, and adds it if it is new. */
    void learn(Address address) {
        if (find(address).isEmpty()) {
            List<Node> newNodes = new ArrayList<>(nodes);
            if (newNodes.size() == configuredCount + ProtocolLimits.MAX_ADDRESSES) {
                newNodes.remove(configuredCount);
            }
            newNodes.add(learnedNode(address));
            nodes = List.copyOf(newNodes);
        }
        find(address).orElseThrow().isMember = true;
    }

    /**
     * Replaces the learned nodes with the cluster's members. A client on another network may be
     * unable to reach the members' own addresses, so those addresses are preferred only if the
     * client has just reached the reporting node at one of them. Otherwise the fronts are.
     */
    void learnMembers(List<Address> members, Address reporterAddress) {
        if (members.isEmpty()) {
            return;
        }
        memberCount = members.size();
        Stream<Node> learned =
                members.stream()
                        .distinct()
                        .filter(member -> !isConfigured(member))
                        .limit(ProtocolLimits.MAX_ADDRESSES)
                        .map(member -> find(member).orElseGet(() -> learnedNode(member)));
        nodes = Stream.concat(configured(), learned).toList();
        boolean areMembersPreferred = members.contains(reporterAddress);
        for (Node node : nodes) {
            node.isMember = members.contains(node.address);
            if (node.isMember != areMembersPreferred) {
                postpone(node);
            }
        }
    }

    private Node learnedNode(Address address) {
        Node node = new Node(address);
        node.turn = currentTurn + random.nextDouble();
        return node;
    }

    private void postpone(Node node) {
        node.isUnlikely = true;
        node.turn = Math.min(Math.max(node.turn, currentTurn), currentTurn + 1) + MISSED_TURNS;
    }

    /** Records that a node has completed a handshake at the address. */
    void reached(Address address, String nodeId) {
        answers(address);
        find(address)
                .ifPresent(
                        node -> {
                            node.leadsToSeveralNodes |=
                                    !Objects.requireNonNullElse(node.nodeId, nodeId).equals(nodeId);
                            node.nodeId = nodeId;
                            node.isUnlikely = false;
                            node.hasFailed = false;
                            node.turn = Math.min(node.turn, currentTurn + 1);
                        });
    }

    void answers(Address address) {
        setProblem(address, null, false);
        find(address).ifPresent(node -> node.cannotServe = false);
    }

    /** Records what the node at the address has offered. */
    void offered(Address address, Offer offer) {
        answers(address);
        Address leader = offer.leader();
        if (leader != null) {
            learn(leader);
        }
        if (!offer.mayServe() && leader == null) {
            cannotServe(address);
        } else if (!offer.mayServe() && leader != null && mayBeBehind(leader, address)) {
            setProblem(
                    address,
                    "leads to a follower that does not relay to the leader at %s: check that it runs 0.5.0 or later and reaches the leader"
                            .formatted(leader),
                    false);
        }
    }

    void cannotServe(Address address) {
        find(address).ifPresent(node -> node.cannotServe = true);
    }

    /** Records a failure. One alone may be a restart, but more cost the address some turns. */
    void failed(Address address, String reason) {
        setProblem(address, reason, false);
        find(address)
                .ifPresent(
                        node -> {
                            if ((node.hasFailed || node.isUnlikely) && !node.leadsToSeveralNodes) {
                                postpone(node);
                            }
                            node.hasFailed = true;
                        });
    }

    void setProblem(Address address, @Nullable String problem, boolean isBusy) {
        find(address)
                .ifPresent(
                        node -> {
                            node.problem = problem;
                            node.isBusy = isBusy;
                        });
    }

    private Stream<Node> configured() {
        return nodes.stream().limit(configuredCount);
    }

    private Optional<Node> find(Address address) {
        return nodes.stream().filter(node -> node.address.equals(address)).findFirst();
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
