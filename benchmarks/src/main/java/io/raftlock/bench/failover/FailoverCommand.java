package io.raftlock.bench.failover;

import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.CableNetwork;
import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Site;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The {@code failover} command. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = {
            "Makes the leaders of raft-lock, ZooKeeper and etcd fail in turn, while"
                    + " clients continuously acquire and release locks. Writes the longest time"
                    + " that a client had no grant, with versions and settings (results.md), each"
                    + " run (rows.csv) and a plot (outages.svg). raft-lock has its defaults; the"
                    + " others have timeouts to match.",
            "With --members, members of raft-lock are replaced, added and removed instead (members.md).",
            "CUT runs each server in a network namespace of its own, which requires"
                    + " root, ip (apt-get install iproute2) and nsenter; without them it is left"
                    + " out."
        })
public final class FailoverCommand implements Callable<Integer> {
    private static final int FAILED = 1;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "systems to measure (default: ${DEFAULT-VALUE})",
            defaultValue = "RAFT_LOCK,ZOOKEEPER,ETCD")
    private List<PeerSystem> systems = List.of();

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "NAME",
            description = "what happens to the leader: ${COMPLETION-CANDIDATES} (default: all)")
    private List<Fault> faults = List.of(Fault.values());

    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs = 20;

    @Option(
            names = "--baseline",
            paramLabel = "COMMIT",
            description = "measure the nodes and the client of this commit too")
    private String baseline = "";

    @Option(names = "--node-jar", hidden = true)
    private Path baselineNode = Path.of("");

    @Option(names = "--client-jar", hidden = true)
    private Path baselineClient = Path.of("");

    @Option(
            names = "--heat",
            paramLabel = "SECONDS",
            description =
                    "warm-up time for a new cluster before its first run (default:"
                            + " ${DEFAULT-VALUE})")
    private int heatSeconds = 10;

    @Option(
            names = "--steady",
            paramLabel = "MILLIS",
            description = "warm-up time before each fault (default: ${DEFAULT-VALUE})")
    private int steadyMillis = 3_000;

    @Option(
            names = "--fault-length",
            paramLabel = "SECONDS",
            description = "duration of PAUSE and CUT (default: ${DEFAULT-VALUE})")
    private int faultSeconds = 10;

    @Option(
            names = "--members",
            description =
                    "replace all members of a cluster of raft-lock, grow it to five and shrink it"
                            + " to three. Fails if a session is lost, if a token is not above the"
                            + " one before, or if a caller waits for 1 s or longer")
    private boolean members;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description =
                    "directory for results and server data (default:"
                            + " benchmarks/target/failover-PID)")
    private Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .resolveSibling("failover-" + ProcessHandle.current().pid());

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new FailoverCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Servers run in folders of their own, where a relative path would lead elsewhere.
        folder = folder.toAbsolutePath().normalize();
        if (members) {
            MembersReport changes = new MembersRun(folder, System.out).run();
            Files.writeString(folder.resolve("members.md"), changes.table());
            System.out.printf("%n%s%s%n", changes.table(), folder.resolve("members.md"));
            return changes.isGood() ? 0 : FAILED;
        }
        List<Contender> contenders = contenders();
        FailoverReport report = new FailoverReport(Files.createDirectories(folder), timing());
        report.write();
        runOnLoopback(contenders, report);
        if (faults.contains(Fault.CUT)) {
            runWithCables(contenders, report);
        }
        System.out.printf("%n%s%s%n", report.text(), folder.resolve("results.md"));
        if (!report.isComplete()) {
            System.err.println("failover: some runs gave no figure: see the end of the report");
            return FAILED;
        }
        return 0;
    }

    private ClusterUnderFault.Timing timing() {
        return new ClusterUnderFault.Timing(
                Duration.ofSeconds(heatSeconds),
                Duration.ofMillis(steadyMillis),
                Duration.ofSeconds(faultSeconds));
    }

    private List<Contender> contenders() {
        List<Contender> contenders = new ArrayList<>();
        for (PeerSystem system : systems) {
            Optional<String> missing =
                    Leaders.areKnown(system)
                            ? Recipes.missing(system)
                            : Optional.of("its failover is not measured");
            missing.ifPresentOrElse(
                    why -> System.out.printf("left out: %s: %s%n", system.label(), why),
                    () -> contenders.add(new Contender.Current(system)));
        }
        if (!baseline.isEmpty()) {
            contenders.add(
                    Math.min(1, contenders.size()),
                    new Contender.Baseline(baseline, baselineNode, baselineClient));
        }
        return contenders;
    }

    private void runOnLoopback(List<Contender> contenders, FailoverReport report)
            throws IOException, InterruptedException {
        Map<Contender, Site> sites = new LinkedHashMap<>();
        contenders.forEach(each -> sites.put(each, each.loopback()));
        try (FailoverRuns turns = new FailoverRuns(sites, timing(), folder, report)) {
            for (Fault fault : faults) {
                if (fault != Fault.CUT) {
                    turns.run(fault, runs);
                }
            }
        }
    }

    private void runWithCables(List<Contender> contenders, FailoverReport report)
            throws IOException, InterruptedException {
        Optional<String> missing = CableNetwork.missing();
        if (missing.isPresent()) {
            System.out.printf("left out: %s: %s%n", Fault.CUT, missing.get());
            return;
        }
        try (CableNetwork network = CableNetwork.create(contenders.size())) {
            Map<Contender, Site> sites = new LinkedHashMap<>();
            for (int i = 0; i < contenders.size(); i++) {
                sites.put(contenders.get(i), network.site(i));
            }
            try (FailoverRuns turns = new FailoverRuns(sites, timing(), folder, report)) {
                turns.run(Fault.CUT, runs);
            }
        }
    }
}
