package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.redisson.RedissonLocks;
import io.raftlock.shedlock.RaftLockProvider;

import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.jdbc.core.JdbcTemplate;

import redis.clients.jedis.RedisClient;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The procedure of docs/integrations/switching.md, with real Redis and a real node. */
@Tag("slow")
class SwitchingTest {

    private static final Duration LEASE = Duration.ofSeconds(4);
    private static final JdbcDataSource DATABASE = new JdbcDataSource();

    @AutoClose private static RedisServer redis;
    @AutoClose private static ProcessCluster cluster;

    private static int raftLockPort;

    private final String name = UUID.randomUUID().toString();
    private final List<Runnable> cleanUps = new ArrayList<>();

    enum Library {
        REDISSON,
        SET_NX,
        SHEDLOCK
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        redis = RedisServer.start(folder);
        raftLockPort = new LoopbackPorts().next();
        cluster =
                ProcessCluster.layOut(
                        folder.resolve("nodes"),
                        1,
                        List.of("redis-address: 127.0.0.1:" + raftLockPort));
        cluster.start();

        DATABASE.setURL("jdbc:h2:mem:shedlock;DB_CLOSE_DELAY=-1");
        new JdbcTemplate(DATABASE)
                .execute(
                        "CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP(3),"
                                + " locked_at TIMESTAMP(3), locked_by VARCHAR(255))");
    }

    @AfterEach
    void closeClients() {
        cleanUps.forEach(Runnable::run);
    }

    @ParameterizedTest
    @EnumSource
    void theWayThereAndBackLosesNoUpdateInAnOutage(Library library) {
        try (Deployment deployment = new Deployment(() -> recipe(library))) {
            deployment.rollOut(LockStage.BOTH, SwitchingTest::outageLongerThanTheLease);
            deployment.rollOut(LockStage.NEW, () -> {});
            deployment.rollOut(LockStage.BOTH, () -> {});
            deployment.rollOut(LockStage.OLD, () -> {});

            assertThat(deployment.lostUpdates()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDirectSwitchLosesUpdates(Library library) {
        try (Deployment deployment = new Deployment(() -> recipe(library))) {
            deployment.rollOut(LockStage.NEW, () -> {});

            assertThat(deployment.lostUpdates()).isPositive();
        }
    }

    private static void outageLongerThanTheLease() {
        NodeProcess node = cluster.node("n1");
        node.pause();
        try {
            Thread.sleep(LEASE.plusSeconds(1).toMillis());
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        } finally {
            node.resume();
        }
    }

    private Deployment.Recipe recipe(Library library) {
        return switch (library) {
            case REDISSON -> redisson();
            case SET_NX -> {
                RedisClient old = jedis(redis.port());
                RedisClient raftLock = jedis(raftLockPort);
                yield (stage, work) ->
                        new SwitchingKeys(stage, old, raftLock).tryRun(name, LEASE, work);
            }
            case SHEDLOCK ->
                    shedLock(
                            new JdbcTemplateLockProvider(DATABASE), new RaftLockProvider(client()));
        };
    }

    private Deployment.Recipe shedLock(LockProvider old, LockProvider raftLock) {
        return (stage, work) -> {
            LockProvider provider =
                    switch (stage) {
                        case OLD -> old;
                        case BOTH -> new BothLockProviders(raftLock, old);
                        case NEW -> raftLock;
                    };
            new DefaultLockingTaskExecutor(provider)
                    .executeWithLock(
                            work, new LockConfiguration(Instant.now(), name, LEASE, Duration.ZERO));
        };
    }

    private RaftLockClient client() {
        RaftLockClient client = RaftLockClient.builder().endpoints(cluster.endpoints()).build();
        cleanUps.add(client::close);
        return client;
    }

    private RedisClient jedis(int port) {
        RedisClient jedis = RedisClient.create("127.0.0.1", port);
        cleanUps.add(jedis::close);
        return jedis;
    }

    private Deployment.Recipe redisson() {
        RedissonClient real = redis.redisson(_ -> {});
        Map<LockStage, RedissonClient> clients = new EnumMap<>(LockStage.class);
        for (LockStage stage : LockStage.values()) {
            RaftLockClient.Builder locks = RaftLockClient.builder().endpoints(cluster.endpoints());
            RedissonClient client =
                    RedissonLocks.wrap(
                            real, locks, io.raftlock.redisson.LockStage.valueOf(stage.name()));
            clients.put(stage, client);
            cleanUps.add(() -> RedissonLocks.closeLocks(client));
        }
        cleanUps.add(real::shutdown);
        return (stage, work) -> {
            RLock lock = clients.get(stage).getLock(name);
            lock.lock(LEASE.toMillis(), TimeUnit.MILLISECONDS);
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        };
    }
}
