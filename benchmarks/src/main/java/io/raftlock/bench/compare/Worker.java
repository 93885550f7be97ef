package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.LoadRun;
import io.raftlock.bench.load.MeasurementText;
import io.raftlock.bench.load.OneLine;
import io.raftlock.bench.load.Parent;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * The program that puts load on one system and its variants, a process of its own for each: no
 * system's client runs in a virtual machine that another one's has warmed up or littered. It heats
 * the system, and then runs each cell that it is told, until the program that started it ends it.
 */
@Command(name = "worker")
public final class Worker implements Callable<Integer> {
    /** How long servers that have just been started may take until they give a lock. */
    static final Duration FIRST_GRANT_BOUND = Duration.ofSeconds(60);

    /** For the progress of what is over in seconds. */
    static final PrintStream QUIET =
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

    private static final int FAILED = 1;

    private final Parent parent = Parent.watch();

    /** A system, and then its variants. */
    @Option(names = "--systems", required = true, split = ",")
    private List<PeerSystem> systems = List.of();

    @Option(names = "--endpoints", required = true, split = ",")
    private List<String> endpoints = List.of();

    @Option(names = "--clients", required = true)
    private int clientCount;

    @Option(names = "--heat", required = true)
    private Duration heat = Duration.ZERO;

    @Option(names = "--warm-up", required = true)
    private Duration warmUp = Duration.ZERO;

    @Option(names = "--measure", required = true)
    private Duration measure = Duration.ZERO;

    /** Runs it; it ends by itself only if it fails. */
    public static void main(String[] arguments) {
        // The clients are not closed: some take long, and keep threads that are not daemons.
        System.exit(new CommandLine(new Worker()).execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            Map<PeerSystem, List<Peer>> clients = new EnumMap<>(PeerSystem.class);
            for (PeerSystem system : systems) {
                clients.put(system, heated(system));
            }
            System.out.println(LoadProcess.READY);
            while (true) {
                String[] turn = parent.line().split(" ", -1);
                List<Peer> own = Objects.requireNonNull(clients.get(PeerSystem.valueOf(turn[0])));
                Cell cell = Cell.parse(turn[1]);
                System.out.println(
                        LoadProcess.MEASURED
                                + MeasurementText.of(
                                        new LoadRun(cell, QUIET).run(own, warmUp, measure)));
            }
        } catch (LoadFailure e) {
            System.out.println(LoadProcess.FAILURE + OneLine.of(e));
            return FAILED;
        }
    }

    private List<Peer> heated(PeerSystem system) throws InterruptedException {
        FirstGrant.await(system.label(), FIRST_GRANT_BOUND, () -> takeLock(system));
        List<Peer> clients = new ArrayList<>();
        for (int i = 1; i <= clientCount; i++) {
            clients.add(system.connect(endpoints, i));
        }
        List<Cell> parts = heat.isZero() ? List.of() : WarmUp.of(system);
        for (Cell part : parts) {
            new LoadRun(part, System.err)
                    .run(
                            clients,
                            WarmUp.length(system, heat).dividedBy(parts.size()),
                            Duration.ZERO);
        }
        return clients;
    }

    private void takeLock(PeerSystem system) throws Exception {
        try (Peer peer = system.connect(endpoints, 0)) {
            PeerLock lock = peer.lock("load/first");
            lock.acquire();
            lock.release();
        }
    }
}
