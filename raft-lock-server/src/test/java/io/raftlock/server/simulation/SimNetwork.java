package io.raftlock.server.simulation;

import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Connections between clients and nodes, like those of TCP: frames arrive in order or not at all. A
 * connection can be slow, stall in either direction, be reset, or fall silent for good.
 */
final class SimNetwork {
    private final World world;
    private final Timeline timeline;
    private final Chance chance;
    private final SimCluster cluster;
    private final List<Link> links = new ArrayList<>();

    /** How many frames meet trouble while no fault is in force. */
    private double troublePercent;

    private long lossyUntilNanos;
    private int dialed;
    private ForeignNode foreignNode;

    final SimRelays relays;

    SimNetwork(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        timeline = world.timeline;
        chance = world.chance;
        relays = new SimRelays(world, cluster);
        troublePercent = world.isPunctual() ? 0 : chance.oneOf(List.of(0.2, 1.0, 4.0));
    }

    void beLossy(long millis) {
        lossyUntilNanos = timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** From now on new frames meet no trouble. Connections that are silent stay so. */
    void calmDown() {
        troublePercent = 0;
        lossyUntilNanos = 0;
    }

    /** Adds a node of another cluster, and returns the endpoints, one of which leads to it. */
    String[] addForeignNode() {
        foreignNode = new ForeignNode(world, cluster);
        return foreignNode.endpoints();
    }

    Transport.Connection connect(
            ClientProcess client, String address, Transport.Listener listener) {
        if (foreignNode != null && !client.isInsideNode && foreignNode.occupies(address)) {
            return foreignNode.accept(client, listener);
        }
        Link link = new Link(client, client.reach.nodeAt(address, cluster), listener);
        links.add(link);
        timeline.trace(link, "dials", address);
        client.traffic.opened(link);
        if (client.reach.reaches(address)) {
            link.toNode.send(link::accept);
        } else if (client.reach.isRefused) {
            link.toNode.send(() -> link.toClient.send(link::closeAtClient));
        }
        return link;
    }

    void resetAll() {
        List.copyOf(links).forEach(Link::reset);
        relays.resetAll();
    }

    /** A process has died, or its whole machine, which tells nobody. */
    void died(Object process) {
        boolean isSilent = chance.percent(30);
        Predicate<Link> isOwn = link -> link.client == process || link.node == process;
        links.stream().filter(isOwn).toList().forEach(isSilent ? Link::fallSilent : Link::reset);
        relays.died(process, isSilent);
    }

    /** Returns how long a packet takes. If it meets trouble, that may break its connection. */
    long delayNanos(boolean isBroken, Runnable reset, Runnable fallSilent) {
        long delayNanos = chance.millisBetween(0.1, 3);
        boolean isLossy = timeline.nowNanos() < lossyUntilNanos;
        if (isBroken || !chance.percent(isLossy ? 35 : troublePercent)) {
            return delayNanos;
        }
        if (chance.percent(30)) {
            reset.run();
        } else if (chance.percent(7)) {
            fallSilent.run();
        }
        return delayNanos + chance.millisBetween(0, chance.percent(10) ? 8_000 : 600);
    }

    /** One connection. Its methods are those of the client's end. */
    final class Link implements Transport.Connection {
        final SimNode node;
        private final int number = ++dialed;
        private final ClientProcess client;
        private final Transport.Listener listener;
        private final ConnectionChecks checks;
        private final Pipe toNode = new Pipe();
        private final Pipe toClient = new Pipe();
        private VirtualNode<?>.Connection accepted;

        /** Null while the node's end is not open. */
        private Lane nodeLane;

        private boolean isBroken;
        private boolean isClosedAtClient;

        /** A client that was sent away may ignore what follows, until it is attached again. */
        private boolean isHeeded;

        private Link(ClientProcess client, SimNode node, Transport.Listener listener) {
            this.client = client;
            this.node = node;
            this.listener = listener;
            checks = new ConnectionChecks(world, node);
        }

        private void accept() {
            if (node.isDown() || isBroken) {
                toClient.send(this::closeAtClient);
                return;
            }
            // The kernel accepts it also for a process that is paused.
            nodeLane = node.sockets();
            nodeLane.run(() -> accepted = node.accept(this::respond, this::closeByNode));
            Runnable connected = () -> toClient.send(() -> atClient(listener::connected));
            if (client.reach.hasTls) {
                Lane lane = nodeLane;
                toClient.send(() -> toNode.send(() -> lane.run(connected)));
            } else {
                connected.run();
            }
        }

        @Override
        public void send(RequestFrame sent) {
            client.mayFail();
            client.knowsCluster |= !(sent.request() instanceof Request.Hello);
            RequestFrame frame = Bytes.written(sent);
            client.traffic.sent(this, frame.request());
            timeline.trace(this, "sends", frame);
            if (client.reach.bytesPerSecond > 0) {
                toNode.occupy(
                        TimeUnit.SECONDS.toNanos(Bytes.sizeOf(frame))
                                / client.reach.bytesPerSecond);
            }
            toNode.send(
                    () -> {
                        if (nodeLane != null) {
                            checks.arrived(frame);
                            nodeLane.run(() -> accepted.receive(frame));
                        }
                    });
        }

        private void respond(ResponseFrame sent) {
            ResponseFrame frame = Bytes.written(sent);
            // What a follower passes on has been checked at the leader.
            if (!node.isPassingOn()) {
                checks.written(frame);
            }
            toClient.send(() -> atClient(() -> deliver(frame)));
        }

        private void deliver(ResponseFrame frame) {
            timeline.trace(this, "receives", frame);
            Response response = frame.response();
            client.traffic.received(this, response);
            if (response instanceof Response.NotLeader) {
                isHeeded = false;
            } else if (response instanceof Response.SessionOpened
                    || response instanceof Response.Attached) {
                isHeeded = true;
            } else if (isHeeded) {
                world.beliefs.told(client, response);
            } else if (response instanceof Response.KeptAlive) {
                // It renews the lease even on a connection that the client has left.
                world.beliefs.heard(client);
            }
            listener.received(frame);
        }

        /** What was sent before still arrives. */
        @Override
        public void close() {
            isClosedAtClient = true;
            timeline.trace(this, "closes", "the connection");
            client.traffic.closed(this);
            links.remove(this);
            toNode.send(this::closeAtNode);
        }

        private void atClient(Runnable event) {
            client.onSocket(
                    () -> {
                        if (!isClosedAtClient) {
                            event.run();
                        }
                    });
        }

        private void closeAtNode() {
            if (nodeLane != null) {
                nodeLane.run(() -> accepted.close());
                nodeLane = null;
            }
        }

        private void closeByNode() {
            nodeLane = null;
            toClient.send(this::closeAtClient);
        }

        private void closeAtClient() {
            atClient(
                    () -> {
                        close();
                        listener.closed("connection reset");
                    });
        }

        /** Whether it is neither broken nor waiting for TCP to repeat a packet. */
        boolean isWorking() {
            long dueNanos =
                    timeline.nowNanos()
                            + TimeUnit.MILLISECONDS.toNanos(client.reach.roundTripMillis + 10);
            return !isBroken
                    && Math.max(toNode.lastArrivalNanos, toClient.lastArrivalNanos) <= dueNanos;
        }

        private void fallSilent() {
            isBroken = true;
            links.remove(this);
        }

        /** Frames that are on their way arrive only if they are faster than the news. */
        void reset() {
            fallSilent();
            timeline.in(chance.millisBetween(0, 10), this::closeAtNode);
            long newsNanos = client.reach.delayNanos(node, timeline.nowNanos());
            timeline.in(newsNanos + chance.millisBetween(0, 10), this::closeAtClient);
        }

        @Override
        public String toString() {
            return client + " at " + node.address + "#" + number;
        }

        /** One direction. */
        private final class Pipe {
            private long lastArrivalNanos;
            private long busyUntilNanos;

            void occupy(long nanos) {
                busyUntilNanos = Math.max(busyUntilNanos, timeline.nowNanos()) + nanos;
            }

            void send(Runnable arrival) {
                long now = timeline.nowNanos();
                long delayNanos =
                        client.isInsideNode
                                ? 0
                                : delayNanos(isBroken, Link.this::reset, Link.this::fallSilent)
                                        + client.reach.delayNanos(node, now);
                if (!isBroken) {
                    long leavesNanos =
                            Math.max(Math.max(now, busyUntilNanos), client.cutOffUntilNanos());
                    lastArrivalNanos = Math.max(lastArrivalNanos, leavesNanos + delayNanos);
                    timeline.in(lastArrivalNanos - now, arrival);
                }
            }
        }
    }
}
