package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.Meter.Measurement;
import io.raftlock.bench.peer.PeerSystem;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The callers of one cell, each a {@link ClientProcess}. They are warmed up together and measured
 * over the same time, and what they measured is added up. Owned by one thread.
 */
final class ClientProcesses {
    /** The longest time that one may take beside warm-up and measurement. */
    private static final Duration SPARE = Duration.ofMinutes(1);

    private final PeerSystem system;
    private final List<String> endpoints;
    private final Cell cell;

    ClientProcesses(PeerSystem system, List<String> endpoints, Cell cell) {
        this.system = system;
        this.endpoints = List.copyOf(endpoints);
        this.cell = cell;
    }

    /**
     * Runs them.
     *
     * @throws LoadFailure if one of them fails, or if it takes too long
     */
    Measurement run(Duration warmUp, Duration measured) throws IOException {
        List<LoadProcess> all = new ArrayList<>();
        try {
            for (int number = 1; number <= cell.callers(); number++) {
                all.add(start(number, measured));
            }
            return Measurement.merged(measurements(all, warmUp, measured));
        } finally {
            for (LoadProcess each : all) {
                each.close();
            }
        }
    }

    private static List<Measurement> measurements(
            List<LoadProcess> all, Duration warmUp, Duration measured) throws IOException {
        for (LoadProcess each : all) {
            each.awaitReady(SPARE);
        }
        long startMillis = System.currentTimeMillis() + warmUp.toMillis();
        for (LoadProcess each : all) {
            each.tell(Long.toString(startMillis));
        }
        List<Measurement> found = new ArrayList<>();
        for (LoadProcess each : all) {
            found.add(each.awaitMeasurement(SPARE.plus(warmUp).plus(measured)));
        }
        return found;
    }

    private LoadProcess start(int number, Duration measured) throws IOException {
        return LoadProcess.start(
                "client process " + number,
                Stream.concat(Stream.of("-Xmx256m"), system.jvmOptions().stream()).toList(),
                ClientProcess.class,
                List.of(
                        "--system=" + system,
                        "--endpoints=" + String.join(",", endpoints),
                        "--number=" + number,
                        "--measure-millis=" + measured.toMillis()),
                List.of());
    }
}
