package io.raftlock.bench.redis;

import io.raftlock.harness.cluster.Distribution;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/** Measures what polling a held Redis key costs the log and other clients. */
@Command(
        name = "redis-pollers",
        mixinStandardHelpOptions = true,
        description =
                "Polls one held key through the Redis ports of three nodes. Each turn measures a bystander alone, then the log entries with only the pollers, then the bystander beside them. Turn 0 is the warm-up.")
public final class PollersCommand implements Callable<Integer> {
    private static final String KEY = "polled";
    private static final SetParams IF_FREE = SetParams.setParams().nx().ex(600);
    private static final long SETTLE_MILLIS = 1_000;

    @Option(names = "--pollers", description = "connections (default: ${DEFAULT-VALUE})")
    private int count = 1_000;

    @Option(
            names = "--interval",
            paramLabel = "MILLIS",
            description = "interval between polls on a connection (default: ${DEFAULT-VALUE})")
    private long intervalMillis = 100;

    @Option(names = "--turns", description = "turns per build (default: ${DEFAULT-VALUE})")
    private int turns = 5;

    @Option(
            names = "--measure",
            paramLabel = "MILLIS",
            description = "length of each measurement (default: ${DEFAULT-VALUE})")
    private long measureMillis = 3_000;

    @Option(
            names = "--against",
            paramLabel = "DIR",
            description = "the jar and lib of another build, which takes turns with this one")
    private List<Path> others = new ArrayList<>();

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PollersCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path folder =
                Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                        .resolveSibling("redis-pollers");
        Map<String, RaftLockNodes> builds = new LinkedHashMap<>();
        try {
            builds.put("this build", start(folder.resolve("0")));
            for (Path other : others) {
                System.setProperty(Distribution.FOLDER_PROPERTY, other.toString());
                builds.put(other.toString(), start(folder.resolve("" + builds.size())));
            }
            for (int turn = 0; turn <= turns; turn++) {
                for (Map.Entry<String, RaftLockNodes> build : builds.entrySet()) {
                    System.out.printf(
                            "turn %d, %s: %s%n", turn, build.getKey(), measure(build.getValue()));
                }
            }
        } finally {
            builds.values().forEach(RaftLockNodes::close);
        }
        return 0;
    }

    private static RaftLockNodes start(Path folder) {
        RaftLockNodes nodes = new RaftLockNodes(folder);
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
        nodes.heal();
        return nodes;
    }

    private String measure(RaftLockNodes nodes) throws IOException, InterruptedException {
        try (Jedis bystander = Replicas.connect(nodes.port())) {
            String alone = latencies(bystander);
            bystander.del(KEY);
            bystander.set(KEY, "holder", IF_FREE);
            try (Pollers pollers =
                    new Pollers(nodes.ports(), count, KEY, Duration.ofMillis(intervalMillis))) {
                Thread.sleep(SETTLE_MILLIS);
                long index = nodes.appliedIndex();
                long polls = pollers.answered();
                long beganNanos = System.nanoTime();
                Thread.sleep(measureMillis);
                long entries = nodes.appliedIndex() - index;
                double seconds = (System.nanoTime() - beganNanos) / 1e9;
                return String.format(
                        Locale.ROOT,
                        "%.0f polls/s, %.1f log entries/s; bystander %s, alone %s",
                        (pollers.answered() - polls) / seconds,
                        entries / seconds,
                        latencies(bystander),
                        alone);
            }
        }
    }

    /** Locks and unlocks a free key, and describes how long the acquires took. */
    private String latencies(Jedis bystander) {
        List<Long> nanos = new ArrayList<>();
        long endNanos = System.nanoTime() + Duration.ofMillis(measureMillis).toNanos();
        do {
            long beganNanos = System.nanoTime();
            if (bystander.set("free", "bystander", IF_FREE) == null) {
                throw new IllegalStateException("the bystander's key is held");
            }
            nanos.add(System.nanoTime() - beganNanos);
            bystander.del("free");
        } while (System.nanoTime() - endNanos < 0);
        Collections.sort(nanos);
        return String.format(
                Locale.ROOT,
                "median %.1f ms, p99 %.1f ms (%d acquires)",
                nanos.get(nanos.size() / 2) / 1e6,
                nanos.get(nanos.size() * 99 / 100) / 1e6,
                nanos.size());
    }
}
