package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Counts, receipts, renewals and channels, with scripts that are not worded like Redisson's. */
class ReentrantKeysTest {
    private static final String LOCK =
            """
            local key, me = KEYS[1], ARGV[1]
            if redis.call('HEXISTS', key, me) == 0 and redis.call('EXISTS', key) > 0 then
              return redis.call('PTTL', key)
            end
            redis.call('HINCRBY', key, me, 1)
            redis.call('EXPIRE', key, 600)
            """;
    private static final String UNLOCK =
            """
            local earlier = redis.call('GET', KEYS[2])
            if earlier then return earlier + 0 end
            if redis.call('HEXISTS', KEYS[1], ARGV[1]) ~= 1 then return end
            local freed = 0
            if redis.call('HINCRBY', KEYS[1], ARGV[1], -1) <= 0 then freed = redis.call('DEL', KEYS[1]) end
            redis.call('EXPIRE', KEYS[1], 600)
            redis.call('SET', KEYS[2], freed, 'PX', 60000)
            return freed
            """;
    private static final String RENEW =
            """
            local held = {}
            for n = 1, #KEYS do
              local mine = redis.call('HEXISTS', KEYS[n], ARGV[n])
              if mine > 0 then redis.call('EXPIRE', KEYS[n], 9000) end
              table.insert(held, mine)
              -- more
            end
            return held
            """;

    @AutoClose private static LocalCluster cluster;
    @AutoClose private RespClient redis;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = LocalCluster.in(folder).nodes(3).withRedisPort().start();
    }

    @BeforeEach
    void connect() throws IOException {
        redis = RespClient.to(cluster, cluster.follower(1));
        // Unlike a counted command, this one waits long enough for a cold cluster.
        assertThat(redis.run("HEXISTS none me")).isEqualTo(0L);
    }

    private Object lock(String key, String owner) throws IOException {
        return redis.call("EVAL", LOCK, "1", key, owner);
    }

    private static Object unlock(RespClient client, String key, String id) throws IOException {
        String receipt = "redisson_unlock_latch:{" + key + "}:" + id;
        Object result = client.call("EVAL", UNLOCK, "2", key, receipt, "me");
        assertThat(client.call("DEL", receipt)).isEqualTo(0L);
        return result;
    }

    private Object renew(String script, List<String> keys) throws IOException {
        List<String> words = new ArrayList<>(List.of("EVAL", script, "" + keys.size()));
        words.addAll(keys);
        words.addAll(Collections.nCopies(keys.size(), "me"));
        redis.send(words);
        return redis.read();
    }

    @Test
    void aDelayedCopyOfAnUnlockDoesNotFreeTheNextHold() throws IOException {
        String key = "k".repeat(512);
        lock(key, "me");
        lock(key, "me");
        assertThat(unlock(redis, key, "a")).isEqualTo(0L);
        assertThat(unlock(redis, key, "b")).isEqualTo(1L);
        assertThat(lock(key, "me")).isEqualTo("nil");

        try (RespClient late = RespClient.to(cluster, cluster.follower(2))) {
            assertThat(unlock(late, key, "a")).isEqualTo(0L);
            assertThat(unlock(late, key, "b")).isEqualTo(1L);
        }

        assertThat(redis.call("HGET", key, "me")).isEqualTo("$1");
        assertThat((Long) lock(key, "you")).isBetween(500_000L, 600_000L);
    }

    @Test
    void aRenewalOfAHundredLongNamesExtendsOnlyTheCallersLocks() throws IOException {
        List<String> keys = IntStream.range(100, 200).mapToObj(i -> i + "r".repeat(509)).toList();
        for (int i = 0; i < keys.size(); i++) {
            lock(keys.get(i), i % 2 == 1 ? "me" : "you");
        }

        assertThat(renew(RENEW, keys))
                .isEqualTo(IntStream.range(0, 100).mapToObj(i -> i % 2L).toList());

        assertThat((Long) redis.call("TTL", keys.get(98))).isLessThanOrEqualTo(600);
        assertThat((Long) redis.call("TTL", keys.get(99))).isGreaterThan(600);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "if mine == 0 then break end",
                "if #held > 20 then return 0 end",
                "ARGV[n + 1] = 'you'",
                "held = {}",
                "redis.call('DEL', KEYS[n])",
                "redis.call('EXISTS', KEYS[1])"
            })
    void aLoopThatIsMoreThanIndependentRenewalsIsNotSplit(String statement) throws IOException {
        List<String> keys = IntStream.range(0, 9).mapToObj(i -> "loop" + i).toList();

        assertThat(renew(RENEW.replace("-- more", statement), keys))
                .asString()
                .contains("at most 8 keys");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.call('hincrby', KEYS[1], 'you', 1) redis.call('expire', KEYS[1], 9)",
                "redis.call('hincrby', KEYS[1], 'me', 2) redis.call('expire', KEYS[1], 9)",
                "redis.call('hincrby', KEYS[1], 'me', -1) redis.call('expire', KEYS[1], 9)",
                "redis.call('hincrby', KEYS[1], 'me', 1)",
                "redis.call('publish', 'redisson_lock__channel:{a}', 0)",
                "redis.call('del', KEYS[1]) redis.call('publish', 'redisson_lock__channel:{b}', 0)",
                "redis.call('set', 'redisson_unlock_latch:{a}:1', 1, 'px', 9)",
                "redis.call('get', 'redisson_unlock_latch:{b}:1')",
                "return redis.call('get', KEYS[1])"
            })
    void whatALockDoesNotNeedIsRefused(String statements) throws IOException {
        String script = "if redis.call('hexists', KEYS[1], 'me') == 1 then " + statements + " end";

        assertThat(redis.call("EVAL", script, "1", "a"))
                .asString()
                .startsWith("-REFUSED unsupported script");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return redis.call('incr', KEYS[2])",
                "redis.call('expire', KEYS[1], 9) return redis.call('incr', KEYS[2])",
                "return redis.call('get', KEYS[2])"
            })
    void aTokenCounterServesOnlyAnAcquire(String script) throws IOException {
        assertThat(redis.call("EVAL", script, "2", "a", "redisson_lock_token:{a}"))
                .asString()
                .startsWith("-REFUSED");
    }

    @Test
    void waitWorksExceptInTheProbeThatWouldMakeAClientResendAcquires() throws IOException {
        assertThat(redis.run("WAIT 0 0")).isEqualTo(0L);
        assertThat(redis.run("WAIT 2 0")).isEqualTo(0L);

        redis.sendRaw("WAIT 0 0\r\nWAITAOF 0 0 0\r\n");

        assertThat(redis.read()).asString().startsWith("-ERR unknown command 'WAIT'");
        assertThat(redis.read()).asString().startsWith("-ERR unknown command 'WAITAOF'");
    }

    @Test
    void aSubscriberHearsOfEachReleaseAndGetsReminders() throws IOException {
        String channel = "redisson_lock__channel:{awaited}";
        List<String> wakeUp = List.of("$message", "$" + channel, "$0");
        assertThat(redis.call("SUBSCRIBE", channel))
                .isEqualTo(List.of("$subscribe", "$" + channel, 1L));
        assertThat(redis.read()).as("on subscription").isEqualTo(wakeUp);
        assertThat(redis.read()).as("the reminder").isEqualTo(wakeUp);

        try (RaftLockClient java = cluster.client("java");
                RespClient sameNode = RespClient.to(cluster, cluster.leader())) {
            for (String name : List.of("awaited", "{awaited}")) {
                LockGrant held = java.lock(name).acquire();
                sameNode.call("SUBSCRIBE", channel);
                sameNode.read();
                held.release();
                // One round trip lets the port run the queued wake-up.
                java.lock("other").acquire().release();
                assertThat(sameNode.run("UNSUBSCRIBE")).as("before the reply").isEqualTo(wakeUp);
                Object next = sameNode.read();
                for (int reminders = 0; next.equals(wakeUp) && reminders < 100; reminders++) {
                    next = sameNode.read();
                }
                assertThat(next).isEqualTo(List.of("$unsubscribe", "$" + channel, 0L));
            }
        }
    }
}
