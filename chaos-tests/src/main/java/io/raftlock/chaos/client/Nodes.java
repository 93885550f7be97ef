package io.raftlock.chaos.client;

import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.node.NodeSettings;
import io.raftlock.chaos.security.Security;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.protocol.Login;

import java.io.IOException;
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
    private final Security security;

    /** Takes the client addresses of the nodes, as host:port. */
    Nodes(List<String> endpoints, Security security) {
        addresses = List.copyOf(endpoints);
        this.security = security;
    }

    /** Returns what an administrator sends with each request. A user has rights instead. */
    String adminSecret() {
        return security.tls() == null ? NodeSettings.ADMIN_SECRET : "";
    }

    Security security() {
        return security;
    }

    List<String> hosts() {
        return addresses.stream().map(Nodes::hostOf).toList();
    }

    private static String hostOf(String node) {
        return node.substring(0, node.lastIndexOf(':'));
    }

    String any(Random random) {
        return addresses.get(random.nextInt(addresses.size()));
    }

    /**
     * Opens a connection of the plain protocol.
     *
     * @throws IOException if this does not succeed within about a second
     */
    NodeConnection connect(String node) throws IOException {
        return security.connect(node, CONNECT_BOUND);
    }

    /**
     * Opens a connection to the Redis port of the node with this client address, and logs in.
     *
     * @throws IOException if this does not succeed within a few seconds
     */
    RespConnection connectToRedisPort(String node) throws IOException {
        Socket socket = security.openSocket(hostOf(node), Network.REDIS_PORT, CONNECT_BOUND);
        try {
            socket.setSoTimeout(REDIS_REPLY_MILLIS);
            RespConnection connection = new RespConnection(socket);
            Login login = security.login();
            if (login != null
                    && connection.call(List.of("AUTH", login.user(), login.secret()))
                            instanceof RespConnection.Reply.Failure refused) {
                if (!refused.isTemporary()) {
                    throw new IllegalStateException("AUTH was refused: " + refused.message());
                }
                throw new IOException(refused.message());
            }
            return connection;
        } catch (IOException | IllegalStateException failure) {
            socket.close();
            throw failure;
        }
    }
}
