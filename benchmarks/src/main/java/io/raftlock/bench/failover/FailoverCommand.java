package io.raftlock.bench.failover;

import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.RaftLockPeer;
import io.raftlock.bench.server.CableSite;
import io.raftlock.bench.server.Leaders;
import io.raftlock.bench.server.Recipes;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Site;
import io.raftlock.client.LossReason;
import io.raftlock.client.SessionListener;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@code failover} command. */
@Command(
        name = "failover",
        mixinStandardHelpOptions = true,
        description = {
            "Lets leaders fail under clients that take and give back locks all the time, and writes"
                    + " the longest time that a client was without a grant: the median and the"
                    + " worst of all runs (results.md), all of them (rows.csv) and a plot"
                    + " (outages.svg), for raft-lock, ZooKeeper and etcd with their defaults.",
            "With --members, members of raft-lock are replaced, added and removed instead (members.md).",
            "CUT runs each server in a network namespace of its own, which takes root, ip"
                    + " (apt-get install iproute2) and nsenter; without them it is left out."
        })
public final class FailoverCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int CLIENTS = 4;
    private static final Duration SERVICE_BOUND = Duration.ofSeconds(90);
    private static final long STEADY_MILLIS = 3_000;

    /** A server that has just been started is slow, and it may be the next one to lead. */
    private static final long RESTARTED_MILLIS = 10_000;

    private static final long PAUSE_SECONDS = 10;
    private static final double NANOS_PER_SECOND = 1e9;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "which ones (default: ${DEFAULT-VALUE})",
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
            description = "how often (default: ${DEFAULT-VALUE})")
    private int runs = 20;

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
                    "for figures and the servers' data (default: benchmarks/target/failover-PID)")
    private Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .resolveSibling("failover-" + ProcessHandle.current().pid());

    private final AtomicInteger lost = new AtomicInteger();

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
        FailoverReport report = new FailoverReport(Files.createDirectories(folder));
        List<String> missing = new ArrayList<>();
        for (Fault fault : possible()) {
            for (PeerSystem system : systems) {
                if (!Leaders.areKnown(system) || Recipes.missing(system).isPresent()) {
                    System.out.printf("left out: %s%n", system.label());
                    continue;
                }
                try {
                    report.add(outages(fault, system));
                } catch (IllegalStateException e) {
                    missing.add("%s %s: %s".formatted(system, fault, e.getMessage()));
                } finally {
                    report.write();
                }
            }
        }
        System.out.printf("%n%s%s%n", report.table(), folder.resolve("results.md"));
        missing.forEach(why -> System.err.println("failover: no figures of " + why));
        return missing.isEmpty() ? 0 : FAILED;
    }

    private List<Fault> possible() throws IOException, InterruptedException {
        List<Fault> possible = new ArrayList<>(faults);
        if (possible.contains(Fault.CUT)) {
            CableSite.missing()
                    .ifPresent(
                            why -> {
                                System.out.printf("left out: %s: %s%n", Fault.CUT, why);
                                possible.remove(Fault.CUT);
                            });
        }
        return possible;
    }

    private Outages outages(Fault fault, PeerSystem system)
            throws IOException, InterruptedException {
        List<Double> seconds = gaps(fault, system);
        return new Outages(
                fault,
                system,
                seconds,
                system == PeerSystem.RAFT_LOCK ? OptionalInt.of(lost.get()) : OptionalInt.empty());
    }

    private List<Double> gaps(Fault fault, PeerSystem system)
            throws IOException, InterruptedException {
        lost.set(0);
        return switch (fault) {
            case KILL, PAUSE, STOP -> gaps(fault, system, new Site.Loopback());
            case CUT -> {
                try (CableSite site = CableSite.create()) {
                    yield gaps(fault, system, site);
                }
            }
        };
    }

    private List<Double> gaps(Fault fault, PeerSystem system, Site site)
            throws IOException, InterruptedException {
        Path own = Files.createDirectories(folder).resolve(fault + "-" + system);
        try (Servers servers = Servers.start(system, own, site)) {
            Leaders.await(system, servers);
            List<Peer> clients = new ArrayList<>();
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(client(system, servers, i));
                }
                return gaps(fault, system, servers, clients);
            } finally {
                clients.forEach(Peer::close);
            }
        }
    }

    private List<Double> gaps(Fault fault, PeerSystem system, Servers servers, List<Peer> clients)
            throws IOException, InterruptedException {
        List<Double> gaps = new ArrayList<>();
        List<Callable<PeerLock>> locks = new ArrayList<>();
        for (Peer client : clients) {
            String name = "failover/" + locks.size();
            locks.add(() -> client.lock(name));
        }
        try (GrantWatch watch = new GrantWatch(locks)) {
            for (int run = 0; run < runs; run++) {
                double gap = gap(fault, system, servers, watch) / NANOS_PER_SECOND;
                gaps.add(gap);
                System.out.printf("%s %s %d/%d: %.2f s%n", system, fault, run + 1, runs, gap);
            }
        }
        return gaps;
    }

    private static long gap(Fault fault, PeerSystem system, Servers servers, GrantWatch watch)
            throws IOException, InterruptedException {
        watch.awaitGrants(SERVICE_BOUND);
        int leader = Leaders.await(system, servers);
        TimeUnit.MILLISECONDS.sleep(STEADY_MILLIS);
        watch.forget();
        switch (fault) {
            case KILL -> servers.process(leader).kill();
            case STOP -> servers.process(leader).terminate();
            case PAUSE -> {
                servers.process(leader).pause();
                TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
                // Clients that wait for its answer without a deadline get nowhere before.
                servers.restore(leader);
            }
            case CUT -> {
                servers.cut(leader);
                TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
                servers.mend(leader);
            }
        }
        TimeUnit.MILLISECONDS.sleep(STEADY_MILLIS);
        watch.awaitGrants(SERVICE_BOUND);
        long gap = watch.longestGapNanos();
        servers.restore(leader);
        TimeUnit.MILLISECONDS.sleep(RESTARTED_MILLIS);
        return gap;
    }

    private Peer client(PeerSystem system, Servers servers, int number) {
        Peer peer = system.connect(servers.endpoints(), number);
        if (peer instanceof RaftLockPeer own) {
            own.client()
                    .addSessionListener(
                            new SessionListener() {
                                @Override
                                public void onLost(LossReason reason) {
                                    lost.incrementAndGet();
                                }
                            });
        }
        return peer;
    }
}
