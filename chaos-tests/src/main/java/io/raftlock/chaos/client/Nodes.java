package io.raftlock.chaos.client;

import io.raftlock.harness.cluster.NodeConnection;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Opens connections to nodes for sessions of the plain protocol. Thread-safe. */
final class Nodes {
    private static final Duration CONNECT_BOUND = Duration.ofSeconds(1);

    private final List<NodeAddress> addresses;

    /**
     * @throws IllegalArgumentException if an endpoint is not host:port
     */
    Nodes(List<String> endpoints) {
        addresses =
                endpoints.stream()
                        .map(
                                each ->
                                        NodeAddress.parse(each)
                                                .orElseThrow(
                                                        () -> new IllegalArgumentException(each)))
                        .toList();
    }

    NodeAddress any(Random random) {
        return addresses.get(random.nextInt(addresses.size()));
    }

    /**
     * Opens a connection and negotiates the protocol version.
     *
     * @throws IOException if this does not succeed within about a second
     */
    NodeConnection connect(NodeAddress node) throws IOException {
        return NodeConnection.open(node.host() + ":" + node.port(), CONNECT_BOUND);
    }
}
