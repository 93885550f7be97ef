package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.baomidou.lock.LockInfo;
import com.baomidou.lock.LockTemplate;
import com.baomidou.lock.annotation.Lock4j;
import com.baomidou.lock.executor.LockExecutor;

import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.ServerProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.core.StringRedisTemplate;

import redis.clients.jedis.RedisClient;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The beans of docs/integrations/redisson.md, with the starters of Redisson and lock4j. */
@Tag("slow")
class RedissonStarterTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final long LEASE_MILLIS = Duration.ofHours(1).toMillis();
    private static final String ADDRESS = "RAFT_LOCK_REDIS_ADDRESS";
    private static final LoopbackPorts PORTS = new LoopbackPorts();
    private static final Map<LockStage, ConfigurableApplicationContext> APPLICATIONS =
            new EnumMap<>(LockStage.class);

    @AutoClose private static ServerProcess redisServer;
    @AutoClose private static ProcessCluster cluster;
    @AutoClose private static RedisClient redis;
    private static int redisPort;

    private final String name = UUID.randomUUID().toString();

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @Import({LockClient.class, Orders.class})
    static class Application {}

    static class Orders {
        @Lock4j(name = "orders", expire = 3_600_000, acquireTimeout = 120_000)
        public void update(Runnable work) {
            work.run();
        }
    }

    static class BareClient {
        @Bean
        RedissonClient bareClient(LockClient locks) {
            return locks.redisson;
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        String program = System.getenv("RAFT_LOCK_TEST_REDIS");
        assumeTrue(program != null, "RAFT_LOCK_TEST_REDIS names no redis-server");
        redisPort = PORTS.next();
        List<String> command =
                List.of(program, "--bind", "127.0.0.1", "--port", "" + redisPort, "--save", "");
        redisServer = new ServerProcess("Redis", command, folder.resolve("redis.log"));
        redisServer.start();
        cluster = ProcessCluster.layOut(folder.resolve("nodes"), 3, List.of());
        cluster.nodes()
                .forEach(node -> node.environment().put(ADDRESS, "127.0.0.1:" + PORTS.next()));
        cluster.start();
        Await.until("Redis listens", BOUND, () -> redisServer.log().contains("Ready to accept"));
        redis = RedisClient.create("127.0.0.1", redisPort);
        // The stage OLD must start while raft-lock is down.
        APPLICATIONS.put(
                LockStage.OLD,
                run(LockStage.OLD, "redis://127.0.0.1:" + PORTS.next(), StagedExecutor.class));
        APPLICATIONS.put(LockStage.BOTH, run(LockStage.BOTH, nodes(), StagedExecutor.class));
        APPLICATIONS.put(LockStage.NEW, run(LockStage.NEW, nodes(), StagedExecutor.class));
    }

    @AfterAll
    static void stop() {
        APPLICATIONS.values().forEach(ConfigurableApplicationContext::close);
    }

    private static String nodes() {
        return cluster.nodes().stream()
                .map(node -> "redis://" + node.environment().get(ADDRESS))
                .collect(Collectors.joining(","));
    }

    private static ConfigurableApplicationContext run(
            LockStage stage, String nodes, Class<?> bean) {
        return new SpringApplicationBuilder(Application.class, bean)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redisPort,
                        "locks.stage=" + stage,
                        "locks.nodes=" + nodes)
                .run();
    }

    private static <T> T bean(LockStage stage, Class<T> type) {
        return APPLICATIONS.get(stage).getBean(type);
    }

    private RLock lockOnRaftLock() {
        return bean(LockStage.NEW, LockClient.class).redisson.getLock(name);
    }

    private RLock lockOnRedis() {
        return bean(LockStage.OLD, RedissonClient.class).getLock(name);
    }

    @ParameterizedTest
    @EnumSource
    void dataStaysOnRedis(LockStage stage) {
        StringRedisTemplate data = bean(stage, StringRedisTemplate.class);
        redis.set(name, "old");

        assertThat(data.opsForValue().get(name)).isEqualTo("old");
        data.opsForValue().set(name, "new");

        assertThat(redis.get(name)).isEqualTo("new");
    }

    @Test
    void aBareClientBeanHidesTheData() {
        redis.set(name, "revoked");

        try (ConfigurableApplicationContext trapped =
                run(LockStage.NEW, nodes(), BareClient.class)) {
            assertThat(trapped.getBean(StringRedisTemplate.class).hasKey(name)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"OLD, true, false", "BOTH, true, true", "NEW, false, true"})
    void eachStageLocksInItsStores(LockStage stage, boolean onRedis, boolean onRaftLock) {
        LockTemplate template = bean(stage, LockTemplate.class);
        for (long leaseMillis : List.of(LEASE_MILLIS, -1L)) {
            LockInfo outer = template.lock(name, leaseMillis, 0);
            assertThat(template.releaseLock(template.lock(name, leaseMillis, 0))).isTrue();
            assertThat(lockOnRedis().isLocked()).isEqualTo(onRedis);
            assertThat(lockOnRaftLock().isLocked()).isEqualTo(onRaftLock);

            assertThat(template.releaseLock(outer)).isTrue();

            assertThat(lockOnRedis().isLocked()).isFalse();
            assertThat(lockOnRaftLock().isLocked()).isFalse();
        }
    }

    @Test
    void annotatedMethodsLoseNoUpdateOnTheWayThereAndBack() {
        try (Deployment deployment =
                new Deployment(() -> (stage, work) -> bean(stage, Orders.class).update(work))) {
            deployment.rollOut(LockStage.BOTH, () -> {});
            deployment.rollOut(LockStage.NEW, () -> {});
            deployment.rollOut(LockStage.BOTH, () -> {});
            deployment.rollOut(LockStage.OLD, () -> {});

            assertThat(deployment.lostUpdates()).isZero();
        }
    }

    @Test
    void theOutermostReleaseClearsASurplusHold() {
        LockTemplate template = bean(LockStage.NEW, LockTemplate.class);
        // As after an acquire that took effect, but threw.
        lockOnRaftLock().lock(LEASE_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(template.releaseLock(template.lock(name, LEASE_MILLIS, 0))).isTrue();

        assertThat(lockOnRaftLock().isLocked()).isFalse();
    }

    @Test
    void theFirstLockIsReleasedIfTheSecondIsTaken() {
        lockOnRedis().lock(LEASE_MILLIS, TimeUnit.MILLISECONDS);

        assertThat(bean(LockStage.BOTH, LockTemplate.class).lock(name, LEASE_MILLIS, 0)).isNull();

        assertThat(lockOnRaftLock().isLocked()).isFalse();
    }

    @Test
    void theFirstLeaseRestartsAfterTheWaitForRedis() throws Exception {
        Future<List<RLock>> call = callThatWaitsForRedis(LEASE_MILLIS);

        RBucket<?> key = bean(LockStage.NEW, LockClient.class).redisson.getBucket(name);
        assertThat(key.expire(Duration.ofMillis(LEASE_MILLIS / 4))).isTrue();
        lockOnRedis().unlock();

        assertThat(call.get(BOUND.toSeconds(), TimeUnit.SECONDS)).hasSize(2);
        assertThat(lockOnRaftLock().remainTimeToLive()).isGreaterThan(LEASE_MILLIS / 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -1})
    void aCallThatLostTheFirstLockDuringTheWaitHoldsNothing(long leaseMillis) throws Exception {
        Future<List<RLock>> call = callThatWaitsForRedis(leaseMillis);

        assertThat(lockOnRaftLock().forceUnlock()).isTrue();
        lockOnRedis().unlock();

        assertThat(call.get(BOUND.toSeconds(), TimeUnit.SECONDS)).isNull();
        assertThat(lockOnRedis().isLocked()).isFalse();
        assertThat(lockOnRaftLock().isLocked()).isFalse();
    }

    private Future<List<RLock>> callThatWaitsForRedis(long leaseMillis) {
        lockOnRedis().lock(LEASE_MILLIS, TimeUnit.MILLISECONDS);
        LockExecutor<List<RLock>> executor = bean(LockStage.BOTH, StagedExecutor.class);
        Future<List<RLock>> call =
                CompletableFuture.supplyAsync(
                        () -> executor.acquire(name, "", leaseMillis, BOUND.toMillis()));
        RTopic wakeUps =
                bean(LockStage.OLD, RedissonClient.class)
                        .getTopic("redisson_lock__channel:{" + name + "}");
        Await.until("the call waits for Redis", BOUND, () -> wakeUps.countSubscribers() > 0);
        return call;
    }
}
