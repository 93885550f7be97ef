package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What lock libraries send besides SET NX and a script. */
class LockLibrariesTest {
    private static LocalCluster cluster;
    private static RaftLockClient java;

    private RespClient redis;
    private RespClient other;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster =
                LocalCluster.in(folder)
                        .nodes(3)
                        .withRedisPort()
                        .settings("redis: {databases: 16}")
                        .start();
        java = cluster.client("java");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        cluster.heal();
        redis = RespClient.to(cluster, cluster.follower(1));
        other = RespClient.to(cluster, cluster.follower(2));
    }

    @AfterEach
    void disconnect() throws IOException {
        redis.close();
        other.close();
    }

    private Object exec(String... commands) throws IOException {
        assertThat(redis.run("MULTI")).isEqualTo("+OK");
        for (String command : commands) {
            assertThat(redis.run(command)).isEqualTo("+QUEUED");
        }
        return redis.run("EXEC");
    }

    @ParameterizedTest
    @CsvSource({
        "0, plain%41, plain%41",
        "0, \u00ac\u00ed\u0005t%, redis-binary/%AC%ED%05t%25",
        "0, '', redis-binary/",
        "3, job, redis-db3/job",
        "15, a\u0001b, redis-db15/redis-binary/a%01b",
    })
    void aKeyIsTheDocumentedLock(int database, String key, String name) throws IOException {
        assertThat(redis.run("SELECT " + database)).isEqualTo("+OK");
        assertThat(redis.call("SET", key, "v", "NX", "EX", "86400")).isEqualTo("+OK");

        assertThat(java.describe(name)).isPresent();
        assertThat(redis.call("GETDEL", key)).isEqualTo("$v");
        assertThat(java.describe(name)).isEmpty();
    }

    @Test
    void aScriptMaySelectItsOwnDatabaseAndNameWhatItNeverCalls() throws IOException {
        String script =
                "redis.pcall('SELECT', tonumber(ARGV[1]))"
                        + " if ARGV[2] == '0' then return redis.call('PERSIST', KEYS[1]) end return 7";
        redis.run("SELECT 2");

        assertThat(redis.call("EVAL", script, "1", "k", "2", "9")).isEqualTo(7L);
        assertThat(redis.call("EVAL", script, "1", "k", "0", "9"))
                .asString()
                .startsWith("-REFUSED");
        assertThat(redis.call("EVAL", script, "1", "k", "2", "0"))
                .asString()
                .startsWith("-REFUSED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEXPIRE late 9000", "DEL late", "SET late you XX PX 600000"})
    void aTransactionHasNoEffectOnceItsWatchedKeyHasChanged(String change) throws IOException {
        redis.run("DEL late");
        redis.run("SET late me NX PX 600000");
        assertThat(redis.run("WATCH late")).isEqualTo("+OK");
        other.run(change);
        other.run("SET late me NX PX 600000");

        assertThat(exec("DEL late")).isEqualTo("nil");
        assertThat(other.run("EXISTS late")).isEqualTo(1L);
        assertThat(exec("DEL late")).as("EXEC has ended the watch").isEqualTo(List.of(1L));
    }

    @Test
    void aWatchedNameThatAJavaClientHasTakenIsNotOverwritten() throws IOException {
        redis.run("WATCH taken");
        try (LockGrant _ = java.lock("taken").acquire()) {
            assertThat(exec("SET taken me PX 9000")).isEqualTo("nil");
            redis.run("WATCH taken");
            assertThat(exec("SET taken me PX 9000")).asString().startsWith("-REFUSED");
        }
    }

    @Test
    void eachCommandOfARefusedTransactionWithoutWatchGetsTheError() throws IOException {
        try (LockGrant _ = java.lock("in-use").acquire()) {
            for (String refused : List.of("SET in-use me PX 9000", "SET forever me NX")) {
                assertThat((List<?>) exec("SET first me NX PX 9000", refused))
                        .hasSize(2)
                        .allMatch(reply -> reply.toString().startsWith("-REFUSED"));
            }
        }
        assertThat(redis.run("EXISTS first")).isEqualTo(0L);
    }

    @Test
    void aTransactionAfterAFailedWatchOrWithARefusedCommandIsDiscarded() throws IOException {
        redis.run("SET kept me NX PX 600000");
        assertThat(redis.run("WATCH 1 2 3 4 5 6 7 8 kept")).asString().startsWith("-REFUSED");
        assertThat(exec("DEL kept")).asString().startsWith("-EXECABORT");

        for (String refused : List.of("INCR n", "GET " + "k".repeat(20_000))) {
            redis.run("MULTI");
            redis.run("DEL kept");
            assertThat(redis.run(refused)).asString().startsWith("-REFUSED");
            assertThat(redis.run("EXEC")).asString().startsWith("-EXECABORT");
        }
        assertThat(redis.run("EXISTS kept")).isEqualTo(1L);
    }

    @Test
    void aConnectionEndsIfItsMultiFindsNoRoom() throws IOException {
        redis.run("SET guarded me NX PX 600000");
        redis.send("RAFTLOCK.ACQUIRE guarded v 9000 1000");
        for (int i = 1; i < Backlog.MAX_COMMANDS_PER_CONNECTION; i++) {
            redis.send(List.of("ECHO", "x"));
        }
        redis.send("MULTI");
        for (int i = 0; i < Backlog.MAX_COMMANDS_PER_CONNECTION; i++) {
            redis.read();
        }

        assertThat(redis.read()).asString().contains("not run");
        assertThatExceptionOfType(EOFException.class).isThrownBy(redis::read);
    }

    private static long appliedIndex() throws IOException {
        try (var leader = cluster.connectToLeader()) {
            return ((Response.Progress) leader.call(new Request.DescribeProgress())).appliedIndex();
        }
    }

    @Test
    void pollsOfAHeldKeyStayOutOfTheLogAndSeeItsRelease() throws IOException {
        int polls = 300;
        other.run("SET polled holder NX PX 600000");
        assertThat(redis.run("SET polled me NX PX 600000")).isEqualTo("nil");
        long before = appliedIndex();
        long startNanos = System.nanoTime();
        for (int i = 0; i < polls; i++) {
            assertThat(redis.run("SET polled me NX PX 600000")).isEqualTo("nil");
        }
        // The leader stamps the log once a second while a key has an expiry.
        long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;

        assertThat(appliedIndex() - before).isLessThan(20 + 2 * seconds);
        assertThat(redis.run("SET polled me NX EX 86401")).asString().contains("redis.max-ttl");
        other.run("DEL polled");
        assertThat(redis.run("SET polled me NX PX 600000")).isEqualTo("+OK");
    }

    @Test
    void refusalsAndRedlockAreLogged() throws IOException {
        try (LogLines log = new LogLines("io.raftlock.server")) {
            assertThat(redis.run("SETNX forever secret-value")).asString().startsWith("-REFUSED");
            redis.run("SETNX forever secret-value");
            // Opens the session, so that the two tries arrive together.
            other.run("EXISTS redlock");
            String set = "SET redlock 0123456789abcdef0123 NX PX 600000";
            redis.send(set);
            other.send(set);

            assertThat(List.of(redis.read(), other.read())).containsExactlyInAnyOrder("+OK", "nil");
            assertThat(log.lines())
                    .noneMatch(line -> line.contains("secret-value") || line.contains("abcdef"))
                    .anyMatch(line -> line.contains("If that is Redlock"))
                    .filteredOn(line -> line.contains("redis.allow-no-expiry"))
                    .hasSize(1);
        }
    }

    private static List<String> addressOf(int node) {
        return List.of("$127.0.0.1", "$" + cluster.redisPort(node));
    }

    @Test
    void allNodesNameTheLeaderAndPublishItsSuccessor() throws IOException {
        int old = cluster.leader();
        String name = cluster.config(0).cluster();
        for (int node : cluster.running()) {
            try (RespClient sentinel = RespClient.to(cluster, node)) {
                assertThat(sentinel.run("sentinel get-master-addr-by-name " + name))
                        .isEqualTo(addressOf(old));
            }
        }
        List<Object> fields =
                new ArrayList<>((List<?>) ((List<?>) other.run("SENTINEL MASTERS")).get(0));
        assertThat(fields)
                .containsSequence("$name", "$" + name)
                .containsSequence("$flags", "$master");
        assertThat(other.run("SENTINEL MASTER mymaster")).asString().contains("use the name", name);
        redis.run("SENTINEL GET-MASTER-ADDR-BY-NAME " + name);
        assertThat(redis.run("SUBSCRIBE +switch-master"))
                .isEqualTo(List.of("$subscribe", "$+switch-master", 1L));
        assertThat(redis.run("PING")).isEqualTo(List.of("$pong", "$"));

        cluster.abort(old);

        List<?> message = (List<?>) redis.read();
        assertThat(message.get(2))
                .asString()
                .startsWith("$%s 127.0.0.1 %d 127.0.0.1 ".formatted(name, cluster.redisPort(old)))
                .doesNotEndWith(" " + cluster.redisPort(old));
    }
}
