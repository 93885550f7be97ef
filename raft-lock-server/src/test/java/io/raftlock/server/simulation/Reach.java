package io.raftlock.server.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The network as one client sees it: where its addresses lead, and how long that takes. */
final class Reach {
    /** The address of a balancer or tunnel. */
    static final String FRONT = "front:7401";

    private static final long FIRST_RETRANSMISSION_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Behind a balancer or tunnel, the nodes' own addresses are unreachable. */
    enum Topology {
        ALL_ENDPOINTS,
        /** Keeps choosing one node, until that is down. */
        STICKY_BALANCER,
        /** Chooses any node that is not down. */
        RANDOM_BALANCER,
        /** Always leads to one node. */
        TUNNEL
    }

    final Set<String> unreachable = new HashSet<>();
    Topology topology = Topology.ALL_ENDPOINTS;

    /** Where a sticky balancer or a tunnel leads. */
    SimNode pinned;

    /** Whether an unreachable address refuses connections, instead of ignoring them. */
    boolean isRefused;

    /** Whether a connection costs a second round trip, in which the node's process takes part. */
    boolean hasTls;

    long roundTripMillis;

    /** How fast the client can send, or 0 for no limit. */
    long bytesPerSecond;

    private final Map<SimNode, Long> cutUntilNanos = new HashMap<>();

    SimNode nodeAt(String address, SimCluster cluster) {
        if (!address.equals(FRONT)) {
            return cluster.node(address);
        }
        List<SimNode> running = cluster.nodes.stream().filter(node -> !node.isDown()).toList();
        if (topology == Topology.RANDOM_BALANCER
                || (topology == Topology.STICKY_BALANCER && pinned.isDown())) {
            pinned = cluster.chance.oneOf(running);
        }
        return pinned;
    }

    boolean reaches(String address) {
        return topology == Topology.ALL_ENDPOINTS
                ? !unreachable.contains(address)
                : address.equals(FRONT);
    }

    /** Drops all packets to and from the node until then. */
    void cut(SimNode node, long untilNanos) {
        cutUntilNanos.put(node, untilNanos);
    }

    /** Returns how long a packet takes. TCP repeats a dropped one after pauses that double. */
    long delayNanos(SimNode node, long nowNanos) {
        long roundTripNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
        long cutNanos = cutUntilNanos.getOrDefault(node, 0L) - nowNanos;
        long waitedNanos = 0;
        while (waitedNanos < cutNanos) {
            waitedNanos = 2 * waitedNanos + FIRST_RETRANSMISSION_NANOS + roundTripNanos;
        }
        return waitedNanos + roundTripNanos / 2;
    }
}
