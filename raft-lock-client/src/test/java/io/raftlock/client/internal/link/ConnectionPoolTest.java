package io.raftlock.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.ClusterPin;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** How a full pool makes room while its connections become late. */
class ConnectionPoolTest {
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final int PROTOCOL = 6;
    private static final int MAX_CLOCK_READINGS = 200;
    private static final List<HostPort> NODES =
            Stream.of("a", "b", "c", "d", "e").map(host -> new HostPort(host, 7401)).toList();

    private final TickingLoop loop = new TickingLoop();
    private long lastCallId;

    @Test
    void aConnectionMayBecomeLateAtAnyMomentOfADial() {
        Set<Boolean> outcomes = new HashSet<>();
        for (int readings = 0; readings < MAX_CLOCK_READINGS; readings++) {
            ConnectionPool pool = newPool();
            NodeConnection used = connect(pool, NODES.get(0));
            connect(pool, NODES.get(1));
            NodeConnection late = connect(pool, NODES.get(2));
            pool.dial(NODES.get(3), used);
            late.pingEvery(0);
            loop.now += LATE_NANOS;
            used.pingEvery(0);
            loop.now += LATE_NANOS - readings;

            // The late connection is dispensable only as long as two others answer.
            boolean hasDialed = pool.dial(NODES.get(4), used);

            assertThat(pool.includes(NODES.get(4))).isEqualTo(hasDialed);
            assertThat(pool.includes(late.address)).isNotEqualTo(hasDialed);
            outcomes.add(hasDialed);
        }
        assertThat(outcomes).containsExactlyInAnyOrder(false, true);
    }

    private ConnectionPool newPool() {
        Endpoints endpoints = new Endpoints(NODES, new Random(1));
        Transport transport = (address, listener) -> new Socket();
        ClusterPin pin = new ClusterPin("", warning -> {});
        pin.set(identityAt(NODES.get(0)));
        Bystander bystander = new Bystander();
        return new ConnectionPool(
                new NodeConnection.Context(
                        new Alarm(loop, () -> {}),
                        transport,
                        endpoints,
                        new LeaderLink.Settings(
                                null,
                                TimeUnit.SECONDS.toNanos(1),
                                TimeUnit.SECONDS.toNanos(3),
                                LeaderLink.DEAD_NANOS,
                                pin),
                        new ClusterGate(
                                pin, new ClusterProbes(loop, transport, endpoints), bystander),
                        bystander));
    }

    private NodeConnection connect(ConnectionPool pool, HostPort address) {
        pool.dial(address, null);
        NodeConnection connection = pool.dials().findFirst().orElseThrow();
        connection.connected();
        connection.received(new ResponseFrame(ResponseFrame.PUSH, identityAt(address)));
        connection.received(
                new ResponseFrame(lastCallId, new Response.Welcome(PROTOCOL, address.host())));
        assertThat(connection.isReady()).isTrue();
        return connection;
    }

    private static ClusterIdentity identityAt(HostPort address) {
        return new ClusterIdentity("test", "id", true, address.toString(), List.of(), List.of());
    }

    /** Its clock advances by a nanosecond with each reading. Runs no tasks. */
    private static final class TickingLoop implements Loop {
        long now;

        @Override
        public long nanoTime() {
            return now++;
        }

        @Override
        public void execute(Runnable task) {}

        @Override
        public Timer schedule(Runnable task, long delayNanos) {
            return Timer.NONE;
        }

        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public void shutDown() {}
    }

    private final class Socket implements Transport.Connection {
        @Override
        public void send(RequestFrame frame) {
            lastCallId = frame.callId();
        }

        @Override
        public void close() {}
    }

    /** Ignores all events. */
    private static final class Bystander implements NodeConnection.Owner, ClusterGate.Client {

        @Override
        public boolean hasLiveLease() {
            return false;
        }

        @Override
        public void clusterReplaced(boolean isFollowed) {}

        @Override
        public void changed() {}

        @Override
        public void withdrew(NodeConnection connection) {}

        @Override
        public void failed(NodeConnection connection, String reason) {}

        @Override
        public void denied(Response.Refused refused) {}

        @Override
        public void pushed(NodeConnection connection, Response response) {}

        @Override
        public boolean isServed() {
            return true;
        }
    }
}
