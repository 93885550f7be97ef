package io.raftlock.bench.redis;

import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One fault of one service, with a new client of each version. Owned by one thread. */
final class OutageRun {
    private static final Duration PAUSE_LENGTH = Duration.ofSeconds(8);
    private static final Duration OUTAGE_LENGTH = Duration.ofSeconds(10);
    private static final Duration CLIENT_BOUND = Duration.ofMinutes(2);

    enum Fault {
        KILL("leader killed"),
        PAUSE("leader paused for 8 s"),
        RESTART("rolling restart"),
        OUTAGE("outage of 10 s");

        final String label;

        Fault(String label) {
            this.label = label;
        }

        String option() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What one client found, and how many cycles its callers completed. */
    record Result(String version, long cycles, List<Finding> findings) {}

    private record Client(String version, LineProcess process, Path log) {}

    private final SentinelService service;
    private final Path folder;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> timeline = new ArrayList<>();

    /** The folder gets the logs, and its name keeps the locks of runs apart. */
    OutageRun(SentinelService service, Path folder) {
        this.service = service;
        this.folder = folder;
    }

    List<Result> run(Fault fault, List<RedissonVersion> versions)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        service.heal();
        try {
            for (RedissonVersion version : versions) {
                start(version);
            }
            clients.forEach(client -> readUntil(client, RedissonLoad.CONNECTED));
            tellAll("load");
            clients.forEach(client -> readUntil(client, RedissonLoad.LOADED));
            survive(fault);
            tellAll("release");
            return clients.stream().map(OutageRun::resultOf).toList();
        } finally {
            clients.forEach(client -> client.process().close());
            Files.write(folder.resolve("timeline"), timeline);
        }
    }

    private void start(RedissonVersion version) throws IOException {
        Path log = folder.resolve(version.name() + ".log");
        String prefix = folder.getFileName() + "/" + version.name() + "/";
        List<String> command =
                version.command(prefix, service.sentinelPorts(), service.wrappedEndpoints());
        LineProcess process = new LineProcess(command, Map.of(), Redirect.to(log.toFile()));
        clients.add(new Client(version.name(), process, log));
    }

    /**
     * Returns when every lease from before the fault has ended, so that a waiter's own timer cannot
     * pass for a wake-up, and when a watchdog that has stopped shows in the lock's TTL.
     */
    private void survive(Fault fault) throws InterruptedException {
        long leasesEndNanos = System.nanoTime() + LockLedger.LEASE.toNanos();
        note(fault.label);
        switch (fault) {
            case KILL -> {
                ServerProcess leader = service.leader();
                leader.kill();
                service.awaitSuccessor(leader);
            }
            case PAUSE -> pause(List.of(service.leader()), PAUSE_LENGTH);
            case RESTART -> service.rollingRestart();
            case OUTAGE -> pause(service.outageVictims(), OUTAGE_LENGTH);
        }
        note("fault over");
        long ttlShowsNanos =
                System.nanoTime() + LockLedger.LEASE.minus(RedissonLoad.LEAST_TTL).toNanos();
        service.heal();
        note("all servers follow one leader");
        TimeUnit.NANOSECONDS.sleep(leasesEndNanos - System.nanoTime());
        TimeUnit.NANOSECONDS.sleep(ttlShowsNanos - System.nanoTime());
    }

    private static void pause(List<? extends ServerProcess> servers, Duration length)
            throws InterruptedException {
        servers.forEach(ServerProcess::pause);
        Thread.sleep(length.toMillis());
        servers.forEach(ServerProcess::resume);
    }

    private void tellAll(String order) throws IOException {
        note(order);
        for (Client client : clients) {
            client.process().writeLine(order);
        }
    }

    private void note(String event) {
        timeline.add(LocalTime.now(ZoneId.systemDefault()) + " " + event);
    }

    private static Result resultOf(Client client) {
        List<String> lines = readUntil(client, RedissonLoad.DONE);
        String cycles = lines.get(lines.size() - 1).substring(RedissonLoad.DONE.length());
        return new Result(
                client.version(),
                Long.parseLong(cycles),
                lines.stream()
                        .filter(line -> line.startsWith(RedissonLoad.FINDING))
                        .map(line -> Finding.parse(line.substring(RedissonLoad.FINDING.length())))
                        .toList());
    }

    /** Returns the client's lines, up to and including the first that begins like that. */
    private static List<String> readUntil(Client client, String beginning) {
        String problem =
                "Redisson %s did not report \"%s\": see %s"
                        .formatted(client.version(), beginning.strip(), client.log());
        List<String> lines = new ArrayList<>();
        try {
            do {
                lines.add(
                        client.process()
                                .readLine(CLIENT_BOUND)
                                .orElseThrow(() -> new IllegalStateException(problem)));
            } while (!lines.get(lines.size() - 1).startsWith(beginning));
        } catch (TimeoutException silent) {
            throw new IllegalStateException(problem, silent);
        }
        return lines;
    }
}
