package io.raftlock.bench.scale;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code raft-lock locks} as an operator would, in a process of its own. */
final class Lister {
    private static final Duration BOUND = Duration.ofMinutes(3);

    private final List<String> command;
    private final int locks;

    /**
     * @param locks how many {@link HeldLocks} has
     */
    Lister(List<String> endpoints, int locks) {
        this.locks = locks;
        command = Distribution.find().command(endpoints, "locks");
    }

    /**
     * Lists all locks, and returns how many seconds that took.
     *
     * @throws LoadFailure if the list does not have all that are held
     */
    double list() {
        // Counted by grep: to read the list would make this process collect garbage while it
        // measures.
        List<String> counted =
                new ArrayList<>(
                        List.of(
                                "bash",
                                "-o",
                                "pipefail",
                                "-c",
                                "\"$@\" | grep -cF " + HeldLocks.PREFIX,
                                "bash"));
        counted.addAll(command);
        long start = System.nanoTime();
        String output = Programs.check(BOUND, counted, "");
        if (output.lines().noneMatch(Integer.toString(locks)::equals)) {
            throw new LoadFailure(
                    "a list should have %d locks, but has %s".formatted(locks, output.strip()));
        }
        return Seconds.since(start);
    }
}
