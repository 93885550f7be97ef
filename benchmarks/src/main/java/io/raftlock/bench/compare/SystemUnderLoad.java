package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.Meter.Measurement;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Setup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers of one system and the program that puts load on them, which has heated both. They
 * stay, idle, while others are measured. Owned by one thread.
 */
final class SystemUnderLoad implements AutoCloseable {
    /** What a cell may take beside warm-up and measurement, most of it for callers to end. */
    private static final Duration SPARE = Duration.ofMinutes(1);

    private final Comparison.Settings settings;
    private final Servers servers;
    private final LoadProcess worker;

    private SystemUnderLoad(Comparison.Settings settings, Servers servers, LoadProcess worker) {

        this.settings = settings;
        this.servers = servers;
        this.worker = worker;
    }

    /**
     * Starts them with empty disks, and heats them.
     *
     * @param folder for the servers; it must not be there yet
     * @throws LoadFailure if they give no locks, or if the load fails
     */
    static SystemUnderLoad start(PeerSystem system, Path folder, Comparison.Settings settings)
            throws IOException {
        Servers servers = Servers.start(system, folder);
        return start(system, servers, servers.endpoints(), List.of(), List.of(), settings);
    }

    /**
     * Heats servers that were started, and closes them in the end.
     *
     * @param endpoints that the clients are given
     * @param clientJars of another build than this one, or none
     * @param jvmOptions further options for the client's JVM
     */
    static SystemUnderLoad start(
            PeerSystem system,
            Servers servers,
            List<String> endpoints,
            List<Path> clientJars,
            List<String> jvmOptions,
            Comparison.Settings settings)
            throws IOException {
        SystemUnderLoad started = null;
        try {
            LoadProcess worker =
                    LoadProcess.start(
                            "the load",
                            Stream.of(List.of("-Xmx1g"), system.jvmOptions(), jvmOptions)
                                    .flatMap(List::stream)
                                    .toList(),
                            Worker.class,
                            arguments(system, endpoints, settings),
                            clientJars);
            started = new SystemUnderLoad(settings, servers, worker);
            worker.awaitReady(
                    Worker.FIRST_GRANT_BOUND
                            .plus(settings.heat().multipliedBy(2))
                            .plus(SPARE.multipliedBy(2)));
            return started;
        } catch (IOException | RuntimeException e) {
            if (started == null) {
                servers.close();
            } else {
                started.close();
            }
            throw e;
        }
    }

    /**
     * Runs one cell, with the clients of this system or of one of its variants.
     *
     * @throws LoadFailure if there is no figure, or if a server has ended meanwhile: what a system
     *     did then is no figure of that system
     */
    Measurement measure(PeerSystem system, Cell cell) throws IOException {
        Measurement measured =
                cell.mode() == Cell.Mode.PROCS ? byProcesses(system, cell) : byWorker(system, cell);
        servers.requireAlive();
        return measured;
    }

    private Measurement byWorker(PeerSystem system, Cell cell) throws IOException {
        worker.tell(system + " " + cell);
        return worker.awaitMeasurement(SPARE.plus(settings.warmUp()).plus(settings.measure()));
    }

    /** They are new each time, and as cold as a system's first cell. */
    private Measurement byProcesses(PeerSystem system, Cell cell) throws IOException {
        return new ClientProcesses(system, servers.endpoints(), cell)
                .run(settings.heat().dividedBy(2).plus(settings.warmUp()), settings.measure());
    }

    /** Returns the versions and settings of this system or of one of its variants. */
    Setup setup(PeerSystem system) {
        return Setup.of(system, Tuning.THROUGHPUT, servers);
    }

    @Override
    public void close() throws IOException {
        try (servers) {
            worker.close();
        }
    }

    private static List<String> arguments(
            PeerSystem system, List<String> endpoints, Comparison.Settings settings) {
        String systems =
                Stream.concat(Stream.of(system), settings.sharingServersOf(system).stream())
                        .distinct()
                        .map(PeerSystem::name)
                        .collect(Collectors.joining(","));
        return List.of(
                "--systems=" + systems,
                "--endpoints=" + String.join(",", endpoints),
                "--clients=" + settings.clients(),
                "--heat=" + settings.heat(),
                "--warm-up=" + settings.warmUp(),
                "--measure=" + settings.measure());
    }
}
