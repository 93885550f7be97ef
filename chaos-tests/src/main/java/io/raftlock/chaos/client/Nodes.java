package io.raftlock.chaos.client;

import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.node.NodeSettings;
import io.raftlock.harness.cluster.NodeConnection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Opens connections to nodes, for the plain protocol and for that of Redis. Thread-safe. */
final class Nodes {
    private static final Duration CONNECT_BOUND = Duration.ofSeconds(1);

    /** Longer than a node holds a command. */
    private static final int REDIS_REPLY_MILLIS = 5_000;

    private final List<String> addresses;

    /** Takes the client addresses of the nodes, as host:port. */
    Nodes(List<String> endpoints) {
        addresses = List.copyOf(endpoints);
    }

    /** Returns what an administrator shows with each request. */
    String adminSecret() {
        return NodeSettings.ADMIN_SECRET;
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

    /**
     * Opens a connection to the Redis port of the node with this client address.
     *
     * @throws IOException if this does not succeed within about a second
     */
    RespConnection connectToRedisPort(String node) throws IOException {
        String host = node.substring(0, node.lastIndexOf(':'));
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(REDIS_REPLY_MILLIS);
            socket.connect(
                    new InetSocketAddress(host, Network.REDIS_PORT),
                    (int) CONNECT_BOUND.toMillis());
            return new RespConnection(socket);
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }
}
