package io.raftlock.bench.redis;

import io.raftlock.bench.load.Median;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Recipes;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.cluster.ProcessCluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Compares one lock library on this build's Redis port with Redis, or with another build. */
@Command(
        name = "redis-rates",
        mixinStandardHelpOptions = true,
        description =
                "Measures Redisson's rate and wake-up time on the leader of three nodes and on one Redis that syncs every write, in alternating pairs. Each caller has a lock of its own.")
public final class RatesCommand implements Callable<Integer> {
    private static final List<Integer> CALLERS = List.of(1, 16, 64);
    private static final int WAKE_UPS = 5;
    private static final long SUBSCRIBE_MILLIS = 30;

    @Option(names = "--jedis", description = "use SET NX with Jedis, which has no wake-ups")
    private boolean usesJedis;

    @Option(names = "--pairs", description = "number of pairs (default: ${DEFAULT-VALUE})")
    private int pairs = 15;

    @Option(
            names = "--heat",
            paramLabel = "SECONDS",
            description = "warm-up time for each side (default: ${DEFAULT-VALUE})")
    private long heatSeconds = 60;

    @Option(
            names = "--measure",
            paramLabel = "MILLIS",
            description = "length of each measurement (default: ${DEFAULT-VALUE})")
    private long measureMillis = 700;

    @Option(
            names = "--against",
            paramLabel = "DIR",
            description = "the jar and lib of another build, in place of Redis")
    private @Nullable Path otherBuild;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Peer, List<PeerLock>> locks = new HashMap<>();

    private interface Measurement {
        double of(Peer client) throws Exception;
    }

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new RatesCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (pairs < 1 || measureMillis < 1) {
            System.err.println("redis-rates: --pairs and --measure must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path folder =
                Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                        .resolveSibling("redis-rates");
        try (Replicas ownServers = startNodes(folder.resolve("own"));
                Replicas otherServers = startOther(folder.resolve("other"));
                Peer own = connect(ownServers);
                Peer other = connect(otherServers)) {
            for (long second = 0; second < heatSeconds; second++) {
                for (Peer client : List.of(own, other)) {
                    double _ = rate(client, second % 2 == 0 ? 16 : 64, 1_000);
                }
            }
            for (int callers : CALLERS) {
                compare(
                        callers + " callers, cycles/s",
                        own,
                        other,
                        client -> rate(client, callers, measureMillis));
            }
            if (!usesJedis) {
                compare("wake-up, ms", own, other, this::wakeUpMillis);
            }
        }
        return 0;
    }

    private static Replicas startNodes(Path folder) {
        return start(
                new RaftLockNodes(
                        ProcessCluster.layOut(folder, 3, List.of(), Recipes.DEFAULT_NODE)));
    }

    private Replicas startOther(Path folder) throws IOException {
        if (otherBuild != null) {
            System.setProperty(Distribution.FOLDER_PROPERTY, otherBuild.toString());
            return startNodes(folder);
        }
        Replicas redis = start(new RedisPair(folder));
        redis.stopReplica();
        return redis;
    }

    private static Replicas start(Replicas servers) {
        Runtime.getRuntime().addShutdownHook(new Thread(servers::close));
        servers.heal();
        return servers;
    }

    private Peer connect(Replicas servers) {
        PeerSystem library = usesJedis ? PeerSystem.REDIS : PeerSystem.REDISSON;
        return library.connect(List.of("127.0.0.1:" + servers.port()), 0);
    }

    private void compare(String what, Peer own, Peer other, Measurement measurement)
            throws Exception {
        List<Double> ownFigures = new ArrayList<>();
        List<Double> otherFigures = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int pair = 0; pair < pairs; pair++) {
            ownFigures.add(measurement.of(own));
            otherFigures.add(measurement.of(other));
            ratios.add(ownFigures.get(pair) / otherFigures.get(pair));
        }
        System.out.printf(
                Locale.ROOT,
                "%s: this build %.1f, %s %.1f, median ratio %.2f%n",
                what,
                Median.of(ownFigures),
                otherBuild == null ? "Redis" : otherBuild,
                Median.of(otherFigures),
                Median.of(ratios));
    }

    private double rate(Peer client, int callers, long millis) throws Exception {
        long beganNanos = System.nanoTime();
        long endNanos = beganNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Callable<Integer>> loops = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            PeerLock lock = lockOf(client, caller);
            loops.add(() -> cycleUntil(lock, endNanos));
        }
        long cycles = 0;
        for (Future<Integer> loop : threads.invokeAll(loops)) {
            cycles += loop.get();
        }
        return cycles * 1e9 / (System.nanoTime() - beganNanos);
    }

    private PeerLock lockOf(Peer client, int caller) throws Exception {
        List<PeerLock> known = locks.computeIfAbsent(client, any -> new ArrayList<>());
        while (known.size() <= caller) {
            known.add(client.lock("rate/" + known.size()));
        }
        return known.get(caller);
    }

    private static int cycleUntil(PeerLock lock, long endNanos) throws Exception {
        int cycles = 0;
        do {
            lock.acquire();
            lock.release();
            cycles++;
        } while (System.nanoTime() - endNanos < 0);
        return cycles;
    }

    /** Returns the time from the start of an unlock until a waiting thread has the lock. */
    private double wakeUpMillis(Peer client) throws Exception {
        PeerLock lock = lockOf(client, 0);
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < WAKE_UPS; i++) {
            lock.acquire();
            Future<Long> grantedNanos =
                    threads.submit(
                            () -> {
                                lock.acquire();
                                long nowNanos = System.nanoTime();
                                lock.release();
                                return nowNanos;
                            });
            Thread.sleep(SUBSCRIBE_MILLIS);
            long releasedNanos = System.nanoTime();
            lock.release();
            millis.add((grantedNanos.get(1, TimeUnit.MINUTES) - releasedNanos) / 1e6);
        }
        return Median.of(millis);
    }
}
