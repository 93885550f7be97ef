package io.raftlock.client.internal.link;

import io.raftlock.io.HostPort;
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
    private final int configuredCount;
    private final RandomGenerator random;

    /** The configured nodes, followed by the learned ones, newest last. Immutable. */
    private volatile List<Node> nodes;

    private long lastTurn = 1;
    private int memberCount;
    private long roundTripNanos;

    private static final class Node {
        private final HostPort address;
        private volatile @Nullable String problem;

        private double turn;

        /** Whether the member list suggests that it is gone, or on another network. */
        private boolean isUnlikely;

        private boolean isMember;
        private boolean isBusy;

        /** Whether the last attempt failed or found no leader. A late handshake does not count. */
        private volatile boolean cannotServe;

        private @Nullable String nodeId;
        private boolean leadsToSeveralNodes;

        Node(HostPort address) {
            this.address = address;
        }

        @Override
        public String toString() {
            String text = problem == null && cannotServe ? "knows of no leader" : problem;
            return text == null ? address.toString() : address + " (" + text + ")";
        }
    }

    public Endpoints(List<HostPort> addresses, RandomGenerator random) {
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
     * Returns the addresses whose turn it is: a likely one, and also an unlikely one if the first
     * is not promising. An address that is taken is passed over, unless it is a front and the best
     * chance of reaching another node.
     */
    List<HostPort> next(Predicate<HostPort> isTaken, Predicate<HostPort> isWanted) {
        boolean areAllTaken = configured().allMatch(node -> isTaken.test(node.address));
        Predicate<Node> mayLeadElsewhere =
                node -> isFront(node.address) && (areAllTaken || node.leadsToSeveralNodes);
        Predicate<Node> isEligible =
                mayLeadElsewhere
                        .or(node -> !isTaken.test(node.address))
                        .and(node -> isWanted.test(node.address));
        Optional<HostPort> likely = takeTurn(isEligible.and(node -> !node.isUnlikely));
        Optional<HostPort> unlikely =
                likely.filter(isTaken.or(this::hasProblem).negate()).isPresent()
                        ? Optional.empty()
                        : takeTurn(isEligible.and(node -> node.isUnlikely));
        return Stream.concat(likely.stream(), unlikely.stream()).toList();
    }

    private Optional<HostPort> takeTurn(Predicate<Node> isEligible) {
        Optional<Node> next =
                nodes.stream()
                        .filter(isEligible)
                        .min(Comparator.comparingDouble(node -> node.turn));
        next.ifPresent(node -> node.turn = ++lastTurn);
        return next.map(node -> node.address);
    }

    /** Gives the address the next turn. */
    void prefer(HostPort address) {
        find(address).ifPresent(node -> node.turn = Double.NEGATIVE_INFINITY);
    }

    boolean isFront(HostPort address) {
        return configured().anyMatch(node -> node.address.equals(address) && !node.isMember);
    }

    /** Whether the address is a front that has led to different nodes. */
    boolean isBalancer(HostPort address) {
        return isFront(address) && find(address).orElseThrow().leadsToSeveralNodes;
    }

    /** Whether the leader may be reachable only through the address, as behind a load balancer. */
    boolean mayBeBehind(HostPort leader, HostPort address) {
        return isFront(address)
                && (!isConfigured(leader) || find(address).orElseThrow().leadsToSeveralNodes);
    }

    boolean isConfigured(HostPort address) {
        return configured().anyMatch(node -> node.address.equals(address));
    }

    /** Whether the last attempt at the address has failed or is late. */
    boolean hasProblem(HostPort address) {
        return find(address).filter(node -> node.problem != null).isPresent();
    }

    boolean isUnlikely(HostPort address) {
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
        return nodes.stream().allMatch(node -> node.cannotServe) || isBusy();
    }

    /** Whether the leader has said that it is busy. */
    public boolean isBusy() {
        return nodes.stream().anyMatch(node -> node.isBusy);
    }

    List<HostPort> addresses() {
        return nodes.stream().map(node -> node.address).toList();
    }

    /** Records that the address is a member's, and adds it if it is new. */
    void learn(HostPort address) {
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
    void learnMembers(List<HostPort> members, HostPort reporterAddress) {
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
            node.isUnlikely = node.isMember != areMembersPreferred;
        }
    }

    private Node learnedNode(HostPort address) {
        Node node = new Node(address);
        node.turn = random.nextDouble();
        return node;
    }

    /** Records that a node has completed a handshake at the address. */
    void reached(HostPort address, String nodeId) {
        answers(address);
        find(address)
                .ifPresent(
                        node -> {
                            node.leadsToSeveralNodes |=
                                    !Objects.requireNonNullElse(node.nodeId, nodeId).equals(nodeId);
                            node.nodeId = nodeId;
                            node.isUnlikely = false;
                        });
    }

    void answers(HostPort address) {
        setProblem(address, null, false);
        find(address).ifPresent(node -> node.cannotServe = false);
    }

    /** Records what the node at the address has offered. */
    void offered(HostPort address, Offer offer) {
        answers(address);
        HostPort leader = offer.leader();
        if (leader != null) {
            learn(leader);
        }
        if (!offer.serves() && leader == null) {
            cannotServe(address);
        } else if (!offer.serves() && leader != null && mayBeBehind(leader, address)) {
            setProblem(
                    address,
                    "leads to a follower that does not relay to the leader at %s: check that it reaches the leader, and uses the same TLS mode"
                            .formatted(leader),
                    false);
        }
    }

    void cannotServe(HostPort address) {
        find(address).ifPresent(node -> node.cannotServe = true);
    }

    void setProblem(HostPort address, @Nullable String problem, boolean isBusy) {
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

    private Optional<Node> find(HostPort address) {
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

    /**
     * Parses configured addresses. Surrounding whitespace is ignored, and one string may contain
     * several addresses, separated by commas.
     *
     * @throws IllegalArgumentException if one of them is not an address
     */
    public static List<HostPort> parse(String... texts) {
        String all = String.join(",", texts);
        return Stream.of(texts)
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(String::strip)
                .map(text -> HostPort.tryParse(text).orElseThrow(() -> invalid(text, all)))
                .toList();
    }

    private static IllegalArgumentException invalid(String text, String all) {
        String detail =
                text.isEmpty()
                        ? "one of \"%s\" is empty".formatted(all)
                        : "this one is \"%s\"".formatted(text);
        return new IllegalArgumentException("an endpoint must be host:port, but " + detail);
    }
}
