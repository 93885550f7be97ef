package io.raftlock.bench.compare;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Servers;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.UnavailablePolicy;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The {@code bench-cached} command. */
@Command(
        name = "bench-cached",
        mixinStandardHelpOptions = true,
        description = {
            "Measures what cached locks gain and cost: one caller's rate with and without cacheFor and with Redisson, and how long another client waits for a cached lock and for a free one.",
            "Redis is taken from the PATH (apt-get install redis-server)."
        })
public final class CachedCommand implements Callable<Integer> {
    private static final Duration CACHE_TIME = Duration.ofMinutes(1);

    /** Reading the clock costs a good part of a cached cycle. */
    private static final int CYCLES_PER_CHECK = 16;

    @CommandLine.Mixin private Turns turns = new Turns(20);

    private long names;

    /** One way to lock, and its rates. */
    private record Way(String name, String meaning, PeerLock lock, Series rates) {
        Way(String name, String meaning, PeerLock lock) {
            this(name, meaning, lock, new Series());
        }
    }

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(Turns.execute(new CachedCommand(), arguments));
    }

    @Override
    public Integer call() throws Exception {
        Optional<String> missing = Recipes.missing(PeerSystem.REDISSON);
        if (missing.isPresent()) {
            throw new LoadFailure(missing.get());
        }
        Path folder = BenchCommand.newFolder();
        try (Servers redis = Servers.start(PeerSystem.REDISSON, folder.resolve("redis"));
                Servers nodes = Servers.start(PeerSystem.RAFT_LOCK, folder.resolve("raft-lock"));
                RaftLockClient caching = connect(nodes, CACHE_TIME);
                RaftLockClient plain = connect(nodes, Duration.ZERO)) {
            FirstGrant.await(
                    "raft-lock", Worker.FIRST_GRANT_BOUND, () -> useNewLock(caching, true));
            String rates;
            try (Peer redisson = PeerSystem.REDISSON.connect(redis.endpoints(), 1)) {
                rates = rates(caching, plain, redisson);
            }
            System.out.println("warming up and measuring first acquires");
            String _ = firstAcquires(caching, plain, turns.heat());
            String waits =
                    firstAcquires(caching, plain, turns.measure().multipliedBy(turns.repeats()));
            nodes.requireAlive();
            redis.requireAlive();
            System.out.printf(
                    "%nMedians; in parentheses, the interquartile range.%n%n%s%n%s", rates, waits);
        }
        return 0;
    }

    private static RaftLockClient connect(Servers nodes, Duration cacheTime) {
        return RaftLockClient.builder()
                .endpoints(String.join(",", nodes.endpoints()))
                .whenUnavailable(UnavailablePolicy.REFUSE)
                .cacheFor(cacheTime)
                .build();
    }

    private String rates(RaftLockClient caching, RaftLockClient plain, Peer redisson)
            throws Exception {
        Way redis =
                new Way(
                        PeerSystem.REDISSON.label(),
                        "two round trips to one server, which syncs once a second",
                        redisson.lock("redis"));
        List<Way> ways =
                List.of(
                        new Way(
                                "raft-lock, cached",
                                "a new token and no message; one log entry for about 4,000 cycles",
                                PeerLock.of(caching.lock("cached"))),
                        new Way(
                                "raft-lock",
                                "two log entries, each synced by a majority",
                                PeerLock.of(plain.lock("plain"))),
                        redis);
        for (Way way : ways) {
            System.out.println("warming up " + way.name);
            double _ = rate(way.lock, turns.heat());
        }
        for (int turn = 1; turn <= turns.repeats(); turn++) {
            System.out.printf("  turn %d of %d%n", turn, turns.repeats());
            for (Way way : ways) {
                way.rates.add(rate(way.lock, turns.measure()));
            }
        }
        MarkdownTable table =
                new MarkdownTable(
                        List.of("one caller", "cycles/s", "times Redisson", "what a cycle is"));
        for (Way way : ways) {
            table.row(
                    List.of(
                            way.name,
                            way.rates.text(0),
                            way.rates.over(redis.rates).text(2),
                            way.meaning));
        }
        return table.text();
    }

    private static double rate(PeerLock lock, Duration time) throws Exception {
        long start = System.nanoTime();
        long cycles = 0;
        while (cycles % CYCLES_PER_CHECK != 0 || System.nanoTime() - start < time.toNanos()) {
            lock.acquire();
            lock.release();
            cycles++;
        }
        return cycles * 1e9 / (System.nanoTime() - start);
    }

    private String firstAcquires(RaftLockClient caching, RaftLockClient other, Duration time) {
        Series free = new Series();
        Series cached = new Series();
        long start = System.nanoTime();
        do {
            free.add(microsToLock(other.lock(useNewLock(caching, false))));
            cached.add(microsToLock(other.lock(useNewLock(caching, true))));
        } while (System.nanoTime() - start < time.toNanos());
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "another client's first acquire",
                                "p50, microseconds",
                                "times free"));
        table.row(List.of("of a free lock", free.text(0), ""));
        table.row(
                List.of(
                        "of a cached lock that is not in use",
                        cached.text(0),
                        Series.format(cached.median() / free.median(), 2)));
        return table.text();
    }

    /** Returns the name of a lock that the client has just used, and left cached or free. */
    private String useNewLock(RaftLockClient client, boolean isCached) {
        String name = "first/" + names++;
        client.lock(name)
                .acquire(AcquireOptions.defaults().cacheFor(isCached ? CACHE_TIME : Duration.ZERO))
                .release();
        if (client.describe(name).filter(LockInfo::isCached).isPresent() != isCached) {
            throw new LoadFailure(
                    "the lock %s is not %s after its release"
                            .formatted(name, isCached ? "cached" : "free"));
        }
        return name;
    }

    private static double microsToLock(DistributedLock lock) {
        long start = System.nanoTime();
        lock.lock();
        try {
            return (System.nanoTime() - start) / 1e3;
        } finally {
            lock.unlock();
        }
    }
}
