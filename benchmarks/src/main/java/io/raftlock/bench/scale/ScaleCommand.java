package io.raftlock.bench.scale;

import io.raftlock.bench.age.AgeCommand;
import io.raftlock.bench.scale.GrowthScenario.Kind;
import io.raftlock.bench.server.Servers;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The {@code scale} command. */
@Command(
        name = "scale",
        subcommands = AgeCommand.class,
        mixinStandardHelpOptions = true,
        description = {
            "Fills its own clusters with sessions, held locks, waiters for one lock and"
                    + " single-use names, one cluster for each, and measures what that costs:"
                    + " prints figures, and writes a table (results.md) and all figures"
                    + " (rows.csv).",
            "A count of 0 skips that scenario. A full run takes half an hour or more."
        })
public final class ScaleCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    @Parameters(
            paramLabel = "SCENARIO",
            description =
                    "scenarios to run, named after their options, such as lists (default: all)")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--idle",
            paramLabel = "N",
            description = "idle clusters (default: ${DEFAULT-VALUE})")
    private int idle = 1;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            description = "idle sessions (default: ${DEFAULT-VALUE})")
    private int sessions = 100_000;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "connections for these sessions, which send as many keep-alives as"
                            + " all sessions would; bounded by the open-file limit (default:"
                            + " ${DEFAULT-VALUE})")
    private int connections = 15_000;

    @Option(
            names = "--locks",
            paramLabel = "N",
            description =
                    "locks held at once; with snapshots and restarts of nodes (default:"
                            + " ${DEFAULT-VALUE})")
    private int locks = 1_000_000;

    @Option(
            names = "--lists",
            paramLabel = "N",
            description =
                    "held locks that \"raft-lock locks\" pages through during acquires"
                            + " (default: ${DEFAULT-VALUE})")
    private int listed = 1_000_000;

    @Option(
            names = "--list-pairs",
            paramLabel = "N",
            description =
                    "pairs of measurements with and without lists (default: ${DEFAULT-VALUE})")
    private int listPairs = 4;

    @Option(
            names = "--waiters",
            paramLabel = "N",
            description =
                    "waiters for one contended lock; also measured with ten and with a"
                            + " tenth as many (default: ${DEFAULT-VALUE})")
    private int waiters = 10_000;

    @Option(
            names = "--crowd",
            paramLabel = "N",
            description =
                    "readers or waiters of one lock, while the processor time of each log entry is"
                            + " measured (default: ${DEFAULT-VALUE})")
    private int crowd = 100_000;

    @Option(
            names = "--crowd-clients",
            paramLabel = "N",
            description = "clients that share the crowd (default: ${DEFAULT-VALUE})")
    private int crowdClients = 8;

    @Option(
            names = "--names",
            paramLabel = "N",
            description = "names locked and unlocked once each (default: ${DEFAULT-VALUE})")
    private int names = 5_000_000;

    @Option(
            names = "--growth-locks",
            paramLabel = "N",
            description =
                    "locks held while another is repeatedly acquired and released;"
                            + " measured with none, a hundredth and a tenth too (default:"
                            + " ${DEFAULT-VALUE})")
    private int growthLocks = 1_000_000;

    @Option(
            names = "--growth-sessions",
            paramLabel = "N",
            description = "like --growth-locks, for sessions (default: ${DEFAULT-VALUE})")
    private int growthSessions = 10_000;

    @Option(
            names = "--growth-waiters",
            paramLabel = "N",
            description =
                    "like --growth-locks, for waiters for one other lock (default:"
                            + " ${DEFAULT-VALUE})")
    private int growthWaiters = 10_000;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description =
                    "directory for node logs and results (default:"
                            + " benchmarks/target/scale-PID)")
    private Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .resolveSibling("scale-" + ProcessHandle.current().pid());

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ScaleCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Scenario> scenarios = scenarios();
        List<String> known = scenarios.stream().map(Scenario::name).toList();
        if (!known.containsAll(only)) {
            System.err.printf("scale: found %s, expected some of %s%n", only, known);
            return CommandLine.ExitCode.USAGE;
        }
        scenarios.removeIf(each -> !only.isEmpty() && !only.contains(each.name()));
        Path own = Files.createDirectories(folder.toAbsolutePath().normalize());
        Report report = new Report(own, System.out);
        int exit = 0;
        for (Scenario scenario : scenarios) {
            try {
                onNodes(own.resolve(scenario.name()), scenario, report);
            } catch (IllegalStateException e) {
                System.err.printf("scale: %s: %s%n", scenario.name(), e.getMessage());
                exit = FAILED;
            } finally {
                report.write();
            }
        }
        System.out.println(own.resolve("results.md"));
        return exit;
    }

    private List<Scenario> scenarios() {
        List<Scenario> chosen = new ArrayList<>();
        add(chosen, idle, new IdleScenario());
        add(chosen, sessions, new SessionsScenario(sessions, connections));
        add(chosen, locks, new LocksScenario(locks));
        add(chosen, Math.min(listed, listPairs), new ListsScenario(listed, listPairs));
        add(chosen, waiters, new WaitersScenario(waiters));
        add(chosen, Math.min(crowd, crowdClients), new CrowdScenario(crowd, crowdClients));
        add(chosen, names, new NamesScenario(names));
        add(chosen, growthLocks, new GrowthScenario(Kind.LOCKS, growthLocks));
        add(chosen, growthSessions, new GrowthScenario(Kind.SESSIONS, growthSessions));
        add(chosen, growthWaiters, new GrowthScenario(Kind.WAITERS, growthWaiters));
        return chosen;
    }

    private static void add(List<Scenario> chosen, int size, Scenario scenario) {
        if (size > 0) {
            chosen.add(scenario);
        }
    }

    private static void onNodes(Path data, Scenario scenario, Report report)
            throws IOException, InterruptedException {
        Nodes nodes;
        try (Servers servers = scenario.startNodes(data)) {
            nodes = new Nodes(servers, data);
            scenario.run(nodes, report);
        }
        // Gigabytes; of nodes that failed they are kept.
        nodes.deleteData();
    }
}
