package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Effort;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends the same random commands and scripts to a node and to the Redis 8.4 or newer that {@code
 * RAFT_LOCK_TEST_REDIS} names. {@code -Dredis.seed} draws others.
 */
class AgainstRedisTest {
    private static final int COMMANDS = 500 * Effort.scale(200);
    private static final int PIPELINE = 250;

    @Test
    void supportedCommandsAndScriptsGetTheRepliesOfRedis(@TempDir Path folder) throws Exception {
        String program = System.getenv("RAFT_LOCK_TEST_REDIS");
        assumeTrue(program != null, "RAFT_LOCK_TEST_REDIS names no redis-server");
        int port = new LoopbackPorts().next();
        Process redis =
                new ProcessBuilder(
                                program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                        .directory(folder.toFile())
                        .redirectOutput(folder.resolve("redis.log").toFile())
                        .start();
        try (LocalCluster cluster =
                        LocalCluster.in(folder)
                                .withRedisPort()
                                .settings("redis: {max-ttl: 24h, allow-no-expiry: true}")
                                .start();
                RespClient ours = RespClient.to(cluster, 0);
                RespClient theirs =
                        Await.value("Redis listens", Patience.LONG, () -> connect(port))) {
            RandomCommands commands = new RandomCommands(Long.getLong("redis.seed", 1));
            for (int sent = 0; sent < COMMANDS; sent += PIPELINE) {
                if (sent == COMMANDS / 2) {
                    ours.run("HELLO 3");
                    theirs.run("HELLO 3");
                }
                compare(
                        Stream.generate(commands::nextGroup)
                                .limit(PIPELINE)
                                .flatMap(List::stream)
                                .toList(),
                        ours,
                        theirs);
            }
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }

    private static Optional<RespClient> connect(int port) {
        try {
            return Optional.of(new RespClient(port));
        } catch (IOException notYet) {
            return Optional.empty();
        }
    }

    /** Ends with the state of all keys, and deletes them, so that no key grows old. */
    private static void compare(List<List<String>> drawn, RespClient ours, RespClient theirs)
            throws IOException {
        List<List<String>> commands = new ArrayList<>(drawn);
        for (String last : List.of("GET", "PTTL", "DEL")) {
            IntStream.range(0, RandomCommands.KEYS)
                    .forEach(key -> commands.add(List.of(last, "k" + key)));
        }
        for (List<String> command : commands) {
            ours.send(command);
            theirs.send(command);
        }
        for (List<String> command : commands) {
            assertThat(rounded(ours.read())).as("%s", command).isEqualTo(rounded(theirs.read()));
        }
    }

    /** All expiries are multiples of 1,000 s, and the two servers read their clocks apart. */
    private static Object rounded(Object reply) {
        if (reply instanceof List<?> all) {
            return all.stream().map(AgainstRedisTest::rounded).toList();
        }
        if (reply instanceof Long number && number > 500) {
            long unit = number > 500_000 ? 1_000_000 : 1_000;
            return (number + unit / 2) / unit * unit;
        }
        return reply;
    }
}
