package io.raftlock.bench.redis;

import io.raftlock.bench.load.OneLine;
import io.raftlock.bench.redis.OutageRun.Fault;
import io.raftlock.bench.redis.OutageRun.Result;
import io.raftlock.harness.cluster.Distribution;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Counts what Redisson's users notice of faults, on raft-lock and on Redis with Sentinel. */
@Command(
        name = "redisson-outages",
        mixinStandardHelpOptions = true,
        description =
                "Runs several versions of Redisson through faults of raft-lock and of Redis with Sentinel, and counts exceptions, late wake-ups, surplus holds, lost locks and overlaps. Each fault and repeat takes about 50 s. Exits with 1 after an overlap on raft-lock, or if a run fails.")
public final class OutagesCommand implements Callable<Integer> {
    private static final String RAFT_LOCK = "raft-lock";
    private static final String WRAPPER = "wrapper";
    private static final String REDIS = "redis";
    private static final int FAILED = 1;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            defaultValue = RAFT_LOCK + "," + WRAPPER + "," + REDIS,
            description =
                    "systems to run side by side: raft-lock's Redis port, raft-lock through the wrapper, or Redis (default: ${DEFAULT-VALUE})")
    private Set<String> systems = new LinkedHashSet<>();

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            defaultValue = "kill,pause,restart,outage",
            description = "faults to inject (default: ${DEFAULT-VALUE})")
    private Set<Fault> faults = new LinkedHashSet<>();

    @Option(
            names = "--versions",
            split = ",",
            paramLabel = "VERSION",
            defaultValue = "3.17.7,3.34.1,3.52.0,4.8.0",
            description = "versions of Redisson (default: ${DEFAULT-VALUE})")
    private Set<String> versionNames = new LinkedHashSet<>();

    @Option(names = "--repeats", description = "runs of each fault (default: ${DEFAULT-VALUE})")
    private int repeats = 5;

    @Option(
            names = "--distribution",
            paramLabel = "DIR",
            description = "the jar and lib of another build of the server")
    private @Nullable Path distribution;

    @Option(names = "--verbose", description = "print the kinds of exceptions after each run")
    private boolean verbose;

    private final Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .toAbsolutePath()
                    .resolveSibling("redisson-outages-" + ProcessHandle.current().pid());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, SentinelService> services = new LinkedHashMap<>();
    private final List<RedissonVersion> versions = new ArrayList<>();
    private final OutageReport report = new OutageReport();

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new OutagesCommand())
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (repeats < 1) {
            return complain("--repeats must be at least 1", ExitCode.USAGE);
        }
        if (!Set.of(RAFT_LOCK, WRAPPER, REDIS).containsAll(systems)) {
            return complain("--systems takes any of raft-lock, wrapper and redis", ExitCode.USAGE);
        }
        if (!versionNames.stream().allMatch(name -> name.matches("\\d+\\.\\d+\\.\\d+"))) {
            return complain("--versions takes full versions, such as 3.52.0", ExitCode.USAGE);
        }
        try {
            prepare();
        } catch (IllegalStateException failure) {
            return complain(OneLine.of(failure), FAILED);
        }
        boolean complete = true;
        for (int repeat = 1; repeat <= repeats; repeat++) {
            for (Fault fault : faults) {
                complete &= runSideBySide(fault, repeat);
            }
        }
        Files.writeString(folder.resolve("results.md"), report.table());
        System.out.print("\n" + report.table());
        if (report.hasOverlap(RAFT_LOCK) || report.hasOverlap(WRAPPER)) {
            return complain("a lock on raft-lock had two holders: see " + folder, FAILED);
        }
        return complete ? 0 : complain("some runs failed and are not counted: see above", FAILED);
    }

    private void prepare() throws IOException {
        if (distribution != null) {
            System.setProperty(Distribution.FOLDER_PROPERTY, distribution.toString());
        }
        for (String system : systems) {
            Path own = folder.resolve(system);
            SentinelService service =
                    system.equals(REDIS)
                            ? new RedisSentinels(own)
                            : new RaftLockSentinels(own, system.equals(WRAPPER));
            Runtime.getRuntime().addShutdownHook(new Thread(service::close));
            services.put(system, service);
            System.out.println(system + ": " + service.description());
        }
        Path load = RedissonVersion.copyLoad(folder);
        for (String name : versionNames) {
            versions.add(RedissonVersion.fetch(name, folder.resolveSibling("redisson"), load));
        }
        System.out.println("Logs: " + folder);
        services.values().forEach(SentinelService::heal);
    }

    /** Returns false if a run failed. */
    private boolean runSideBySide(Fault fault, int repeat) throws InterruptedException {
        Map<String, Future<List<Result>>> runs = new LinkedHashMap<>();
        services.forEach(
                (system, service) -> {
                    Path logs = folder.resolve(system + "-" + fault.option() + "-" + repeat);
                    OutageRun run = new OutageRun(service, logs);
                    runs.put(system, threads.submit(() -> run.run(fault, versions)));
                });
        boolean complete = true;
        for (Map.Entry<String, Future<List<Result>>> run : runs.entrySet()) {
            String title = "%s, %s, run %d".formatted(run.getKey(), fault.label, repeat);
            try {
                for (Result result : run.getValue().get()) {
                    report.add(run.getKey(), fault, result);
                    print(title, result);
                }
            } catch (ExecutionException failure) {
                System.err.println(title + " failed: " + OneLine.of(failure));
                complete = false;
            }
        }
        // On a busy machine, calls time out for reasons other than the fault.
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        System.out.printf(Locale.ROOT, "load average: %.1f%n", load);
        return complete;
    }

    private void print(String title, Result result) {
        System.out.printf(
                "%s, Redisson %s: %d cycles, %d findings%n",
                title, result.version(), result.cycles(), result.findings().size());
        if (verbose) {
            OutageReport.causes(result).forEach(System.out::println);
        }
    }

    private static int complain(String problem, int exitCode) {
        System.err.println("redisson-outages: " + problem);
        return exitCode;
    }
}
