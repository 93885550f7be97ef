package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlock.client.RaftLockClient;
import io.raftlock.redisson.LockStage;
import io.raftlock.redisson.RedissonLocks;
import io.raftlock.test.InMemoryCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.api.RLock;
import org.redisson.api.RMap;
import org.redisson.api.RedissonClient;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The wrapper answers as Redisson does on Redis. The pom repeats this with other versions of
 * Redisson.
 */
@Tag("slow")
@Tag("wrapper")
class WrapperAgainstRedisTest {
    @AutoClose private static RedisServer redis;
    @AutoClose private final InMemoryCluster cluster = new InMemoryCluster();
    private final List<RedissonClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        redis = RedisServer.start(folder);
    }

    @AfterEach
    void closeClients() {
        clients.forEach(client -> client.shutdown(0, 5, SECONDS));
    }

    private RedissonClient connect(LockStage stage) {
        RedissonClient real =
                redis.redisson(
                        config ->
                                config.setLockWatchdogTimeout(
                                        RandomWrapperCalls.WATCHDOG.toMillis()));
        clients.add(
                RedissonLocks.wrap(
                        real, RaftLockClient.builder().endpoints(cluster.endpoints()), stage));
        return clients.getLast();
    }

    @ParameterizedTest
    @EnumSource(names = {"NEW", "BOTH"})
    void randomCallsGiveTheSameResults(LockStage stage) throws InterruptedException {
        List<RedissonClient> onRedis = List.of(connect(LockStage.OLD), connect(LockStage.OLD));
        List<RedissonClient> wrapped = List.of(connect(stage), connect(stage));
        boolean hasFencedLocks =
                stage == LockStage.NEW && RLock.class.getResource("RFencedLock.class") != null;
        for (int seed = 1; seed <= Integer.getInteger("redisson.seeds", 2); seed++) {
            List<String> expected =
                    new RandomWrapperCalls(stage + "-redis-" + seed, seed, onRedis, hasFencedLocks)
                            .results(400);
            List<String> actual =
                    new RandomWrapperCalls(
                                    stage + "-wrapped-" + seed, seed, wrapped, hasFencedLocks)
                            .results(400);

            for (int step = 0; step < expected.size(); step++) {
                assertThat(actual.get(step)).as("seed %d", seed).isEqualTo(expected.get(step));
            }
            assertThat(actual).anyMatch(result -> result.endsWith("count 2"));
        }
    }

    @Test
    void dataStaysOnRedisAndItsLocksDoNot() {
        RMap<String, String> map = connect(LockStage.NEW).getMap("stock");
        RMap<String, String> real = connect(LockStage.OLD).getMap("stock");
        map.put("apples", "7");

        assertThat(map.getLock("apples").tryLock()).isTrue();

        assertThat(real.get("apples")).isEqualTo("7");
        assertThat(real.getLock("apples").isLocked()).isFalse();
        assertThat(connect(LockStage.NEW).getMap("stock").getLock("apples").tryLock()).isFalse();
    }
}
