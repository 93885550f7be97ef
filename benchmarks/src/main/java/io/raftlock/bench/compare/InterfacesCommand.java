package io.raftlock.bench.compare;

import io.raftlock.bench.interfaces.Interface;
import io.raftlock.bench.interfaces.Systems;
import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadRun;
import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.bench.load.Meter;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerCycle;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Servers;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** The {@code bench-interfaces} command. */
@Command(
        name = "bench-interfaces",
        mixinStandardHelpOptions = true,
        description = {
            "Measures each type of lock through each interface that offers it, in turns with its nearest peer. It does so first with few locks held, and then with many.",
            "It needs redis-server, etcd and etcdctl on the PATH."
        })
public final class InterfacesCommand implements Callable<Integer> {
    private static final Duration WARM_UP = Duration.ofMillis(100);

    @Mixin private Turns turns = new Turns(3);

    @Option(
            names = "--callers",
            paramLabel = "N",
            converter = Turns.Positive.class,
            description =
                    "callers, each with a lock of its own; commands have one (default: ${DEFAULT-VALUE})")
    private int callers = 16;

    @Option(
            names = "--held",
            paramLabel = "N",
            converter = Turns.Positive.class,
            description =
                    "other locks that are held in the second half (default: ${DEFAULT-VALUE})")
    private int held = 100_000;

    @Option(
            names = "--only",
            paramLabel = "TEXT",
            description = "measure only the interfaces whose label contains this text")
    private String only = "";

    @Option(names = "--launcher", required = true, hidden = true)
    private Path launcher = Path.of("");

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(Turns.execute(new InterfacesCommand(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!List.of("redis-server", "etcd", "etcdctl").stream().allMatch(Recipes::onPath)) {
            throw new LoadFailure(
                    "a peer is not on the PATH: apt-get install redis-server etcd-server etcd-client");
        }
        Path folder = BenchCommand.newFolder();
        try (Servers nodes = Servers.start(PeerSystem.RAFT_LOCK, folder.resolve("raft-lock"));
                Servers redis = Servers.start(PeerSystem.REDIS_FSYNC, folder.resolve("redis"));
                Servers etcd = Servers.start(PeerSystem.ETCD, folder.resolve("etcd"))) {
            System.out.print(table(new Systems(nodes, redis, etcd, launcher)));
        }
        return 0;
    }

    private String table(Systems systems) throws InterruptedException {
        List<Systems.Match> matches =
                systems.matches().stream().filter(match -> match.label().contains(only)).toList();
        for (Systems.Match match : matches) {
            System.out.println("warming up " + match.label() + ", " + typeOf(match));
            rate(systems, match, match.ours(), turns.heat());
            rate(systems, match, match.peer(), turns.heat());
        }
        List<List<String>> few = compare(systems, matches);
        systems.hold(held);
        List<List<String>> many = compare(systems, matches);
        if (!systems.isHolding()) {
            throw new LoadFailure("the held locks were lost");
        }
        MarkdownTable table =
                new MarkdownTable(
                        List.of(
                                "interface",
                                "lock",
                                "peer",
                                "few held",
                                "peer",
                                "ratio",
                                "%,d held".formatted(held),
                                "peer",
                                "ratio"));
        for (int at = 0; at < matches.size(); at++) {
            Systems.Match match = matches.get(at);
            List<String> row =
                    new ArrayList<>(List.of(match.label(), typeOf(match), match.peerLabel()));
            row.addAll(few.get(at));
            row.addAll(many.get(at));
            table.row(row);
        }
        return "%nCycles per second, as medians of %d pairs.%n%n%s"
                .formatted(turns.repeats(), table.text());
    }

    private static String typeOf(Systems.Match match) {
        return match.type().name().toLowerCase(Locale.ROOT);
    }

    /** Each repeat visits all rows, so that they are equally warm. */
    private List<List<String>> compare(Systems systems, List<Systems.Match> matches)
            throws InterruptedException {
        record Rates(Systems.Match match, Series ours, Series peer) {}
        List<Rates> rows =
                matches.stream()
                        .map(match -> new Rates(match, new Series(), new Series()))
                        .toList();
        for (int repeat = 0; repeat < turns.repeats(); repeat++) {
            System.out.printf("repeat %d of %d%n", repeat + 1, turns.repeats());
            for (Rates row : rows) {
                for (boolean isOurs : List.of(repeat % 2 == 0, repeat % 2 != 0)) {
                    Interface way = isOurs ? row.match.ours() : row.match.peer();
                    (isOurs ? row.ours : row.peer)
                            .add(rate(systems, row.match, way, turns.measure()));
                }
            }
        }
        return rows.stream()
                .map(
                        row ->
                                List.of(
                                        Series.format(
                                                row.ours.median(), row.match.isProcess() ? 1 : 0),
                                        Series.format(row.peer.median(), 0),
                                        Series.format(row.ours.over(row.peer).median(), 2)))
                .toList();
    }

    private double rate(Systems systems, Systems.Match match, Interface way, Duration time)
            throws InterruptedException {
        Function<String, PeerCycle> locks =
                name -> way.lock(match.type(), typeOf(match) + "/" + name);
        if (match.isProcess()) {
            return processRate(locks.apply("job"), time);
        }
        Meter.Measurement measured =
                new LoadRun(Cell.closed(Cell.Mode.BLOCKING, callers), Worker.QUIET)
                        .run(List.of(new Cycles(locks)), WARM_UP, time);
        systems.forgetLocks();
        return measured.cyclesPerSecond();
    }

    /** Times whole processes, since one may outlast the turn. */
    private static double processRate(PeerCycle lock, Duration time) {
        long startNanos = System.nanoTime();
        int count = 0;
        try {
            for (; System.nanoTime() - startNanos < time.toNanos(); count++) {
                lock.run(() -> {});
            }
        } catch (Exception failure) {
            throw new LoadFailure("a command failed", failure);
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    private record Cycles(Function<String, PeerCycle> locks) implements Peer {
        @Override
        public PeerCycle cycle(String name) {
            return locks.apply(name);
        }

        @Override
        public PeerLock lock(String name) {
            throw new UnsupportedOperationException("it holds locks only while a task runs");
        }

        @Override
        public void close() {}
    }
}
