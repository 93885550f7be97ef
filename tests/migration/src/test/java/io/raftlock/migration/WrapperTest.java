package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.redisson.LockStage;
import io.raftlock.redisson.RedissonLocks;
import io.raftlock.test.InMemoryCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.api.RFencedLock;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What the Redisson wrapper promises beyond the results of single calls. */
@Tag("slow")
@SuppressWarnings("LockNotBeforeTry") // holds outlive these tests on purpose
class WrapperTest {
    private static final Duration BOUND = Duration.ofMinutes(2);

    @AutoClose private static RedisServer redis;
    @AutoClose private final InMemoryCluster cluster = new InMemoryCluster();
    private final RaftLockClient java = cluster.newClient();
    private final List<RedissonClient> clients = new ArrayList<>();
    private final String name = UUID.randomUUID().toString();

    @BeforeAll
    static void start(@TempDir Path folder) {
        redis = RedisServer.start(folder);
    }

    @AfterEach
    void closeClients() {
        clients.forEach(client -> client.shutdown(0, 5, SECONDS));
    }

    private RedissonClient connect(LockStage stage, Consumer<Config> change) {
        clients.add(
                RedissonLocks.wrap(
                        redis.redisson(change),
                        RaftLockClient.builder().endpoints(cluster.endpoints()),
                        stage));
        return clients.getLast();
    }

    private RedissonClient connect(LockStage stage) {
        return connect(stage, _ -> {});
    }

    private boolean isHeld(String lock) {
        return java.describe(lock).isPresent();
    }

    private void awaitWaiters(int count) {
        Await.until(
                "the queue has its length",
                BOUND,
                () -> java.describe(name).orElseThrow().waiters() == count);
    }

    /**
     * The timeout exceeds the default TTL of a session, and the long lease that of the wrapper's.
     */
    @Test
    void noLockIsFreedEarlyWhenItsHolderExits() {
        RedissonClient holder =
                connect(LockStage.NEW, config -> config.setLockWatchdogTimeout(11_000));
        long startNanos = System.nanoTime();
        holder.getLock("watched").lock();
        holder.getReadWriteLock("read").readLock().lock();
        holder.getReadWriteLock("write").writeLock().lock(11, SECONDS);
        holder.getMultiLock(holder.getLock("a"), holder.getLock("b")).lock(1, TimeUnit.HOURS);

        RedissonLocks.closeLocks(holder);

        List<String> names = List.of("watched", "read", "write");
        Await.until("one is free", BOUND, () -> !names.stream().allMatch(this::isHeld));
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThan(Duration.ofSeconds(11));
        Await.until("the session has expired", BOUND, () -> names.stream().noneMatch(this::isHeld));
        cluster.advance(Duration.ofMinutes(50));
        assertThat(List.of("a", "b")).allMatch(this::isHeld);
        cluster.advance(Duration.ofMinutes(11));
        Await.until("the lease has ended", BOUND, () -> !isHeld("a") && !isHeld("b"));
    }

    @Test
    void aLeaseThatIsLeftToExpireEndsAndCanBeTakenAgain() throws InterruptedException {
        RLock lock = connect(LockStage.NEW).getLock(name);
        assertThat(lock.tryLock(0, 300, MILLISECONDS)).isTrue();

        Await.until("the lease ends", BOUND, () -> !isHeld(name));

        assertThat(lock.isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.getHoldCount()).isOne();
    }

    @Test
    void theNameIsThatOfTheKeyOnTheRedisPort() {
        RedissonClient client = connect(LockStage.NEW, config -> ShopNames.use(config, 3));

        assertThat(client.getLock("ключ").tryLock()).isTrue();
        assertThat(client.getFairLock("a\tb").tryLock()).isTrue();
        assertThat(client.getReadWriteLock("prices").readLock().tryLock()).isTrue();

        assertThat(
                        List.of(
                                "redis-db3/shop:ключ",
                                "redis-db3/redis-binary/shop:a%09b",
                                "redis-db3/shop:prices"))
                .allMatch(this::isHeld);
        assertThat(client.getLock("ключ").getName()).isEqualTo("ключ");
    }

    @Test
    void aFencedLockHasTheClustersTokenAndRevealsNoOther()
            throws InterruptedException, ExecutionException {
        RFencedLock lock = connect(LockStage.NEW).getFencedLock(name);
        LockGrant first = java.lock(name).acquire();
        assertThat(lock.tryLockAndGetToken()).isNull();
        assertThatThrownBy(lock::getToken).isInstanceOf(IllegalMonitorStateException.class);
        RFuture<Long> token = lock.lockAndGetTokenAsync(1, TimeUnit.HOURS);

        first.release();

        assertThat(token.get())
                .isGreaterThan(first.token().value())
                .isEqualTo(lock.getToken())
                .isEqualTo(java.describe(name).orElseThrow().token().value());
    }

    @Test
    void whatIsNotSupportedNamesTheRemedyAndHoldsNothing() {
        RedissonClient client = connect(LockStage.NEW);
        RLock onRedis = RedissonLocks.unwrap(client).getLock(name);
        assertThatThrownBy(() -> client.getReadWriteLock(name).writeLock().lock(31, SECONDS))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("lockWatchdogTimeout");
        assertThatThrownBy(() -> client.reactive().getLock(name))
                .hasMessageContaining("use its async methods");
        assertThatThrownBy(() -> client.rxJava().getMap(name).getFairLock("key"))
                .hasMessageContaining("use its async methods");
        assertThatThrownBy(() -> client.getMultiLock(name, List.of("a")))
                .hasMessageContaining("getMultiLock(RLock...)");
        assertThatThrownBy(() -> client.getMultiLock(client.getLock("a"), onRedis))
                .hasMessageContaining("would stay on Redis");
        assertThatThrownBy(() -> connect(LockStage.BOTH).getFencedLock(name))
                .hasMessageContaining("reset the stored fences");
        assertThat(isHeld(name)).isFalse();

        java.lock(name).acquire();
        assertThatThrownBy(client.getLock(name)::forceUnlock)
                .hasMessageContaining("raft-lock release --force");
        assertThat(isHeld(name)).isTrue();
    }

    @Test
    void aCancelledOrInterruptedWaitLeavesTheQueue() {
        RLock lock = connect(LockStage.NEW).getLock(name);
        java.lock(name).acquire();
        RFuture<Void> waiter = lock.lockAsync();
        CompletableFuture<Exception> ended = new CompletableFuture<>();
        Thread thread =
                Thread.startVirtualThread(
                        () -> {
                            try {
                                lock.lockInterruptibly();
                            } catch (InterruptedException interrupted) {
                                ended.complete(interrupted);
                            }
                        });
        awaitWaiters(2);

        waiter.cancel(true);
        thread.interrupt();

        awaitWaiters(0);
        assertThat(ended).succeedsWithin(BOUND);
    }

    @Test
    void twoAsyncAcquiresOfOneOwnerBothSucceed() {
        RLock lock = connect(LockStage.NEW).getLock(name);
        LockGrant first = java.lock(name).acquire();
        List<Future<Void>> waiters = List.of(lock.lockAsync(), lock.lockAsync());
        awaitWaiters(1);

        first.release();

        waiters.forEach(waiter -> assertThat(waiter).succeedsWithin(BOUND));
        assertThat(lock.getHoldCount()).isEqualTo(2);
    }

    @Test
    void inBothQueriesCoverBothStoresAndAFailedTryHoldsNeither() {
        RLock old = connect(LockStage.OLD).getLock(name);
        RLock both = connect(LockStage.BOTH).getLock(name);
        old.lock(1, TimeUnit.HOURS);
        assertThat(both.isLocked()).isTrue();
        assertThat(both.remainTimeToLive()).isGreaterThan(MINUTES.toMillis(30));
        assertThat(both.tryLock()).isFalse();
        assertThat(isHeld(name)).isFalse();

        old.unlock();
        assertThat(both.tryLock()).isTrue();
        assertThat(old.forceUnlock()).isTrue();
        assertThat(both.isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(both::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(isHeld(name)).isFalse();
    }

    @Test
    void inBothALockThatIsLostDuringTheWaitForRedisIsTakenAgain() {
        RedissonClient oldClient = connect(LockStage.OLD);
        RLock old = oldClient.getLock(name);
        RLock both = connect(LockStage.BOTH).getLock(name);
        old.lock();
        RFuture<Void> waiter = both.lockAsync(1, TimeUnit.HOURS);
        Await.until(
                "the call waits for Redis",
                BOUND,
                () ->
                        oldClient
                                        .getTopic("redisson_lock__channel:{" + name + "}")
                                        .countSubscribers()
                                > 0);
        CompletableFuture<LockGrant> rival = java.lock(name).acquireAsync();
        awaitWaiters(1);

        // Frees both locks, but the rival is next only on raft-lock.
        assertThat(both.forceUnlock()).isTrue();
        assertThat(rival).succeedsWithin(BOUND);
        awaitWaiters(1);
        assertThat(waiter.isDone()).isFalse();
        assertThat(old.isLocked()).isFalse();

        rival.join().release();
        assertThat((Future<Void>) waiter).succeedsWithin(BOUND);
        assertThat(old.isLocked()).isTrue();
        assertThat(java.details(name).orElseThrow().holders().getFirst().left().orElseThrow())
                .isGreaterThan(Duration.ofMinutes(50));
    }
}
