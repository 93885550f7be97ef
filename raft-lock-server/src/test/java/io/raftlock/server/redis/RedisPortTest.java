package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TokenStatus;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The port of a follower, beside Java clients. */
class RedisPortTest {
    private static LocalCluster cluster;
    private static RaftLockClient java;

    private RespClient redis;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.in(folder).nodes(3).withRedisPort().start();
        java = cluster.client("java");
    }

    @AfterAll
    static void stop() {
        java.close();
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        redis = RespClient.to(cluster, cluster.follower(1));
    }

    @AfterEach
    void disconnect() throws IOException {
        redis.close();
    }

    private static void awaitWaiters(String name, int count) {
        Await.until(
                count + " wait",
                Patience.LONG,
                () -> java.describe(name).orElseThrow().waiters() == count);
    }

    @Test
    void aKeyAndAJavaHolderExcludeEachOtherWithRisingTokens() throws IOException {
        assertThat(redis.run("SET both v NX PX 600000")).isEqualTo("+OK");
        assertThat(redis.run("SET both v NX PX 600000")).isEqualTo("nil");
        assertThat(redis.run("RAFTLOCK.TOKEN both other")).isEqualTo("nil");
        FencingToken token = new FencingToken((Long) redis.run("RAFTLOCK.TOKEN both v"));
        assertThat(java.validate("both", token)).isEqualTo(TokenStatus.CURRENT);
        assertThat(java.describe("both").orElseThrow().metadata()).isEqualTo("Redis key");
        CompletableFuture<LockGrant> waiter = java.lock("both").acquireAsync();
        awaitWaiters("both", 1);

        assertThat(redis.run("DELEX both IFEQ v")).isEqualTo(1L);
        assertThat(redis.run("SET both v NX PX 600000")).isEqualTo("nil");
        assertThat(waiter.join().token()).isGreaterThan(token);
        assertThat(redis.run("GET both")).isEqualTo("$" + Plan.HELD_BY_OTHER);
        assertThat(redis.run("DELEX both IFEQ " + Plan.HELD_BY_OTHER)).isEqualTo(0L);
        assertThat(redis.run("DEL both")).isEqualTo(0L);
        assertThat(redis.run("PEXPIRE both 1")).isEqualTo(0L);
        assertThat(redis.run("SET both v XX PX 1")).isEqualTo("nil");
        assertThat(redis.run("PTTL both")).isEqualTo(-1L);
        waiter.join().release();
    }

    @Test
    void aKeyExpiresWithoutAnyCommand() throws IOException {
        assertThat(redis.run("SET brief v NX PX 200")).isEqualTo("+OK");
        java.lock("brief").acquire().release();
        assertThat(redis.run("EXISTS brief")).isEqualTo(0L);
    }

    @Test
    void aScriptThatReadsFirstRecallsACachedLock() throws IOException {
        AcquireOptions cached = AcquireOptions.defaults().cacheFor(Duration.ofMinutes(5));
        java.lock("cached").acquire(cached).release();
        String script =
                "if redis.call('exists', KEYS[1]) == 0 then return redis.call('set', KEYS[1], 'v', 'px', 9000) end";
        assertThat(redis.call("EVAL", script, "1", "cached")).isEqualTo("+OK");
    }

    @Test
    void acquiresWaitInOrderAndLeaveTheQueueWhenTheyGiveUpOrHangUp() throws IOException {
        LockGrant held = java.lock("fair").acquire();
        assertThat(redis.run("RAFTLOCK.ACQUIRE fair v 9000 100")).isEqualTo("nil");
        awaitWaiters("fair", 0);
        try (RespClient gone = RespClient.to(cluster, cluster.follower(2))) {
            gone.send("RAFTLOCK.ACQUIRE fair gone 9000 600000");
            awaitWaiters("fair", 1);
        }
        awaitWaiters("fair", 0);

        try (RespClient second = RespClient.to(cluster, cluster.leader())) {
            redis.send("RAFTLOCK.ACQUIRE fair first 600000 600000");
            awaitWaiters("fair", 1);
            second.send("RAFTLOCK.ACQUIRE fair second 600000 600000");
            awaitWaiters("fair", 2);
            held.release();

            List<?> grant = (List<?>) redis.read();
            assertThat((Long) grant.get(0)).isGreaterThan(held.token().value());
            assertThat((Long) grant.get(1)).isBetween(590_000L, 599_999L);
            assertThat(redis.run("RAFTLOCK.TOKEN fair first")).isEqualTo(grant.get(0));
            assertThat(redis.run("DELEX fair IFEQ first")).isEqualTo(1L);
            assertThat((Long) ((List<?>) second.read()).get(0)).isGreaterThan((Long) grant.get(0));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SET k v                         | REFUSED SET without a condition
                    SET k v PX 1000                 | REFUSED SET without a condition
                    SETEX k 5 v                     | REFUSED SETEX is supported only
                    MSETNX k v                      | REFUSED MSETNX is supported only
                    HSET k f v                      | ERR unknown command 'HSET'
                    SUBSCRIBE news                  | ERR unknown command 'SUBSCRIBE'
                    CLUSTER SLOTS                   | no cluster mode
                    WAIT x 0                        | not an integer
                    WAIT 0 y                        | not an integer
                    WAIT 0 -1                       | timeout is negative
                    SET k v NX                      | REFUSED a lock without an expiry
                    SETNX k v                       | redis.allow-no-expiry
                    SET k v NX EX 86401             | REFUSED an expiry of
                    SET k v NX EXAT 1               | REFUSED SET takes
                    RAFTLOCK.ACQUIRE k v 86400001 9 | or raise redis.max-ttl if it is below 24h
                    DEL 1 2 3 4 5 6 7 8 k           | REFUSED a command or script may use at most 8
                    EVALSHA 0123 0                  | NOSCRIPT
                    HELLO 4                         | NOPROTO
                    """)
    void whatIsNotServedIsRefusedWithoutEffect(String command, String why) throws IOException {
        assertThat(redis.run(command)).asString().startsWith("-").contains(why);
        assertThat(redis.run("EXISTS k")).isEqualTo(0L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SELECT 1            | raise redis.databases
                    SELECT -1           | there is no database -1
                    SELECT one          | not an integer
                    SELECT              | wrong number
                    MULTI;SELECT 1;EXEC | select the database when connecting
                    """)
    void aRefusedSelectLeavesTheConnectionWithoutADatabase(String commands, String why)
            throws IOException {
        String key = "zero:" + commands.replace(' ', '-');
        assertThat(redis.run("SET " + key + " v NX PX 600000")).isEqualTo("+OK");
        try (RespClient lost = RespClient.to(cluster, cluster.follower(2))) {
            Object reply = "";
            for (String command : commands.split(";", -1)) {
                reply = lost.run(command);
            }
            assertThat(reply).asString().contains(why);

            for (String use :
                    List.of(
                            "GET %s",
                            "DEL %s",
                            "WATCH %s",
                            "SET %s-free v NX PX 600000",
                            "RAFTLOCK.ACQUIRE %s-free v 600000 9",
                            "EVAL return(redis.call('del',KEYS[1])) 1 %s")) {
                assertThat(lost.run(use.formatted(key)))
                        .asString()
                        .startsWith("-REFUSED this connection has no database");
            }

            assertThat(lost.run("SELECT 0")).isEqualTo("+OK");
            assertThat(lost.run("EXISTS " + key + " " + key + "-free")).isEqualTo(1L);
        }
    }

    @Test
    void commandsThatHaveArrivedRunAlthoughTheClientHasGone() throws IOException {
        assertThat(redis.run("SET exit v NX PX 600000")).isEqualTo("+OK");
        try (RespClient leaving = RespClient.to(cluster, cluster.follower(2))) {
            leaving.send(List.of("PEXPIRE", "exit", "600000"));
            leaving.send("DELEX exit IFEQ v");
        }
        Await.until("it is released", Patience.LONG, () -> java.describe("exit").isEmpty());
    }

    @Test
    void aClientThatHasClosedItsOutputGetsItsReplies() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.redisPort(0));
                RespClient once = new RespClient(socket)) {
            once.send("EXISTS none");
            socket.shutdownOutput();
            assertThat(once.read()).isEqualTo(0L);
            assertThatExceptionOfType(EOFException.class).isThrownBy(once::read);
        }
    }

    @Test
    void aClosedConnectionFreesItsPlace(@TempDir Path folder) throws IOException {
        try (LocalCluster small =
                LocalCluster.in(folder)
                        .withRedisPort()
                        .settings("limits: {connections: 20}")
                        .start()) {
            for (int i = 0; i < 200; i++) {
                try (RespClient brief = RespClient.to(small, 0)) {
                    assertThat(brief.run("EXISTS none")).isEqualTo(0L);
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void thePortServesAsManyConnectionsAsConfigured(@TempDir Path folder) throws IOException {
        int limit = 4_200;
        UnixOperatingSystemMXBean system =
                ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class);
        assumeTrue(system.getMaxFileDescriptorCount() >= 16_384, "needs 16,384 file descriptors");
        List<RespClient> fleet = new ArrayList<>();
        try (LocalCluster large =
                LocalCluster.in(folder)
                        .withRedisPort()
                        .settings("limits: {connections: %d}".formatted(limit))
                        .start()) {
            for (int i = 0; i < limit; i++) {
                fleet.add(RespClient.to(large, 0));
                assertThat(fleet.get(i).run("AUTH secret")).isEqualTo("+OK");
            }

            try (RespClient surplus = RespClient.to(large, 0)) {
                assertThat(surplus.read()).isEqualTo("-ERR max number of clients reached");
            }
        } finally {
            for (RespClient client : fleet) {
                client.close();
            }
        }
    }

    @Test
    void dataCommandsAreLoggedOnceButHandshakesAndLockReadsAreNot(@TempDir Path folder)
            throws IOException {
        try (LocalCluster own = LocalCluster.in(folder).withRedisPort().start();
                RespClient client = RespClient.to(own, 0);
                LogLines log = new LogLines(RedisMetrics.class)) {
            for (String harmless :
                    List.of(
                            "COMMAND DOCS",
                            "CONFIG GET timeout",
                            "CLIENT MAINT_NOTIFICATIONS ON",
                            "CLUSTER NODES",
                            "SUBSCRIBE __Booksleeve_MasterChanged",
                            "TIME",
                            "WAIT 0 0",
                            "GET lock",
                            "EXISTS lock",
                            "HEXISTS lock owner")) {
                client.run(harmless);
            }
            assertThat(log.lines()).isEmpty();

            client.run("hgetall session:7");
            client.run("LPUSH jobs 1");

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("127.0.0.1 sent the data command HGETALL")
                    .doesNotContain("session:7");
        }
    }

    @Test
    void aLargeValueIsRefusedAndTheConnectionGoesOn() throws IOException {
        assertThat(redis.call("SET", "k", "v".repeat(513), "NX")).asString().contains("512 bytes");
        assertThat(redis.call("SET", "k", "v".repeat(5 << 20))).asString().contains("not a cache");
        assertThat(redis.run("PING")).isEqualTo("+PONG");
    }

    @Test
    void commandsBeyondTheLimitOfAPipelineAreRefusedInTheirPlaces() throws IOException {
        LockGrant held = java.lock("blocks").acquire();
        redis.send("RAFTLOCK.ACQUIRE blocks v 9000 2000");
        int count = Backlog.MAX_COMMANDS_PER_CONNECTION + 100;
        for (int i = 0; i < count; i++) {
            redis.send(List.of("ECHO", "" + i));
        }
        assertThat(redis.read()).isEqualTo("nil");
        List<Object> refused = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object reply = redis.read();
            if (!reply.equals("$" + i)) {
                refused.add(reply);
            }
        }
        assertThat(refused).hasSize(101).allMatch(reply -> reply.toString().contains("not run"));
        held.release();
    }

    @Test
    void aJavaClientIsToldThatItHasTheWrongPort() {
        try (RaftLockClient misled =
                RaftLockClient.builder()
                        .endpoints("127.0.0.1:" + cluster.redisPort(cluster.follower(1)))
                        .build()) {
            assertThatThrownBy(() -> misled.ping(Duration.ofSeconds(2)))
                    .hasMessageContaining("it speaks the Redis protocol");
        }
    }

    @Test
    void aRequestOfABrowserRunsNoCommand() throws IOException {
        redis.sendRaw("PING\r\nPOST / HTTP/1.1\r\nHost: x\r\n\r\nSET web v NX PX 9000\r\n");
        assertThat(redis.read()).isEqualTo("+PONG");
        assertThat(redis.read()).asString().startsWith("-ERR Protocol error");
        assertThatExceptionOfType(EOFException.class).isThrownBy(redis::read);
        assertThat(java.describe("web")).isEmpty();
    }

    @Test
    void scriptsOfEvalDoNotEvictLoadedOnes() throws IOException {
        String hash = redis.call("SCRIPT", "LOAD", "return 7").toString().substring(1);
        for (int i = 0; i <= Scripts.MAX_PER_TABLE; i++) {
            redis.call("EVAL", "return -" + i, "0");
        }
        assertThat(redis.call("EVALSHA", hash, "0")).isEqualTo(7L);
    }

    @Test
    void theValuesAndTtlsOfEightKeysCanBeReadAtOnce() throws IOException {
        redis.run("SET read0 v NX EX 600");
        LockGrant held = java.lock("read1").acquire();
        redis.run("MULTI");
        for (int i = 0; i < 8; i++) {
            redis.run("GET read" + i);
            redis.run("TTL read" + i);
        }
        List<Object> replies = new ArrayList<>((List<?>) redis.run("EXEC"));

        assertThat(replies).hasSize(16).startsWith("$v");
        assertThat((Long) replies.remove(1)).isBetween(500L, 600L);
        assertThat(replies).startsWith("$v", "$" + Plan.HELD_BY_OTHER, -1L, "nil", -2L);
        assertThat((List<?>) redis.run("MGET 1 2 3 4 5 6 7 read0"))
                .hasSize(8)
                .last()
                .isEqualTo("$v");
        held.release();
    }

    @Test
    void aPipelineOfCommandsWithManyBranchesIsServedInTurn() throws IOException {
        for (int i = 0; i < 50; i++) {
            redis.send("EXISTS 1 2 3 4 5 6 7 8");
        }
        for (int i = 0; i < 50; i++) {
            assertThat(redis.read()).isEqualTo(0L);
        }
    }
}
