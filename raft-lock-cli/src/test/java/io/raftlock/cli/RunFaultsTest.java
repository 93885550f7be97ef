package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.server.Effort;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.WireTap;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * No process of a command is alive when the next owner is granted its lock. {@code
 * -Drun.rounds=100} sets the rounds of each fault, and {@code -Drun.faults=CUT,KILL} chooses among
 * them.
 */
class RunFaultsTest {
    private static final int ROUNDS = Integer.getInteger("run.rounds", Effort.scale(1));
    private static final int ROUNDS_AT_ONCE = 16;

    /** The first ignores SIGTERM, so only the last deadline ends it. */
    private static final List<String> SCRIPTS =
            List.of("trap '' TERM; sleep 600 & sleep 600", "sleep 600 & sleep 600");

    private enum Fault {
        CUT,
        KILL,
        PAUSE,
        KILL_WATCHDOG
    }

    /**
     * How many processes were alive at the next grant, and how long before it the last had ended.
     */
    private record Round(long survivors, long marginMillis) {}

    @TempDir private Path folder;

    /** More JVMs that start at once would starve those that have to renew their leases. */
    private final Semaphore starts = new Semaphore(3);

    @Test
    void noProcessIsAliveWhenTheNextOwnerIsGranted() throws Exception {
        int port = TestPorts.unused();
        ExecutorService threads = Executors.newFixedThreadPool(ROUNDS_AT_ONCE);
        // Clients learn the advertised address, which must not be a way around their cable.
        try (WireTap advertised = WireTap.to(port);
                LocalCluster node =
                        LocalCluster.in(folder)
                                .behindProxy(0, "127.0.0.1:" + port, advertised.address())
                                .start();
                RaftLockClient next = node.client("next")) {
            advertised.cut();
            Map<Fault, List<Future<Round>>> rounds = new EnumMap<>(Fault.class);
            for (Fault fault : faults()) {
                rounds.put(
                        fault,
                        IntStream.range(0, ROUNDS)
                                .mapToObj(
                                        number ->
                                                threads.submit(
                                                        () -> round(fault, number, port, next)))
                                .toList());
            }
            for (Fault fault : rounds.keySet()) {
                check(fault, rounds.get(fault));
            }
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(Patience.SECONDS, TimeUnit.SECONDS);
        }
    }

    private static List<Fault> faults() {
        String chosen = System.getProperty("run.faults");
        return chosen == null
                ? List.of(Fault.values())
                : Stream.of(chosen.split(",")).map(Fault::valueOf).toList();
    }

    private static void check(Fault fault, List<Future<Round>> rounds) throws Exception {
        long survivors = 0;
        long leastMillis = Long.MAX_VALUE;
        for (Future<Round> round : rounds) {
            survivors += round.get().survivors();
            leastMillis = Math.min(leastMillis, round.get().marginMillis());
        }
        System.out.printf(
                "%s: %d rounds, %d processes alive at the next grant, least margin %d ms%n",
                fault, rounds.size(), survivors, leastMillis);
        assertThat(survivors).as(fault.name()).isZero();
    }

    private Round round(Fault fault, int number, int port, RaftLockClient next) throws Exception {
        String lock = fault + "-" + number;
        starts.acquire();
        try (WireTap cable = WireTap.to(port);
                RunProcess run =
                        new RunProcess(
                                folder, cable.address(), lock, "10s", SCRIPTS.get(number % 2))) {
            List<ProcessHandle> job;
            try {
                job = run.awaitSleeps(2);
            } finally {
                starts.release();
            }
            ProcessHandle watchdog = run.watchdog();
            ProcessHandle jvm = run.jvm();
            AtomicLong endedNanos = new AtomicLong();
            CompletableFuture<Round> granted =
                    next.lock(lock)
                            .acquireAsync()
                            .thenApply(
                                    grant -> {
                                        Round round =
                                                new Round(
                                                        job.stream()
                                                                .filter(RunProcess::runs)
                                                                .count(),
                                                        endedNanos.get() == 0
                                                                ? 0
                                                                : TimeUnit.NANOSECONDS.toMillis(
                                                                        System.nanoTime()
                                                                                - endedNanos
                                                                                        .get()));
                                        grant.releaseAsync();
                                        return round;
                                    });
            // At different points between two keep-alives.
            Thread.sleep(number * 370L % 3_000);
            assertThat(job).filteredOn(RunProcess::runs).hasSizeGreaterThanOrEqualTo(2);
            switch (fault) {
                case CUT -> cable.cut();
                case KILL -> jvm.destroyForcibly();
                case PAUSE -> Programs.signal(jvm.pid(), "STOP");
                case KILL_WATCHDOG -> watchdog.destroyForcibly();
            }
            Await.until(
                    "the end of the command",
                    Patience.LONG,
                    () -> granted.isDone() || job.stream().noneMatch(RunProcess::runs));
            endedNanos.set(System.nanoTime());
            Round round = granted.get(Patience.SECONDS, TimeUnit.SECONDS);
            if (fault == Fault.PAUSE) {
                Programs.signal(jvm.pid(), "CONT");
            }
            assertThat(run.exitCode()).as(run::errors).isEqualTo(fault == Fault.KILL ? 137 : 76);
            Await.until("the end of the watchdog", Patience.LONG, () -> !RunProcess.runs(watchdog));
            return round;
        }
    }
}
