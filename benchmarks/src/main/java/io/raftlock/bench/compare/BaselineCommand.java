package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.RaftLockPeer;
import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Site;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.TlsCluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The {@code bench-against} command. */
@Command(
        name = "bench-against",
        mixinStandardHelpOptions = true,
        customSynopsis = {
            "bench-against COMMIT [OPTIONS]",
            "       bench-against --baseline-yaml LINE [OPTIONS]",
            "       bench-against --relayed [OPTIONS]"
        },
        description = {
            "Compares this build with that of a commit, each with its own nodes and"
                    + " client. Both clusters run side by side, at 127.0.0.1 and 127.0.0.2, and"
                    + " get the same loads in paired runs. Each load begins with 50%% extra pairs"
                    + " as a warm-up, which are not counted."
        })
public final class BaselineCommand implements Callable<Integer> {
    private static final int CLIENTS = 4;
    private static final String RELAY_PORT_PREFIX = "2760";
    private static final Duration WARM_UP = Duration.ofMillis(200);

    @Option(names = "--node-jar", hidden = true)
    private @Nullable Path nodeJar;

    @Option(names = "--client-jar", hidden = true)
    private List<Path> clientJars = new ArrayList<>();

    @Option(
            names = "--baseline-yaml",
            paramLabel = "LINE",
            description =
                    "line to add to the configuration of the baseline's nodes, such as"
                            + " 'history: {size-mib: 0}'; may be repeated. In place of COMMIT, it"
                            + " compares this build with itself")
    private List<String> baselineYaml = new ArrayList<>();

    @Option(
            names = "--cells",
            split = ",",
            paramLabel = "CELL",
            converter = CellConverter.class,
            defaultValue = "blocking:1,blocking:16,async:256,hot:16",
            description = "workloads: blocking:N, async:N or hot:N (default: ${DEFAULT-VALUE})")
    private List<Cell> cells = List.of();

    @Option(
            names = "--cold",
            description =
                    "start new nodes and a new client for each run, and measure from the first"
                            + " grant without any warm-up")
    private boolean cold;

    @Option(
            names = "--annotated",
            description = "let callers that block use a Spring bean's method with @Locked")
    private boolean annotated;

    @Option(names = "--tls", description = "use TLS between the nodes, and for the clients")
    private boolean tls;

    @Option(
            names = "--relayed",
            description =
                    "let the clients of this build reach only a follower. In place of COMMIT, it compares that with their direct rate")
    private boolean relayed;

    @CommandLine.Mixin private Turns turns = new Turns(45);

    /** Fails if the node that must relay has become the leader. */
    private Runnable relayCheck = () -> {};

    /** Reads a load that is made by the client of each build, as fast as it can. */
    static final class CellConverter implements CommandLine.ITypeConverter<Cell> {
        @Override
        public Cell convert(String text) {
            if (!text.matches("(blocking|async|hot):.*")) {
                throw new CommandLine.TypeConversionException(
                        "found \"%s\", expected blocking:N, async:N or hot:N".formatted(text));
            }
            return new BenchCommand.CellConverter().convert(text);
        }
    }

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(Turns.execute(new BaselineCommand(), arguments));
    }

    @Override
    public Integer call() throws IOException {
        Path folder = BenchCommand.newFolder();
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "load",
                                "baseline, cycles/s",
                                relayed ? "through a relay, cycles/s" : "this build, cycles/s",
                                "ratio in pairs"));
        if (cold) {
            for (Cell cell : cells) {
                table.row(compare(cell, build -> measureCold(build, cell, folder)));
            }
        } else {
            try (SystemUnderLoad baseline = start(Build.BASELINE, folder.resolve("baseline"));
                    SystemUnderLoad current = start(Build.CURRENT, folder.resolve("current"))) {
                for (Cell cell : cells) {
                    settle(cell, List.of(baseline, current));
                    table.row(
                            compare(
                                    cell,
                                    build ->
                                            rate(
                                                    build,
                                                    build == Build.BASELINE ? baseline : current,
                                                    cell)));
                }
            }
        }
        System.out.printf(
                "%nMedians of %d pairs; in parentheses, the interquartile range.%n%n%s",
                turns.repeats(), table.text());
        return 0;
    }

    private enum Build {
        BASELINE,
        CURRENT
    }

    /** Measures the cycles per second of one build. */
    private interface Run {
        double rate(Build build) throws IOException;
    }

    private double measureCold(Build build, Cell cell, Path folder) throws IOException {
        Path own = Files.createTempDirectory(Files.createDirectories(folder), build + "-");
        try (SystemUnderLoad started = start(build, own)) {
            return rate(build, started, cell);
        }
    }

    private double rate(Build build, SystemUnderLoad system, Cell cell) throws IOException {
        double rate = system.measure(PeerSystem.RAFT_LOCK, cell).cyclesPerSecond();
        if (build == Build.CURRENT) {
            relayCheck.run();
        }
        return rate;
    }

    private SystemUnderLoad start(Build build, Path folder) throws IOException {
        boolean isBaseline = build == Build.BASELINE;
        Distribution nodes =
                isBaseline && nodeJar != null ? new Distribution(nodeJar) : Distribution.find();
        Site site = new Site.Loopback(isBaseline ? "127.0.0.1" : "127.0.0.2");
        System.out.println((cold ? "starting " : "starting and warming up ") + nodes.jar());
        List<String> yaml = new ArrayList<>(isBaseline ? baselineYaml : List.of());
        List<String> clientOptions = new ArrayList<>();
        clientOptions.add("-D" + RaftLockPeer.ANNOTATED_PROPERTY + "=" + annotated);
        if (tls) {
            Path files = issueCertificate(folder, site);
            yaml.add(
                    "tls: {certificate: ../tls/node.pem, key: ../tls/node.key, authority: ../tls/ca.pem}");
            clientOptions.add("-D" + RaftLockPeer.CA_PROPERTY + "=" + files.resolve("ca.pem"));
        }
        boolean isRelayed = relayed && !isBaseline;
        if (isRelayed) {
            // Nothing listens at the members' own addresses, so clients cannot move to the leader.
            yaml.add("client-address: @host@:" + RELAY_PORT_PREFIX + "@id@");
        }
        PeerSystem system = PeerSystem.RAFT_LOCK;
        Servers servers = Servers.startBuild(nodes, yaml, folder, site);
        return SystemUnderLoad.start(
                system,
                servers,
                isRelayed ? List.of(chooseRelay(servers, site)) : servers.endpoints(),
                isBaseline ? clientJars : List.of(),
                clientOptions,
                new Comparison.Settings(
                        List.of(system),
                        cells,
                        turns.repeats(),
                        Map.of(),
                        cold ? Duration.ZERO : turns.heat(),
                        cold ? Duration.ZERO : WARM_UP,
                        turns.measure(),
                        CLIENTS));
    }

    /** Returns the address of a follower. */
    private String chooseRelay(Servers servers, Site site) {
        int relay = Leaders.await(PeerSystem.RAFT_LOCK, servers) == 0 ? 1 : 0;
        relayCheck =
                () -> {
                    if (Leaders.await(PeerSystem.RAFT_LOCK, servers) == relay) {
                        throw new LoadFailure("the node that should relay has become the leader");
                    }
                };
        return site.address(relay + 1) + ":" + RELAY_PORT_PREFIX + (relay + 1);
    }

    /** Returns the directory with a new CA and one certificate for all nodes. */
    private static Path issueCertificate(Path folder, Site site) {
        Path files = folder.toAbsolutePath().resolve("tls");
        TlsCluster.issueCertificate(files, site.address(1));
        return files;
    }

    /**
     * Runs pairs that are not counted. The build that was heated first has had longer to compile,
     * and each new load makes both compile again.
     */
    private void settle(Cell cell, List<SystemUnderLoad> builds) throws IOException {
        System.out.printf("  %s, warming up both builds%n", cell);
        for (int pair = 0; pair < turns.repeats() / 2; pair++) {
            for (SystemUnderLoad build : builds) {
                build.measure(PeerSystem.RAFT_LOCK, cell);
            }
        }
    }

    /** Each build is first in every other pair. */
    private List<String> compare(Cell cell, Run run) throws IOException {
        Series baseline = new Series();
        Series current = new Series();
        for (int pair = 0; pair < turns.repeats(); pair++) {
            if (pair % 2 == 0) {
                baseline.add(run.rate(Build.BASELINE));
                current.add(run.rate(Build.CURRENT));
            } else {
                current.add(run.rate(Build.CURRENT));
                baseline.add(run.rate(Build.BASELINE));
            }
            Series ratios = current.over(baseline);
            System.out.printf(
                    "  %s, pair %d of %d: %s, median %s%n",
                    cell,
                    pair + 1,
                    turns.repeats(),
                    Series.format(ratios.last(), 2),
                    ratios.text(2));
        }
        return List.of(
                cell.toString(), baseline.text(0), current.text(0), current.over(baseline).text(2));
    }
}
