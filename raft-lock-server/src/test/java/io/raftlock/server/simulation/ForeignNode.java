package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;

import java.util.List;
import java.util.stream.Stream;

/**
 * The leader of another cluster, at the address of a former member or of one that is down. It runs
 * the real front end. Any request beyond an anonymous handshake is a violation, because it could
 * reveal a secret, acquire a lock or end a session.
 */
final class ForeignNode {
    private static final String FORMER_ADDRESS = "former:7401";

    private final World world;
    private final SimCluster cluster;
    private final String address;
    private final ClusterIdentity identity;
    private final VirtualNode<?> node;

    ForeignNode(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        address = world.chance.percent(50) ? FORMER_ADDRESS : cluster.nodes.get(0).address;
        identity =
                new ClusterIdentity(
                        world.chance.percent(50) ? SimCluster.NAME : "staging",
                        "foreign",
                        true,
                        address,
                        List.of(),
                        List.of());
        node = VirtualNode.alone(address, new Lane(world.timeline, world.chance.clock()));
        node.identifyAs(() -> identity);
    }

    /** Returns the endpoints that the clients are configured with. */
    String[] endpoints() {
        return Stream.concat(Stream.of(cluster.addresses()), Stream.of(address))
                .distinct()
                .toArray(String[]::new);
    }

    boolean occupies(String dialed) {
        return dialed.equals(address)
                && (address.equals(FORMER_ADDRESS) || cluster.node(address).isDown());
    }

    Transport.Connection accept(ClientProcess client, Transport.Listener listener) {
        return new Wire(client, listener);
    }

    /** A new client that reaches only this node can tell it from its own only by the name. */
    private boolean isRecognizableBy(ClientProcess client) {
        return client.knowsCluster || !identity.name().equals(SimCluster.NAME);
    }

    private final class Wire implements Transport.Connection {
        private final ClientProcess client;
        private final Transport.Listener listener;
        private final VirtualNode<?>.Connection served = node.accept(this::respond, () -> {});
        private boolean isClosed;

        Wire(ClientProcess client, Transport.Listener listener) {
            this.client = client;
            this.listener = listener;
            atClient(
                    isRecognizableBy(client)
                            ? listener::connected
                            : () -> listener.closed("connection refused"));
        }

        @Override
        public void send(RequestFrame frame) {
            world.timeline.inMillis(1, () -> serve(frame));
        }

        private void serve(RequestFrame frame) {
            require(
                    frame.request() instanceof Request.Hello hello && hello.login() == null,
                    "%s sends %s to another cluster",
                    client,
                    frame.request().kind());
            world.count(Feature.FOREIGN_NODE);
            served.receive(frame);
        }

        private void respond(ResponseFrame frame) {
            atClient(() -> listener.received(frame));
        }

        private void atClient(Runnable event) {
            world.timeline.inMillis(
                    1,
                    () ->
                            client.onSocket(
                                    () -> {
                                        if (!isClosed) {
                                            event.run();
                                        }
                                    }));
        }

        @Override
        public void close() {
            isClosed = true;
            served.close();
        }
    }
}
