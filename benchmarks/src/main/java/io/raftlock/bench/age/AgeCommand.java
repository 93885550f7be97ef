package io.raftlock.bench.age;

import io.raftlock.bench.server.Recipes;
import io.raftlock.harness.cluster.TlsCluster;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.Callable;

/** The {@code scale age} command. */
@Command(
        name = "age",
        mixinStandardHelpOptions = true,
        description = {
            "Takes three nodes and their clients through a long life, in about 35 minutes.",
            "Then keeps new nodes in each state that can last, such as a member that is down, for about three minutes each (phases.md).",
            "Plots heap, RSS, descriptors, threads, disk and latency (age.svg), and exits with 1 if one of them exceeds its ceiling or keeps growing (results.md)."
        })
public final class AgeCommand implements Callable<Integer> {
    @Option(
            names = "--snapshots",
            paramLabel = "N",
            description =
                    "snapshots on each node, one per second; the other work scales with it. Far shorter runs mistake the warm-up for growth; 0 skips the long life (default: ${DEFAULT-VALUE})")
    private int snapshots = 2_000;

    @Option(
            names = "--phase-seconds",
            paramLabel = "N",
            description =
                    "how long each lasting state is measured; 0 skips them (default: ${DEFAULT-VALUE})")
    private int phaseSeconds = PhaseRun.DEFAULT_SECONDS;

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description =
                    "directory for node logs and results (default: benchmarks/target/age-PID)")
    private Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .resolveSibling("age-" + ProcessHandle.current().pid());

    @Override
    public Integer call() throws IOException, InterruptedException, GeneralSecurityException {
        if (snapshots < 0 || phaseSeconds < 0) {
            System.err.println("scale: --snapshots and --phase-seconds must not be negative");
            return CommandLine.ExitCode.USAGE;
        }
        Path own = Files.createDirectories(folder.toAbsolutePath().normalize());
        System.out.println("Results and logs: " + own);
        try {
            boolean hasAgedWell = snapshots == 0 || runLongLife(own);
            boolean hasStayedLevel = phaseSeconds == 0 || runPhases(own);
            return hasAgedWell && hasStayedLevel
                    ? CommandLine.ExitCode.OK
                    : CommandLine.ExitCode.SOFTWARE;
        } catch (IllegalStateException e) {
            System.err.println("scale: age: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private boolean runLongLife(Path own)
            throws IOException, InterruptedException, GeneralSecurityException {
        try (TlsCluster nodes =
                new TlsCluster(
                        own.resolve("age-nodes"), AgeingCluster.SIZE, Recipes.DEFAULT_NODE)) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            AgeReport report = new AgeRun(nodes, own, snapshots).run();
            System.out.print(report.table());
            return report.isWithinBounds();
        }
    }

    private boolean runPhases(Path own) throws IOException, InterruptedException {
        StringBuilder results = new StringBuilder();
        boolean isWithinBounds = true;
        for (Phase phase : Phase.values()) {
            AgeReport report =
                    new PhaseRun(phase, PhaseRun.WARM_UP, Duration.ofSeconds(phaseSeconds))
                            .in(own.resolve(phase.title()));
            String section = "## %s%n%n%s%n".formatted(phase.title(), report.table());
            System.out.print(section);
            Files.writeString(own.resolve("phases.md"), results.append(section));
            isWithinBounds &= report.isWithinBounds();
        }
        return isWithinBounds;
    }
}
