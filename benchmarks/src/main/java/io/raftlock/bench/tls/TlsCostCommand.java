package io.raftlock.bench.tls;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.load.Median;
import io.raftlock.bench.server.Recipes;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.cluster.TlsCluster;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures what TLS on all ports costs. */
@Command(
        name = "tls-cost",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Starts three nodes without TLS and three with it, and puts the same load on them in turn. Prints each pair of measurements, and the median of their ratios.")
public final class TlsCostCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int FAILED = 1;
    private static final Duration SETTLE = Duration.ofSeconds(1);

    /** As scripts/raft-lock starts a node. */
    private static final List<String> JVM_FLAGS =
            Stream.concat(Stream.of("-Xms128m", "-Xmx512m"), Recipes.NODE_OPTIONS.stream())
                    .toList();

    @Option(
            names = "--callers",
            paramLabel = "N",
            description = "blocking callers, each with a lock of its own")
    private int callers = 16;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "clients that the callers are spread over")
    private int clients = 4;

    @Option(names = "--pairs", paramLabel = "N", description = "pairs of measurements")
    private int pairs = 6;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "warm-up time per cluster before the first pair")
    private int warmUpSeconds = 55;

    @Option(names = "--measure", paramLabel = "SECONDS", description = "length of each measurement")
    private int measureSeconds = 4;

    @Option(
            names = "--profile",
            paramLabel = "SECONDS",
            description =
                    "how long Flight Recorder samples the nodes with TLS at the end; 0"
                            + " to disable")
    private int profileSeconds = 15;

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new TlsCostCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (IntStream.of(callers, clients, pairs, measureSeconds).anyMatch(value -> value < 1)) {
            System.err.println(
                    "tls-cost: --callers, --clients, --pairs and --measure must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path folder =
                Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                        .resolveSibling("tls-cost");
        System.err.printf("Starting the nodes in %s ...%n", folder);
        try (ProcessCluster open =
                        ProcessCluster.layOut(
                                folder.resolve("plain"), NODES, List.of(), JVM_FLAGS);
                TlsCluster secured = new TlsCluster(folder.resolve("tls"), NODES, JVM_FLAGS)) {
            Runtime.getRuntime().addShutdownHook(new Thread(open::close));
            Runtime.getRuntime().addShutdownHook(new Thread(secured::close));
            open.start();
            secured.nodes().forEach(TlsProfile::prepare);
            secured.start();
            secured.command("users", "add", "client", "--certificate", "--admin");
            measure(open, secured);
            return 0;
        } catch (IllegalStateException failure) {
            System.err.println("tls-cost: " + failure.getMessage());
            return FAILED;
        }
    }

    private void measure(ProcessCluster open, TlsCluster secured)
            throws IOException, InterruptedException {
        TlsOptions options =
                TlsOptions.defaults()
                        .authority(secured.file("ca.pem"))
                        .certificate(secured.file("client.pem"), secured.file("client.key"));
        try (ClusterLoad plain =
                        new ClusterLoad(
                                open.nodes(),
                                RaftLockClient.builder().endpoints(open.endpoints()),
                                clients,
                                callers);
                ClusterLoad tls =
                        new ClusterLoad(
                                secured.nodes(),
                                RaftLockClient.builder()
                                        .endpoints(secured.endpoints())
                                        .tls(options),
                                clients,
                                callers)) {
            if (profileSeconds > 0) {
                // The first recording makes a JVM drop its compiled code.
                TlsProfile.start(secured.nodes()).stop();
            }
            plain.run(Duration.ofSeconds(warmUpSeconds));
            tls.run(Duration.ofSeconds(warmUpSeconds));
            compare(plain, tls);
            if (profileSeconds > 0) {
                TlsProfile profile = TlsProfile.start(secured.nodes());
                tls.run(Duration.ofSeconds(profileSeconds));
                System.out.println(profile.stop());
            }
        }
    }

    private void compare(ClusterLoad plain, ClusterLoad tls) throws InterruptedException {
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "plain, cycles/s",
                                "TLS, cycles/s",
                                "ratio",
                                "plain, nodes' CPU us/cycle",
                                "TLS, nodes' CPU us/cycle"));
        double[] ratios = new double[pairs];
        for (int pair = 0; pair < pairs; pair++) {
            // Each goes first as often, in case the machine gets faster or slower.
            boolean isPlainFirst = pair % 2 == 0;
            ClusterLoad.Result first = sample(isPlainFirst ? plain : tls);
            ClusterLoad.Result second = sample(isPlainFirst ? tls : plain);
            ClusterLoad.Result without = isPlainFirst ? first : second;
            ClusterLoad.Result with = isPlainFirst ? second : first;
            ratios[pair] = with.cyclesPerSecond() / without.cyclesPerSecond();
            table.row(
                    List.of(
                            whole(without.cyclesPerSecond()),
                            whole(with.cyclesPerSecond()),
                            String.format(Locale.ROOT, "%.2f", ratios[pair]),
                            whole(without.cpuMicrosPerCycle()),
                            whole(with.cpuMicrosPerCycle())));
        }
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "%n%s%nTLS has %.2f of the plain rate with %d callers (%.2f to %.2f)%n%n",
                table.text(),
                Median.of(ratios),
                callers,
                ratios[0],
                ratios[pairs - 1]);
    }

    private ClusterLoad.Result sample(ClusterLoad load) throws InterruptedException {
        load.run(SETTLE);
        return load.run(Duration.ofSeconds(measureSeconds));
    }

    private static String whole(double value) {
        return String.format(Locale.ROOT, "%,.0f", value);
    }
}
