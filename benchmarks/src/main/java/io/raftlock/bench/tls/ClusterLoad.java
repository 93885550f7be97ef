package io.raftlock.bench.tls;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadRun;
import io.raftlock.bench.load.Meter;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Blocking callers on one cluster. */
final class ClusterLoad implements AutoCloseable {
    private final List<NodeProcess> nodes;
    private final List<Peer> clients;
    private final Cell cell;

    /**
     * What a run has measured.
     *
     * @param cpuMicrosPerCycle of all nodes together
     */
    record Result(double cyclesPerSecond, double cpuMicrosPerCycle) {}

    private record Client(RaftLockClient client) implements Peer {
        @Override
        public PeerLock lock(String name) {
            return PeerLock.of(client.lock(name));
        }

        @Override
        public void close() {
            client.close();
        }
    }

    ClusterLoad(
            List<NodeProcess> nodes, RaftLockClient.Builder builder, int clientCount, int callers) {
        this.nodes = nodes;
        clients =
                Stream.<Peer>generate(() -> new Client(builder.build()))
                        .limit(clientCount)
                        .toList();
        cell = Cell.closed(Cell.Mode.BLOCKING, callers);
    }

    Result run(Duration time) throws InterruptedException {
        long beforeNanos = cpuNanos();
        Meter.Measurement measured =
                new LoadRun(cell, System.err).run(clients, Duration.ZERO, time);
        return new Result(
                measured.cyclesPerSecond(),
                (cpuNanos() - beforeNanos) / 1e3 / measured.cycle().getTotalCount());
    }

    private long cpuNanos() {
        return nodes.stream()
                .flatMap(node -> ProcessHandle.of(node.pid()).stream())
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    @Override
    public void close() {
        clients.forEach(Peer::close);
    }
}
