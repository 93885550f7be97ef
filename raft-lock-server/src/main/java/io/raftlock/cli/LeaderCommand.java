package io.raftlock.cli;

import io.raftlock.server.ExitCode;

import picocli.CommandLine.Mixin;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** A command that asks the leader, and prints text or JSON. */
abstract class LeaderCommand implements Callable<Integer> {
    @Mixin Cluster cluster = new Cluster();

    @Mixin Output output = new Output();

    /** Returns the exit code. */
    abstract int run(LeaderCalls leader) throws InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        try (LeaderCalls leader = cluster.leader()) {
            return run(leader);
        }
    }

    /** Returns the text of an option, if a request has room for it. */
    static String fitting(String option, String text, int maxBytes) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s: found %d bytes, expected at most %d".formatted(option, bytes, maxBytes));
        }
        return text;
    }
}
