package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Names that are locked and unlocked once each: nothing is to be left of them but a bounded
 * history, which still has a lock that was lost before.
 */
record NamesScenario(int names) implements Scenario {
    private static final Duration BOUND = Duration.ofMinutes(30);
    private static final Duration COMMAND_BOUND = Duration.ofMinutes(1);
    private static final long SETTLE_SECONDS = 20;
    private static final double BYTES_PER_MIB = 1 << 20;
    private static final int STEPS = 5;
    private static final String LOST = "nightly";

    @Override
    public String name() {
        return "names";
    }

    @Override
    public void run(Nodes nodes, Report report) throws IOException, InterruptedException {
        Report.Part part = report.part(name(), names);
        int follower = nodes.aFollower();
        try (Clients clients = new Clients(nodes)) {
            lose(clients);
            footprint(part, nodes, follower, "before");
            double seconds = 0;
            for (int step = 1; step <= STEPS; step++) {
                long start = System.nanoTime();
                ManyLocks.each(
                        namesAfter(step - 1),
                        namesAfter(step),
                        i -> clients.of(i).lock("once/" + i),
                        LockGrant::releaseAsync,
                        BOUND);
                seconds += Seconds.since(start);
                footprint(part, nodes, follower, "at " + namesAfter(step));
            }
            part.add("cycles a second", names / seconds, "");
            part.add("time for history", seconds(nodes, "LOST, time limit", "history", LOST), "s");
            part.add("time for top", seconds(nodes, "once/", "top"), "s");
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            footprint(part, nodes, follower, "after");
        }
    }

    private int namesAfter(int step) {
        return (int) ((long) names * step / STEPS);
    }

    private static void lose(Clients clients) {
        LockGrant _ =
                clients.of(0)
                        .lock(LOST)
                        .acquire(AcquireOptions.defaults().maxHold(Duration.ofSeconds(2)));
        clients.of(1).lock(LOST).acquire().release();
    }

    /** Runs a command of {@code raft-lock}, and returns how long it took with its JVM's start. */
    private static double seconds(Nodes nodes, String expected, String... arguments) {
        List<String> command = Distribution.find().command(nodes.endpoints(), arguments);
        long start = System.nanoTime();
        String output = Programs.check(COMMAND_BOUND, command, "");
        if (!output.contains(expected)) {
            throw new LoadFailure(
                    "%s should print \"%s\": %s".formatted(arguments[0], expected, output));
        }
        return Seconds.since(start);
    }

    private static void footprint(Report.Part part, Nodes nodes, int node, String when)
            throws IOException, InterruptedException {
        NodeDisk disk = nodes.disk(node);
        part.add(
                "heap of a follower " + when, nodes.meter(node).heapBytes() / BYTES_PER_MIB, "MiB");
        part.add("disk of a follower " + when, disk.bytes() / BYTES_PER_MIB, "MiB");
        part.add("history of a follower " + when, disk.historyBytes() / BYTES_PER_MIB, "MiB");
    }
}
