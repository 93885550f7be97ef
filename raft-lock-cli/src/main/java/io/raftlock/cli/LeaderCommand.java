package io.raftlock.cli;

import picocli.CommandLine.Mixin;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** The base class of commands that send requests to the leader and print text or JSON. */
abstract class LeaderCommand implements Callable<Integer> {
    @Mixin ConnectionOptions cluster;

    @Mixin Output output;

    /** Runs the command, and returns its exit code. */
    abstract int run(LeaderCalls leader) throws InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            return run(leader);
        }
    }

    /**
     * Returns an option's value after checking that its UTF-8 encoding fits in {@code maxBytes}.
     */
    static String requireMaxBytes(String option, String text, int maxBytes) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes) {
            throw new CommandException(
                    "%s: found %d bytes, expected at most %d".formatted(option, bytes, maxBytes));
        }
        return text;
    }
}
