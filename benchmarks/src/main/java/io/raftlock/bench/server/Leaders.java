package io.raftlock.bench.server;

import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.harness.cluster.AdminPage;
import io.raftlock.harness.host.Await;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** Asks servers which of them leads and which follow, each system in its own way. */
public final class Leaders {
    private static final int BOUND_MILLIS = 2_000;
    private static final Duration START_BOUND = Duration.ofSeconds(90);

    private enum Role {
        LEADER,
        FOLLOWER,
        /** It does not answer, or knows no leader. */
        NONE
    }

    private Leaders() {}

    /** Whether the system tells which server leads. */
    public static boolean areKnown(PeerSystem system) {
        return system == PeerSystem.RAFT_LOCK
                || system == PeerSystem.ZOOKEEPER
                || system == PeerSystem.ETCD;
    }

    /**
     * Waits until one says that it leads.
     *
     * @return its number, from 0
     * @throws IllegalStateException if none does in time
     */
    public static int await(PeerSystem system, Servers servers) {
        return Await.value(
                "a server leads",
                START_BOUND,
                () ->
                        IntStream.range(0, servers.endpoints().size())
                                .filter(server -> role(system, servers, server) == Role.LEADER)
                                .boxed()
                                .findFirst());
    }

    /**
     * Waits until each server leads or follows.
     *
     * @throws IllegalStateException if one does not in time
     */
    public static void awaitAllJoined(PeerSystem system, Servers servers) {
        IntStream.range(0, servers.endpoints().size())
                .forEach(server -> awaitJoined(system, servers, server));
    }

    /** Waits until one server, numbered from 0, leads or follows. */
    public static void awaitJoined(PeerSystem system, Servers servers, int server) {
        Await.until(
                "server %d has joined".formatted(server + 1),
                START_BOUND,
                () -> role(system, servers, server) != Role.NONE);
    }

    private static Role role(PeerSystem system, Servers servers, int server) {
        return switch (system) {
            case RAFT_LOCK ->
                    role(
                            AdminPage.read(servers.adminAddress(server), "/health"),
                            " leads ",
                            " follows ");
            case ZOOKEEPER -> role(srvr(servers.address(server)), "Mode: leader", "Mode: follower");
            case ETCD ->
                    role(
                            AdminPage.read(servers.endpoints().get(server), "/metrics"),
                            "\netcd_server_is_leader 1",
                            "\netcd_server_has_leader 1");
            default -> throw new IllegalArgumentException(system.label() + " names no leader");
        };
    }

    private static Role role(Optional<String> answer, String ofLeader, String ofFollower) {
        String text = answer.orElse("");
        if (text.contains(ofLeader)) {
            return Role.LEADER;
        }
        return text.contains(ofFollower) ? Role.FOLLOWER : Role.NONE;
    }

    private static Optional<String> srvr(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, BOUND_MILLIS);
            socket.setSoTimeout(BOUND_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            try (InputStream in = socket.getInputStream()) {
                return Optional.of(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
            }
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }
}
