package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisTimeoutException;
import org.redisson.config.Config;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Unchanged Redisson on three nodes. The pom repeats the tagged tests with older versions. */
class RedissonTest {
    private static final Duration BOUND = Duration.ofSeconds(90);
    private static final String ADDRESS = "RAFT_LOCK_REDIS_ADDRESS";
    private static final String EVERY_VERSION = "every-redisson";

    /** The oldest version has no RFencedLock, so no method or lambda may take one. */
    private static final String FENCED = "fenced";

    private static final LoopbackPorts PORTS = new LoopbackPorts();

    @AutoClose private static ProcessCluster cluster;
    private final List<RedissonClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ProcessCluster.layOut(folder, 3, List.of());
        cluster.nodes()
                .forEach(node -> node.environment().put(ADDRESS, "127.0.0.1:" + PORTS.next()));
        cluster.start();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(client -> client.shutdown(0, 5, TimeUnit.SECONDS));
    }

    /** YAML is the one way to configure all versions alike. */
    private RedissonClient connect(String yaml) throws IOException {
        RedissonClient client =
                Redisson.create(
                        Config.fromYAML(
                                yaml + "\ncodec: !<org.redisson.client.codec.StringCodec> {}"));
        clients.add(client);
        return client;
    }

    private static String single(String address) {
        return "singleServerConfig: {address: 'redis://%s'}".formatted(address);
    }

    private static String single(NodeProcess node) {
        return single(node.environment().get(ADDRESS));
    }

    private static String sentinels() {
        return "sentinelServersConfig: {masterName: raft-lock, sentinelAddresses: %s}"
                .formatted(
                        cluster.nodes().stream()
                                .map(node -> "'redis://" + node.environment().get(ADDRESS) + "'")
                                .toList());
    }

    private static RaftLockClient javaClient() {
        return RaftLockClient.builder().endpoints(cluster.endpoints()).build();
    }

    @Test
    @Tag(EVERY_VERSION)
    void randomCallsGiveTheSameResultsAsOnRedis(@TempDir Path folder) throws Exception {
        try (RedisServer redis = RedisServer.start(folder)) {
            // A renewal would change the TTLs that are compared.
            String noRenewal = "\nlockWatchdogTimeout: 3600000";
            String onRedis = single("127.0.0.1:" + redis.port()) + noRenewal;
            RedissonClient[] expected = {connect(onRedis), connect(onRedis)};
            RedissonClient[] actual = {
                connect(sentinels() + noRenewal),
                connect(single(cluster.awaitFollower(BOUND)) + noRenewal)
            };

            for (int seed = 1; seed <= Integer.getInteger("redisson.seeds", 2); seed++) {
                assertThat(RandomLockCalls.results(seed, 300, actual))
                        .containsExactlyElementsOf(RandomLockCalls.results(seed, 300, expected))
                        .anyMatch(result -> result.endsWith("count 3"));
            }
        }
    }

    @Test
    @Tag(EVERY_VERSION)
    void itTakesTurnsWithAJavaHolderUnderRisingTokens() throws Exception {
        RedissonClient redisson = connect(single(cluster.awaitFollower(BOUND)));
        RLock lock = redisson.getLock("shared");
        try (RaftLockClient java = javaClient()) {
            LockGrant first = java.lock("shared").acquire();
            RFuture<Void> waiter = lock.lockAsync();
            assertThat(lock.tryLock(200, TimeUnit.MILLISECONDS)).isFalse();
            assertThat(lock.forceUnlock()).isFalse();
            first.release();
            waiter.get(BOUND.toSeconds(), TimeUnit.SECONDS);

            long token = RedissonTokens.of(redisson, lock);
            assertThat(token).isGreaterThan(first.token().value());
            assertThat(lock.tryLock()).isTrue();
            lock.unlock();
            assertThat(RedissonTokens.of(redisson, lock)).isEqualTo(token);
            assertThat(java.lock("shared").tryLock()).isFalse();
            lock.unlock();

            assertThatThrownBy(() -> RedissonTokens.of(redisson, lock))
                    .isInstanceOf(IllegalMonitorStateException.class);
            assertThat(java.lock("shared").acquire().token().value()).isGreaterThan(token);
        }
    }

    @Test
    @Tag(EVERY_VERSION)
    void otherKindsFailAtTheirFirstWriteAndHoldNothing() throws IOException {
        RedissonClient redisson = connect(single(cluster.awaitLeader(BOUND)));
        List<ThrowingCallable> writes =
                List.of(
                        () -> redisson.getFairLock("other").tryLock(),
                        () -> redisson.getReadWriteLock("other").readLock().tryLock(),
                        () -> redisson.getReadWriteLock("other").writeLock().tryLock(),
                        () -> redisson.getCountDownLatch("other").trySetCount(2),
                        () -> redisson.getMap("other").put("k", "v"),
                        () -> redisson.getMap("other").fastPut("k", "v"));

        assertThat(writes)
                .allSatisfy(
                        write ->
                                assertThatThrownBy(write)
                                        .hasMessageContaining("use the Java client"));
        assertThatThrownBy(writes.get(0)).hasMessageContaining("change getFairLock to getLock");
        assertThat(redisson.getLock("other").isLocked()).isFalse();
    }

    /** Not for every version: in 3.34, a semaphore's call never returns after any error reply. */
    @Test
    void soDoSemaphores() throws IOException {
        RedissonClient redisson = connect(single(cluster.awaitLeader(BOUND)));
        List<ThrowingCallable> writes =
                List.of(
                        () -> redisson.getSemaphore("other").trySetPermits(2),
                        () -> redisson.getSemaphore("other").tryAcquire(),
                        () -> redisson.getPermitExpirableSemaphore("other").trySetPermits(2));

        assertThat(writes)
                .allSatisfy(
                        write ->
                                assertThatThrownBy(write)
                                        .hasMessageContaining("use the Java client"));
        assertThat(redisson.getLock("other").isLocked()).isFalse();
    }

    @Test
    @Tag(EVERY_VERSION)
    @Tag(FENCED)
    void aFencedLockTakesTurnsWithAJavaHolderUnderRisingTokens() throws Exception {
        RedissonClient redisson = connect(sentinels());
        RFencedLock lock = redisson.getFencedLock("fenced");
        try (RaftLockClient java = javaClient()) {
            LockGrant first = java.lock("fenced").acquire();
            assertThat(lock.tryLockAndGetToken(0, TimeUnit.SECONDS))
                    .as("a hold without an expiry")
                    .isNull();
            assertThat(lock.tryLockAndGetToken(200, TimeUnit.MILLISECONDS)).isNull();
            assertThat(lock.tryLock()).isFalse();
            RFuture<Long> waiter = lock.lockAndGetTokenAsync();
            first.release();

            long token = waiter.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            assertThat(token)
                    .isGreaterThan(first.token().value())
                    .isEqualTo(RedissonTokens.of(redisson, lock));
            assertThat(lock.lockAndGetToken()).as("on re-entry").isEqualTo(token);
            assertThat(lock.tryLock()).isTrue();
            assertThat(lock.getHoldCount()).isEqualTo(3);
            assertThat(
                            connect(sentinels())
                                    .getFencedLock("fenced")
                                    .tryLockAndGetToken(0, TimeUnit.SECONDS))
                    .isNull();
            for (int holds = 3; holds > 0; holds--) {
                assertThat(java.lock("fenced").tryLock()).isFalse();
                lock.unlock();
            }

            assertThat(java.lock("fenced").acquire().token().value()).isGreaterThan(token);
        }
    }

    /** Uses PostgreSQL if RAFT_LOCK_POSTGRESQL is set, else H2. */
    @Test
    @Tag(EVERY_VERSION)
    @Tag(FENCED)
    void aGuardRejectsAFencedLocksHolderThatPausedBeyondItsLease() throws Exception {
        RFencedLock paused = connect(sentinels()).getFencedLock("account");
        RFencedLock successor = connect(sentinels()).getFencedLock("account");
        ColumnGuard guard = new ColumnGuard("account", "id", "fence");
        String url = System.getenv().getOrDefault("RAFT_LOCK_POSTGRESQL", "jdbc:h2:mem:");
        try (Connection database = DriverManager.getConnection(url);
                Statement sql = database.createStatement()) {
            sql.execute("CREATE TEMPORARY TABLE account (id INT, balance INT, fence BIGINT)");
            sql.execute("INSERT INTO account VALUES (7, 0, 0)");
            FencingToken old = new FencingToken(paused.tryLockAndGetToken(0, 1, TimeUnit.SECONDS));
            guard.updateOrThrow(database, old, 7, "balance = 1");

            FencingToken next =
                    new FencingToken(
                            successor.tryLockAndGetToken(BOUND.toSeconds(), TimeUnit.SECONDS));
            guard.updateOrThrow(database, next, 7, "balance = 2");

            assertThatThrownBy(() -> guard.updateOrThrow(database, old, 7, "balance = 3"))
                    .isInstanceOf(StaleTokenException.class);
            assertThat(paused.getTokenAsync().toCompletableFuture())
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withMessageContaining("lockAndGetToken or tryLockAndGetToken");
            try (ResultSet row = sql.executeQuery("SELECT balance FROM account")) {
                assertThat(row.next()).isTrue();
                assertThat(row.getInt(1)).isEqualTo(2);
            }
        }
    }

    /** Redisson would resend both if the port knew WAIT, and each acquire would count. */
    @Test
    void aDelayedAcquireOrUnlockIsNotResent() throws Exception {
        String address = cluster.awaitLeader(BOUND).environment().get(ADDRESS);
        try (DelayingProxy proxy = new DelayingProxy(URI.create("redis://" + address).getPort())) {
            // As in Sentinel mode, and unlike with a single server, Redisson probes WAIT.
            RLock lock =
                    connect(
                                    "masterSlaveServersConfig: {masterAddress: 'redis://%s', readMode: MASTER}"
                                            .formatted(proxy.address()))
                            .getLock("delayed");
            Runnable acquire = () -> lock.lock(1, TimeUnit.HOURS);
            acquire.run();
            acquire.run();
            lock.unlock();

            assertThat(copiesSentWhileDelayed(proxy, acquire)).isEqualTo(1);
            Await.until("the acquire has counted once", BOUND, () -> lock.getHoldCount() == 2);
            assertThat(copiesSentWhileDelayed(proxy, lock::unlock)).isEqualTo(1);
            Await.until("the unlock has counted once", BOUND, () -> lock.getHoldCount() == 1);
        }
    }

    private static int copiesSentWhileDelayed(DelayingProxy proxy, Runnable call) {
        proxy.hold();
        assertThatThrownBy(call::run).isInstanceOf(RedisTimeoutException.class);
        return proxy.release();
    }

    @Test
    @Tag("long")
    void aThousandLocksAndAWaiterOutliveThreeLeaders() throws Exception {
        RedissonClient redisson = connect(sentinels());
        List<RLock> locks =
                IntStream.range(0, 1_000).mapToObj(i -> redisson.getLock("many/" + i)).toList();
        locks.forEach(RLock::lock);
        RLock unwatched = redisson.getLock("unwatched");
        assertThat(unwatched.tryLock(0, 35, TimeUnit.SECONDS)).isTrue();
        RLock awaited = redisson.getLock("awaited");
        assertThat(awaited.tryLock(0, 1, TimeUnit.HOURS)).isTrue();
        RLock wanted = connect(sentinels()).getLock("awaited");
        RFuture<Void> waiter = wanted.lockAsync();

        for (int kills = 0; kills < 3; kills++) {
            // A waiter tries once after it subscribes, and that call can throw if its node dies.
            assertThat(wanted.tryLock(6, TimeUnit.SECONDS)).isFalse();
            cluster.awaitLeader(BOUND).kill();
            cluster.start();
            cluster.awaitAgreement();
        }
        Await.until("a lock without the watchdog has expired", BOUND, () -> !unwatched.isLocked());

        assertThat(locks).allMatch(RLock::isHeldByCurrentThread);
        assertThat(waiter.toCompletableFuture()).isNotDone();
        awaited.unlock();
        waiter.get(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    /** Old versions resend the unlock meanwhile, and mishandle TRYAGAIN. */
    @Test
    @Tag(EVERY_VERSION)
    void anUnlockThatReachesAPausedNodeCountsAtMostOnce() throws Exception {
        NodeProcess follower = cluster.awaitFollower(BOUND);
        RLock lock = connect(single(follower)).getLock("stale");
        for (int i = 0; i < 3; i++) {
            assertThat(lock.tryLock(0, 1, TimeUnit.HOURS)).isTrue();
        }
        lock.unlock();
        RFuture<Void> unlock;
        follower.pause();
        try {
            unlock = lock.unlockAsync();
            TimeUnit.MILLISECONDS.sleep(3_500);
        } finally {
            follower.resume();
        }

        boolean hasFailed =
                unlock.handle((done, failure) -> failure != null)
                        .toCompletableFuture()
                        .get(BOUND.toSeconds(), TimeUnit.SECONDS);
        assertThat(lock.getHoldCount()).isEqualTo(hasFailed ? 2 : 1);
    }

    @Test
    void withTlsAndAUserOnlyTheLockNeedsARight(@TempDir Path folder) throws Exception {
        try (LeastRightsCluster secured = new LeastRightsCluster(folder.resolve("nodes"), "app/")) {
            String address = LeastRightsCluster.HOST + ":" + PORTS.next();
            secured.nodes().get(0).environment().put(ADDRESS, address);
            secured.start();
            Path trust = trustStore(secured.authority());
            RedissonClient redisson =
                    connect(
                            "singleServerConfig: {address: 'rediss://%s', username: app, password: '%s', sslTruststore: '%s', sslTruststorePassword: changeit}"
                                    .formatted(address, secured.secret(), trust.toUri()));

            RLock lock = redisson.getLock("app/job");
            assertThat(lock.tryLock(0, 1, TimeUnit.HOURS)).isTrue();
            RFuture<Void> waiter = lock.lockAsync(1L << 40);
            lock.unlock();
            waiter.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            assertThat(redisson.getFencedLock("app/fenced").lockAndGetToken()).isPositive();
            lock.unlockAsync(1L << 40).get(BOUND.toSeconds(), TimeUnit.SECONDS);
            assertThat(secured.denials()).isEmpty();

            assertThatThrownBy(redisson.getLock("other")::tryLock).hasMessageContaining("NOPERM");
            assertThat(secured.denials()).isNotEmpty().allMatch(line -> line.contains("\"other\""));
        }
    }

    private static Path trustStore(Path ca) throws Exception {
        Path file = ca.resolveSibling("trust.p12");
        try (InputStream in = Files.newInputStream(ca);
                OutputStream out = Files.newOutputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, "changeit".toCharArray());
        }
        return file;
    }
}
