package io.raftlock.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The gateways of all nodes, behind a proxy that picks one at random for each request. */
final class SimGateways {
    private static final long CHECK_MILLIS = 100;

    final World world;
    private final SimCluster cluster;
    private final List<SimGateway> all = new ArrayList<>();

    SimGateways(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        cluster.nodes.forEach(node -> all.add(new SimGateway(world, cluster.network, node)));
        replaceCrashed();
    }

    private void replaceCrashed() {
        all.replaceAll(
                gateway -> {
                    if (!gateway.node.isDown()) {
                        return gateway;
                    }
                    gateway.process.kill();
                    return new SimGateway(world, cluster.network, gateway.node);
                });
        world.timeline.inMillis(CHECK_MILLIS, this::replaceCrashed);
    }

    /**
     * Makes a request, and hangs up if its response takes too long.
     *
     * @param request gets the gateway, and a future that completes when the caller hangs up
     * @param then gets the response, or nothing after hanging up
     */
    <T> void call(
            long timeoutMillis,
            BiFunction<SimGateway, CompletableFuture<Boolean>, CompletableFuture<T>> request,
            Consumer<Optional<T>> then) {
        SimGateway gateway = world.chance.oneOf(all);
        CompletableFuture<Boolean> hungUp = new CompletableFuture<>();
        AtomicBoolean isOver = new AtomicBoolean();
        gateway.process.execute(
                () -> {
                    CompletableFuture<T> _ =
                            request.apply(gateway, hungUp)
                                    .whenComplete(
                                            (response, failure) -> {
                                                if (failure != null) {
                                                    world.timeline.fail(failure);
                                                } else if (!isOver.getAndSet(true)) {
                                                    world.timeline.in(
                                                            0,
                                                            () ->
                                                                    then.accept(
                                                                            Optional.of(response)));
                                                }
                                            });
                });
        world.timeline.inMillis(
                timeoutMillis,
                () -> {
                    if (!isOver.getAndSet(true)) {
                        gateway.process.execute(() -> hungUp.complete(true));
                        then.accept(Optional.empty());
                    }
                });
    }
}
