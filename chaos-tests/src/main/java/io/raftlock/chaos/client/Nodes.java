package io.raftlock.chaos.client;

import io.raftlock.harness.cluster.NodeConnection;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Opens connections to nodes for sessions of the plain protocol. Thread-safe. */
final class Nodes {
    private static final Duration CONNECT_BOUND = Duration.ofSeconds(1);

    private final List<String> addresses;

    /** Takes the client addresses of the nodes, as host:port. */
    Nodes(List<String> endpoints) {
        addresses = List.copyOf(endpoints);
    }

    String any(Random random) {
        return addresses.get(random.nextInt(addresses.size()));
    }

    /**
     * Opens a connection and negotiates the protocol version.
     *
     * @throws IOException if this does not succeed within about a second
     */
    NodeConnection connect(String node) throws IOException {
        return NodeConnection.open(node, CONNECT_BOUND);
    }
}
