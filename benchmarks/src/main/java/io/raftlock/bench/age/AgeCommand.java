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
import java.util.concurrent.Callable;

/** The {@code scale age} command. */
@Command(
        name = "age",
        mixinStandardHelpOptions = true,
        description = {
            "Takes three nodes and their clients through a long life, in about 35 minutes.",
            "Plots heap, RSS, descriptors, threads, disk and latency (age.svg), and exits with 1 if one of them exceeds its ceiling or keeps growing (results.md)."
        })
public final class AgeCommand implements Callable<Integer> {
    @Option(
            names = "--snapshots",
            paramLabel = "N",
            description =
                    "snapshots on each node, one per second; the other work scales with it. Far shorter runs mistake the warm-up for growth (default: ${DEFAULT-VALUE})")
    private int snapshots = 2_000;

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
        if (snapshots < 1) {
            System.err.printf("scale: --snapshots is %d, expected at least 1%n", snapshots);
            return CommandLine.ExitCode.USAGE;
        }
        Path own = Files.createDirectories(folder.toAbsolutePath().normalize());
        System.out.println("Results and logs: " + own);
        try (TlsCluster nodes =
                new TlsCluster(
                        own.resolve("age-nodes"), AgeingCluster.SIZE, Recipes.DEFAULT_NODE)) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            AgeReport report = new AgeRun(nodes, own, snapshots).run();
            System.out.print(report.table());
            return report.isWithinBounds()
                    ? CommandLine.ExitCode.OK
                    : CommandLine.ExitCode.SOFTWARE;
        } catch (IllegalStateException e) {
            System.err.println("scale: age: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }
}
