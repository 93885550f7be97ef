package io.raftlock.bench.footprint;

import io.raftlock.bench.load.Median;
import io.raftlock.bench.load.ProcessUsage;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Servers;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The servers of one system, and the samples taken from them. */
final class MeasuredCluster implements AutoCloseable {
    private static final int CYCLES_PER_SECOND = 20;
    private static final int SETTLE_SECONDS = 3;

    enum Figure {
        START_CPU("CPU time until it serves, s", "%.2f"),
        SETTLED_CPU("the same " + SETTLE_SECONDS + " s later", "%.2f"),
        RSS("RSS, MiB", "%.0f"),
        THREADS("threads", "%.0f");

        final String heading;
        final String format;

        Figure(String heading, String format) {
            this.heading = heading;
            this.format = format;
        }
    }

    private final String label;
    private final PeerSystem system;
    private final Servers servers;
    private final Map<Figure, List<Double>> samples = new EnumMap<>(Figure.class);

    MeasuredCluster(String label, PeerSystem system, Servers servers) {
        this.label = label;
        this.system = system;
        this.servers = servers;
        Leaders.awaitAllJoined(system, servers);
    }

    /** Restarts the server whose turn it is. */
    void restart(int round) throws IOException, InterruptedException {
        int server = round % servers.endpoints().size();
        ServerProcess process = servers.process(server);
        process.terminate();
        process.awaitExit(Duration.ofMinutes(1));
        process.start();
        Leaders.awaitJoined(system, servers, server);
        samplesOf(Figure.START_CPU).add(usageOf(server).cpuSeconds());
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        samplesOf(Figure.SETTLED_CPU).add(usageOf(server).cpuSeconds());
    }

    /** Runs a light load, and then samples the mean footprint of the servers. */
    void load(int seconds) throws Exception {
        try (Peer client = system.connect(servers.endpoints(), 0)) {
            PeerLock lock = client.lock("footprint");
            long dueNanos = System.nanoTime();
            for (int cycle = 0; cycle < seconds * CYCLES_PER_SECOND; cycle++) {
                lock.acquire();
                lock.release();
                dueNanos += TimeUnit.SECONDS.toNanos(1) / CYCLES_PER_SECOND;
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            }
            int count = servers.endpoints().size();
            double bytes = 0;
            double threads = 0;
            for (int server = 0; server < count; server++) {
                bytes += (double) usageOf(server).residentBytes();
                threads += (double) usageOf(server).threads();
            }
            samplesOf(Figure.RSS).add(bytes / count / (1 << 20));
            samplesOf(Figure.THREADS).add(threads / count);
        }
    }

    /** Returns a table row with the medians. */
    List<String> medians() {
        List<String> row = new ArrayList<>(List.of(label));
        samples.forEach(
                (figure, own) ->
                        row.add(String.format(Locale.ROOT, figure.format, Median.of(own))));
        return row;
    }

    /** Returns a table row with the medians of the ratios in each round. */
    List<String> ratiosTo(MeasuredCluster other) {
        List<String> row = new ArrayList<>(List.of(label + " / " + other.label));
        for (Figure figure : Figure.values()) {
            List<Double> own = samplesOf(figure);
            List<Double> others = other.samplesOf(figure);
            List<Double> ratios =
                    IntStream.range(0, own.size())
                            .mapToObj(i -> own.get(i) / others.get(i))
                            .toList();
            row.add(String.format(Locale.ROOT, "%.2f", Median.of(ratios)));
        }
        return row;
    }

    private List<Double> samplesOf(Figure figure) {
        return samples.computeIfAbsent(figure, any -> new ArrayList<>());
    }

    private ProcessUsage usageOf(int server) {
        return new ProcessUsage(servers.process(server).pid());
    }

    @Override
    public void close() {
        servers.close();
    }
}
