package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.lock.LockInfo;
import com.baomidou.lock.LockTemplate;
import com.baomidou.lock.annotation.Lock4j;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.LoopbackPorts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.spring.cache.RedissonSpringCacheManager;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.data.redis.core.StringRedisTemplate;

import redis.clients.jedis.RedisClient;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** One property beside the starters of Redisson and lock4j, and the client for the Redis port. */
@Tag("slow")
class RedissonStarterTest {
    private static final long LEASE_MILLIS = Duration.ofHours(1).toMillis();
    private static final LoopbackPorts PORTS = new LoopbackPorts();
    private static final String ADDRESS = "RAFT_LOCK_REDIS_ADDRESS";
    private static final Map<LockStage, ConfigurableApplicationContext> APPLICATIONS =
            new EnumMap<>(LockStage.class);

    @AutoClose private static RedisServer redisServer;
    @AutoClose private static ProcessCluster cluster;
    @AutoClose private static RedisClient redis;
    @AutoClose private static RaftLockClient java;

    private final String name = UUID.randomUUID().toString();

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @Import({LockClient.class, Orders.class})
    static class Application {
        @Bean
        CacheManager cacheManager(RedissonClient redisson) {
            return new RedissonSpringCacheManager(redisson);
        }
    }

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
        redisServer = RedisServer.start(folder);
        redis = RedisClient.create("127.0.0.1", redisServer.port());
        cluster = ProcessCluster.layOut(folder.resolve("nodes"), 3, List.of());
        cluster.nodes()
                .forEach(node -> node.environment().put(ADDRESS, "127.0.0.1:" + PORTS.next()));
        cluster.start();
        java = RaftLockClient.builder().endpoints(cluster.endpoints()).build();
        // The stage OLD must start while raft-lock is down.
        APPLICATIONS.put(
                LockStage.OLD,
                application(
                                "raft-lock.redisson.stage=old",
                                "raft-lock.endpoints=127.0.0.1:" + PORTS.next())
                        .run());
        APPLICATIONS.put(LockStage.BOTH, application("raft-lock.redisson.stage=both").run());
        APPLICATIONS.put(LockStage.NEW, application("raft-lock.redisson.stage=NEW").run());
    }

    @AfterAll
    static void stop() {
        APPLICATIONS.values().forEach(ConfigurableApplicationContext::close);
    }

    private static SpringApplicationBuilder application(String... properties) {
        StandardEnvironment environment = new StandardEnvironment();
        // The starter would take the properties of the build for misspelt ones.
        environment
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        return new SpringApplicationBuilder(Application.class)
                .environment(environment)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redisServer.port(),
                        "raft-lock.endpoints=" + cluster.endpoints()[0],
                        "locks.nodes="
                                + cluster.nodes().stream()
                                        .map(node -> "redis://" + node.environment().get(ADDRESS))
                                        .collect(Collectors.joining(",")))
                .properties(properties);
    }

    private static <T> T bean(LockStage stage, Class<T> type) {
        return APPLICATIONS.get(stage).getBean(type);
    }

    @ParameterizedTest
    @EnumSource
    void dataStaysOnRedis(LockStage stage) {
        StringRedisTemplate data = bean(stage, StringRedisTemplate.class);
        redis.set(name, "old");
        assertThat(data.opsForValue().get(name)).isEqualTo("old");
        data.opsForValue().set(name, "new");
        assertThat(redis.get(name)).isEqualTo("new");

        assertThat(
                        bean(stage, CacheManager.class)
                                .getCache(name + "-cache")
                                .get("key", () -> "loaded"))
                .isEqualTo("loaded");
        assertThat(redis.hlen(name + "-cache")).isOne();
    }

    @ParameterizedTest
    @CsvSource({"OLD, true, false", "BOTH, true, true", "NEW, false, true"})
    void eachStageLocksInItsStores(LockStage stage, boolean onRedis, boolean onRaftLock) {
        LockTemplate template = bean(stage, LockTemplate.class);
        for (long leaseMillis : List.of(LEASE_MILLIS, -1L)) {
            LockInfo outer = template.lock(name, leaseMillis, 0);
            assertThat(template.releaseLock(template.lock(name, leaseMillis, 0))).isTrue();
            assertThat(redis.exists(name)).isEqualTo(onRedis);
            assertThat(java.describe(name).isPresent()).isEqualTo(onRaftLock);

            assertThat(template.releaseLock(outer)).isTrue();
            assertThat(redis.exists(name)).isFalse();
            assertThat(java.describe(name)).isEmpty();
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
    void theWrapperAndTheRedisPortShareTheirLocks() {
        RLock wrapped = bean(LockStage.NEW, RedissonClient.class).getLock(name);
        RLock onPort = bean(LockStage.NEW, LockClient.class).redisson.getLock(name);

        assertThat(wrapped.tryLock()).isTrue();
        assertThat(onPort.tryLock()).isFalse();
        wrapped.unlock();
        assertThat(onPort.tryLock()).isTrue();
        assertThat(wrapped.tryLock()).isFalse();
    }

    @Test
    void aLockOutlivesTheApplication() {
        try (ConfigurableApplicationContext leaving =
                application("raft-lock.redisson.stage=new").run()) {
            assertThat(leaving.getBean(RedissonClient.class).getLock(name).tryLock()).isTrue();
        }
        assertThat(java.describe(name)).isPresent();
    }

    @Test
    void withoutThePropertyNothingIsWrappedAndABareClientBeanHidesTheData() {
        redis.set(name, "revoked");
        try (ConfigurableApplicationContext trapped =
                application().sources(BareClient.class).run()) {
            assertThat(trapped.getBean(RedissonClient.class)).isInstanceOf(Redisson.class);
            assertThat(trapped.getBean(StringRedisTemplate.class).hasKey(name)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "raft-lock.redisson.stage=false, 'old, both or new'",
        "raft-lock.redisson.stage=, 'old, both or new'",
        "raft-lock.enabled=false, Enable the starter"
    })
    void aMistakeThatWouldLeaveLocksOnRedisStopsTheApplication(String property, String remedy) {
        assertThatThrownBy(
                        () ->
                                application("raft-lock.redisson.stage=new")
                                        .properties(property)
                                        .run()
                                        .close())
                .hasStackTraceContaining(remedy);
    }
}
