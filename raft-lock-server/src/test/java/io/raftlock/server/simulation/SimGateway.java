package io.raftlock.server.simulation;

import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.api.VirtualApi;
import io.raftlock.server.gateway.GatewayCaller;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.net.FrontEnd;
import io.raftlock.server.redis.VirtualRedis;

import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
        process.isInsideNode = true;
        boolean isTiny = world.schedule.has(Schedule.Trait.TINY_LIMITS) && !world.isPunctual();
        http = new VirtualApi(this, isTiny ? 1 : 100);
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
    public InternalLimits limits() {
        return world.limits;
    }

    @Override
    public Connection connect(
            GatewayCaller caller, Consumer<ResponseFrame> frames, Runnable onClosed) {
        Transport.Connection socket =
                network.connect(
                        process,
                        node.address,
                        new Transport.Listener() {
                            @Override
                            public void connected() {}

                            @Override
                            public void received(ResponseFrame frame) {
                                frames.accept(frame);
                            }

                            @Override
                            public void closed(String reason) {
                                onClosed.run();
                            }
                        });
        return new Connection() {
            @Override
            public void send(RequestFrame frame) {
                socket.send(frame);
            }

            @Override
            public void close() {
                socket.close();
            }
        };
    }

    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public FrontEnd frontEnd() {
        throw new UnsupportedOperationException("all links use the simulated network");
    }

    @Override
    public Response refusal() {
        return null;
    }
}
