package io.raftlock.server.redis;

import java.util.List;

/**
 * Answers {@code WAIT} and {@code WAITAOF}. There is nothing to wait for, but Redisson probes them,
 * and the answer decides how it sends its lock scripts.
 *
 * <p>Versions 3.26 to 3.45 probe {@code WAIT} alone, once for the whole JVM, so an error would stop
 * their locks on Redis from waiting for replicas. Later versions probe both in one pipeline, for
 * each client. If either works, they resend acquires after a timeout, and each copy counts.
 */
final class ReplicaWait {
    private ReplicaWait() {}

    static Reply reply(String command, List<String> words, String nextCommand) {
        if (command.equals("WAITAOF") || nextCommand.equals("WAITAOF")) {
            throw new Refusal(
                    "ERR unknown command '%s': a majority has stored each change before its reply, so leave the command out"
                            .formatted(command));
        }
        Words.requireCount(words, 3, 3);
        long unusedReplicas = Words.integer(words.get(1));
        if (Words.integer(words.get(2)) < 0) {
            throw new Refusal("ERR timeout is negative");
        }
        return new Reply.Int(0);
    }
}
