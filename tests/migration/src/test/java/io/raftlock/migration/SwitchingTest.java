package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.shedlock.RaftLockProvider;
import io.raftlock.test.InMemoryCluster;

import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.jdbc.core.JdbcTemplate;

import redis.clients.jedis.RedisClient;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The procedure of docs/integrations/switching.md, with real Redis and a real node. */
@Tag("slow")
class SwitchingTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Duration LEASE = Duration.ofSeconds(4);
    private static final JdbcDataSource DATABASE = new JdbcDataSource();

    @AutoClose private static ServerProcess redis;
    @AutoClose private static ProcessCluster cluster;
    private static int redisPort;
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
        String program = System.getenv("RAFT_LOCK_TEST_REDIS");
        assumeTrue(program != null, "RAFT_LOCK_TEST_REDIS names no redis-server");
        LoopbackPorts ports = new LoopbackPorts();
        redisPort = ports.next();
        raftLockPort = ports.next();
        redis =
                new ServerProcess(
                        "Redis",
                        List.of(
                                program,
                                "--bind",
                                "127.0.0.1",
                                "--port",
                                "" + redisPort,
                                "--save",
                                ""),
                        folder.resolve("redis.log"));
        redis.start();
        cluster =
                ProcessCluster.layOut(
                        folder.resolve("nodes"),
                        1,
                        List.of("redis-address: 127.0.0.1:" + raftLockPort));
        cluster.start();
        Await.until("Redis listens", BOUND, () -> redis.log().contains("Ready to accept"));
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

    @Test
    void workDoesNotStartIfTheNewLockWasLostDuringTheWaitForRedis() {
        RedissonClient redisson = redisson();
        RLock heldByOldInstance = redisson.getLock(name);
        heldByOldInstance.lock();
        AtomicBoolean hasWorked = new AtomicBoolean();
        try (InMemoryCluster inMemory = new InMemoryCluster()) {
            RaftLockClient client = inMemory.newClient();
            SwitchingLocks locks = new SwitchingLocks(LockStage.BOTH, redisson, client);
            CompletableFuture<Void> call =
                    CompletableFuture.runAsync(
                            () -> locks.run(name, LEASE, () -> hasWorked.set(true)));
            RTopic wakeUps = redisson.getTopic("redisson_lock__channel:{" + name + "}");
            Await.until("the call waits for Redis", BOUND, () -> wakeUps.countSubscribers() > 0);

            inMemory.endSession(client);
            heldByOldInstance.unlock();

            assertThatThrownBy(() -> call.get(BOUND.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("was lost while waiting for Redis");
            assertThat(hasWorked).isFalse();
            assertThat(heldByOldInstance.isLocked()).isFalse();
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
            case REDISSON -> {
                RedissonClient redisson = redisson();
                RaftLockClient client = client();
                yield (stage, work) ->
                        new SwitchingLocks(stage, redisson, client).run(name, LEASE, work);
            }
            case SET_NX -> {
                RedisClient old = jedis(redisPort);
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

    private RedissonClient redisson() {
        Config config = new Config().setNettyThreads(2);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + redisPort);
        RedissonClient redisson = Redisson.create(config);
        cleanUps.add(redisson::shutdown);
        return redisson;
    }
}
