package io.raftlock.server.simulation;

import io.raftlock.server.relay.RelayWire;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The relay wires between the nodes, one in each direction. They meet the same trouble as the
 * connections of clients, and carry nothing while either node is isolated.
 */
final class SimRelays {
    /** As in {@code RelayNetwork}. */
    private static final long RECONNECT_MILLIS = 300;

    private static final long HANDSHAKE_TIMEOUT_MILLIS = 5_000;
    private static final long RETRANSMISSION_MILLIS = 200;

    private final World world;
    private final Timeline timeline;
    private final SimCluster cluster;

    /** Those whose dialer has not seen them close. */
    private final List<Wire> wires = new ArrayList<>();

    SimRelays(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        timeline = world.timeline;
    }

    /** Keeps dialing the other nodes until this one crashes. */
    void connect(SimNode node) {
        for (SimNode peer : cluster.nodes) {
            if (peer != node && wires.stream().noneMatch(wire -> wire.connects(node, peer))) {
                wires.add(new Wire(node, peer));
            }
        }
        node.relayLane()
                .schedule(() -> connect(node), TimeUnit.MILLISECONDS.toNanos(RECONNECT_MILLIS));
    }

    void resetAll() {
        List.copyOf(wires).forEach(Wire::reset);
    }

    void died(Object process, boolean isSilent) {
        for (Wire wire : wires) {
            if (wire.dialer.node == process || wire.acceptor.node == process) {
                wire.fallSilent();
                if (!isSilent) {
                    wire.reset();
                }
            }
        }
        wires.removeIf(wire -> wire.dialer.node == process);
    }

    private final class Wire {
        private final End dialer;
        private final End acceptor;
        private final StreamChecks checks;
        private boolean isBroken;

        Wire(SimNode from, SimNode to) {
            dialer = new End(from);
            acceptor = new End(to);
            checks = new StreamChecks(world, to);
            isBroken = to.isDown();
            dialer.transmit(() -> acceptor.run(this::accept));
            dialer.schedule(
                    () -> {
                        if (dialer.listener == null) {
                            dialer.close();
                        }
                    },
                    isBroken ? 0 : HANDSHAKE_TIMEOUT_MILLIS);
        }

        boolean connects(SimNode from, SimNode to) {
            return dialer.node == from && acceptor.node == to;
        }

        private void accept() {
            acceptor.transmit(() -> dialer.run(this::established));
            acceptor.listener = acceptor.node.relayHost().accepted(acceptor);
        }

        private void established() {
            dialer.listener = dialer.node.relayHost().dialed(acceptor.node.address, dialer, true);
        }

        void fallSilent() {
            isBroken = true;
        }

        void reset() {
            fallSilent();
            timeline.in(world.chance.millisBetween(0, 10), dialer::close);
            timeline.in(world.chance.millisBetween(0, 10), acceptor::close);
        }

        private final class End implements RelayWire {
            private final SimNode node;
            private final Lane lane;

            /** What this end has sent, and an isolation holds back. */
            private final Queue<Runnable> heldBack = new ArrayDeque<>();

            private Listener listener;
            private long lastArrivalNanos;
            private boolean isClosed;

            End(SimNode node) {
                this.node = node;
                lane = node.relayLane();
            }

            private End other() {
                return this == dialer ? acceptor : dialer;
            }

            @Override
            public void send(byte[] batch) {
                if (!isClosed) {
                    if (this == acceptor) {
                        checks.written(batch);
                    }
                    transmit(() -> other().arrived(batch));
                }
            }

            private void transmit(Runnable arrival) {
                long now = timeline.nowNanos();
                long delayNanos =
                        cluster.network.delayNanos(
                                isBroken, Wire.this::reset, Wire.this::fallSilent);
                if (!isBroken) {
                    lastArrivalNanos = Math.max(lastArrivalNanos, now + delayNanos);
                    timeline.in(
                            lastArrivalNanos - now,
                            () -> {
                                heldBack.add(arrival);
                                if (heldBack.size() == 1) {
                                    passOn();
                                }
                            });
                }
            }

            private void passOn() {
                if (node.isIsolated() || other().node.isIsolated()) {
                    timeline.inMillis(RETRANSMISSION_MILLIS, this::passOn);
                    return;
                }
                while (!heldBack.isEmpty()) {
                    heldBack.remove().run();
                }
            }

            private void arrived(byte[] batch) {
                if (this == dialer) {
                    run(() -> node.passOn(() -> listener.received(batch)));
                } else if (!isClosed && lane == node.relayLane()) {
                    checks.arrived(batch);
                    run(() -> listener.received(batch));
                }
            }

            private void run(Runnable event) {
                lane.run(
                        () -> {
                            if (!isClosed) {
                                event.run();
                            }
                        });
            }

            @Override
            public boolean isWritable() {
                return true;
            }

            @Override
            public boolean isEncrypted() {
                return false;
            }

            @Override
            public Runnable schedule(Runnable task, long delayMillis) {
                AtomicBoolean isCancelled = new AtomicBoolean();
                lane.schedule(
                        () -> {
                            if (!isCancelled.get()) {
                                task.run();
                            }
                        },
                        TimeUnit.MILLISECONDS.toNanos(delayMillis));
                return () -> isCancelled.set(true);
            }

            @Override
            public void close() {
                if (!isClosed) {
                    isClosed = true;
                    timeline.trace(node.address, "closes a relay wire with", other().node.address);
                    transmit(() -> other().run(other()::close));
                    lane.schedule(this::closed, 0);
                }
            }

            private void closed() {
                if (this == dialer) {
                    wires.remove(Wire.this);
                }
                if (listener != null) {
                    listener.closed();
                }
            }
        }
    }
}
