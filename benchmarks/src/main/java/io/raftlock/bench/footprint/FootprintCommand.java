package io.raftlock.bench.footprint;

import io.raftlock.bench.footprint.MeasuredCluster.Figure;
import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Site;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Compares the cost of a server with that of another commit, etcd and ZooKeeper. */
@Command(
        name = "footprint",
        mixinStandardHelpOptions = true,
        customSynopsis = "scripts/footprint COMMIT [OPTIONS]",
        description =
                "Runs three servers each of this build, the commit, etcd and ZooKeeper. Restarts them in turns to measure the CPU time of a start, and then measures memory and threads at 20 cycles per second.")
public final class FootprintCommand implements Callable<Integer> {
    private static final Duration BOUND = Duration.ofMinutes(5);

    @Option(names = "--node-jar", hidden = true, required = true)
    private Path baselineJar = Path.of("");

    @Option(names = "--restarts", description = "for each system (default: ${DEFAULT-VALUE})")
    private int restarts = 9;

    @Option(
            names = "--load",
            paramLabel = "SECONDS",
            description = "length of the load (default: ${DEFAULT-VALUE})")
    private int loadSeconds = 180;

    @Option(names = "--only-raft-lock", description = "leave out etcd and ZooKeeper")
    private boolean isOnlyRaftLock;

    private final List<MeasuredCluster> clusters = new ArrayList<>();

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new FootprintCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (restarts < 1 || loadSeconds < 1) {
            System.err.println("footprint: --restarts and --load must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path folder =
                Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                        .resolveSibling("footprint");
        Folders.delete(folder);
        Path cache = Files.createTempDirectory("raft-lock-footprint");
        try {
            startAll(folder, cache);
            Await.until("the class-data archives are written", BOUND, () -> hasOnlyArchives(cache));
            for (int round = 0; round < restarts; round++) {
                for (MeasuredCluster cluster : clusters) {
                    cluster.restart(round);
                }
            }
            loadAll();
            System.out.println(table());
        } finally {
            clusters.forEach(MeasuredCluster::close);
            Folders.delete(cache);
        }
        return 0;
    }

    private void startAll(Path folder, Path cache) throws IOException {
        launch("this build", Distribution.find(), cache, folder.resolve("own"));
        launch("baseline", new Distribution(baselineJar), cache, folder.resolve("baseline"));
        if (isOnlyRaftLock) {
            return;
        }
        for (PeerSystem system : List.of(PeerSystem.ETCD, PeerSystem.ZOOKEEPER)) {
            Optional<String> missing = Recipes.missing(system);
            if (missing.isPresent()) {
                System.err.println("footprint: skipping a system, because " + missing.get());
            } else {
                Servers servers = Servers.start(system, folder.resolve(system.name()));
                clusters.add(new MeasuredCluster(system.label(), system, servers));
            }
        }
    }

    private void launch(String label, Distribution build, Path cache, Path folder)
            throws IOException {
        Site site = new Site.Loopback("127.0.0." + (clusters.size() + 1));
        Servers servers = Servers.launchBuild(build, cache, folder, site);
        clusters.add(new MeasuredCluster(label, PeerSystem.RAFT_LOCK, servers));
    }

    private static boolean hasOnlyArchives(Path cache) {
        return Stream.of(Objects.requireNonNull(cache.toFile().list()))
                .allMatch(name -> name.endsWith(".jsa"));
    }

    private void loadAll() throws Exception {
        List<Callable<Boolean>> loads = new ArrayList<>();
        for (MeasuredCluster cluster : clusters) {
            loads.add(
                    () -> {
                        cluster.load(loadSeconds);
                        return true;
                    });
        }
        long seconds = loadSeconds + BOUND.toSeconds();
        for (Future<?> load :
                Executors.newCachedThreadPool().invokeAll(loads, seconds, TimeUnit.SECONDS)) {
            load.get();
        }
    }

    private String table() {
        List<String> head = new ArrayList<>(List.of("one server of three"));
        Stream.of(Figure.values()).forEach(figure -> head.add(figure.heading));
        MarkdownTable table = new MarkdownTable(head);
        clusters.forEach(cluster -> table.row(cluster.medians()));
        table.row(clusters.get(0).ratiosTo(clusters.get(1)));
        return table.text();
    }
}
