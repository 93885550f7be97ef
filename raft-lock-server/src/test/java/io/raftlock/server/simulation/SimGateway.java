package io.raftlock.server.simulation;

import io.raftlock.client.internal.link.Transport;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.Connection;
import io.raftlock.connection.FrameChannel;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.api.VirtualApi;
import io.raftlock.server.gateway.GatewayCaller;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.redis.VirtualRedis;

import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Both gateways of one node, on the simulated network, until that node crashes. */
final class SimGateway implements GatewayPlatform, GatewayNode {
    final SimNode node;
    final ClientProcess process;
    final VirtualApi http;
    final VirtualRedis redis;
    private final World world;
    private final SimNetwork network;

    SimGateway(World world, SimNetwork network, SimNode node) {
        this.world = world;
        this.network = network;
        this.node = node;
        process = new ClientProcess(world, network);
        process.knowsCluster = true;
        boolean isTiny = world.schedule.has(Schedule.Trait.TINY_LIMITS) && !world.isPunctual();
        http = new VirtualApi(this, this, isTiny ? 1 : 100);
        redis = new VirtualRedis(this, this);
    }

    @Override
    public long nanoTime() {
        return process.nanoTime();
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        FutureTask<Void> timer = new FutureTask<>(() -> world.timeline.guard(task), null);
        process.schedule(timer, TimeUnit.MILLISECONDS.toNanos(delayMillis));
        return timer;
    }

    @Override
    public boolean isStopping() {
        return false;
    }

    @Override
    public InternalLimits limits() {
        return world.limits;
    }

    @Override
    public Link toLeader(Leadership leadership, GatewayCaller caller) {
        return leadership.leaderId().isEmpty()
                ? null
                : new Link(
                        this,
                        caller.login(),
                        (hello, pushes) ->
                                new Connection(
                                        Runnable::run,
                                        hello,
                                        pushes,
                                        events -> new Frames(leadership.leaderId(), events)));
    }

    @Override
    public ClusterIdentity identity() {
        return node.identity();
    }

    @Override
    public ClusterPin cluster() {
        ClusterPin pin = new ClusterPin("", warning -> {});
        pin.set(identity());
        return pin;
    }

    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public String addressOfOther(String memberId) {
        return memberId.equals(node.address) ? "" : memberId;
    }

    @Override
    public GatewayNode.ClientPort clientPort() {
        throw new UnsupportedOperationException("all links use the simulated network");
    }

    private final class Frames extends FrameChannel implements Transport.Listener {
        private final FrameChannel.Listener events;
        private final Transport.Connection socket;

        Frames(String address, FrameChannel.Listener events) {
            super(null, events);
            this.events = events;
            socket = network.connect(process, address, this);
        }

        @Override
        public void send(RequestFrame frame) {
            socket.send(frame);
        }

        @Override
        public void close() {
            socket.close();
        }

        @Override
        public void connected() {
            events.connected();
        }

        @Override
        public void received(ResponseFrame frame) {
            events.received(frame);
        }

        @Override
        public void closed(String reason) {
            events.closed(reason);
        }
    }
}
