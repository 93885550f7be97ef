package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Connects to a second node while the leader is unusually slow to respond, to learn of a successor
 * as soon as one is elected. If the leader's host dies or the network is partitioned, the
 * connection stays open, so the client cannot tell such a failure from a slow leader. Owned by the
 * loop.
 *
 * <p>An overloaded leader makes all clients do this at once. Each client therefore has at most one
 * extra connection, keeps it while the leader stays slow, and backs off if the connection fails.
 */
final class SuccessorWatch {
    /** How long the connection is kept after the leader was last reported as slow. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The minimum pause between reporting a successor and probing again. It keeps a node with
     * outdated information from repeatedly drawing the client away from a slow leader.
     */
    private static final long PAUSE_AFTER_SWITCH_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /**
     * The request to the second node. It needs neither a session nor rights, and a follower
     * responds with the leader's address.
     */
    private static final Request PROBE = new Request.DescribeCaller("");

    private final Loop loop;
    private final Transport transport;
    private final Endpoints endpoints;
    private final Function<NodeConnection.Owner, NodeConnection> connections;
    private final Consumer<Address> onSuccessor;
    private final Backoff backoff;

    private @Nullable ProbeConnection probe;
    private Loop.Timer lingerTimer = Loop.Timer.NONE;
    private long nextConnectNanos;

    SuccessorWatch(
            Loop loop,
            Transport transport,
            Endpoints endpoints,
            RandomGenerator random,
            Function<NodeConnection.Owner, NodeConnection> connections,
            Consumer<Address> onSuccessor) {
        this.loop = loop;
        this.transport = transport;
        this.endpoints = endpoints;
        this.connections = connections;
        this.onSuccessor = onSuccessor;
        backoff = new Backoff(FIRST_PAUSE_NANOS, LINGER_NANOS, 2, random);
        nextConnectNanos = loop.nanoTime();
    }

    /**
     * Opens or keeps the connection to a second node. Called repeatedly while the leader is slow.
     */
    void onLeaderSlow(Address leader, String leaderId) {
        lingerTimer.cancel();
        lingerTimer = loop.schedule(this::stop, LINGER_NANOS);
        long nowNanos = loop.nanoTime();
        if (probe != null || nowNanos - nextConnectNanos < 0) {
            return;
        }
        Address secondNode = endpoints.alternativeTo(leader);
        if (secondNode != null) {
            nextConnectNanos = nowNanos + backoff.nextNanos();
            probe = new ProbeConnection(secondNode, leader, leaderId);
            probe.connection.open(transport, secondNode);
        }
    }

    void stop() {
        lingerTimer.cancel();
        backoff.reset();
        disconnect();
    }

    private void disconnect() {
        if (probe != null) {
            probe.connection.close();
            probe = null;
        }
    }

    private void reportSuccessor(Address successor) {
        stop();
        nextConnectNanos = loop.nanoTime() + PAUSE_AFTER_SWITCH_NANOS;
        onSuccessor.accept(successor);
    }

    /** The connection to the second node. */
    private final class ProbeConnection implements NodeConnection.Owner {
        private final NodeConnection connection = connections.apply(this);
        private final Address address;
        private final String leaderId;

        /**
         * The slow leader's advertised address. If the client may have reached it through a load
         * balancer or an alias, this is null until the response to the probe supplies it.
         */
        private @Nullable Address advertisedAddress;

        ProbeConnection(Address address, Address leader, String leaderId) {
            this.address = address;
            this.leaderId = leaderId;
            // A front is a configured address that may belong to a load balancer.
            advertisedAddress = endpoints.isFront(leader) ? null : leader;
        }

        @Override
        public void onHandshakeDone(String nodeId) {
            if (nodeId.equals(leaderId)) {
                disconnect();
            } else {
                connection.send(PROBE, (response, sentNanos) -> onProbeResponse(response));
            }
        }

        private void onProbeResponse(Response response) {
            // Only a leader that a majority has just confirmed gives this response.
            if (response instanceof Response.Users) {
                reportSuccessor(address);
            }
        }

        @Override
        public void onLeaderReported(@Nullable Address leader, boolean isPush) {
            connection.dropCalls();
            if (advertisedAddress == null && !isPush) {
                advertisedAddress = leader;
            } else if (leader != null && !leader.equals(advertisedAddress)) {
                endpoints.learn(leader);
                reportSuccessor(leader);
            }
        }

        @Override
        public void onHandshakeLate(String reason) {
            disconnect();
        }

        @Override
        public void failed(String reason) {
            disconnect();
        }

        @Override
        public void denied(Response.Refused refused) {
            disconnect();
        }

        @Override
        public void onSlowResponses() {}

        @Override
        public void onMembersReported(List<Address> members) {}

        @Override
        public void pushed(Response response) {}
    }
}
