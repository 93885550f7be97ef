package io.raftlock.bench.upgrade;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Two clients that compete for locks of all kinds, with a thread for each client and kind. A call
 * that throws, or a second holder of an exclusive lock, fails the load.
 */
final class MixedLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMillis(200);
    private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final AcquireOptions PLAIN = AcquireOptions.defaults();

    /** Rounds hold the read lock, so the write lock pauses the load. */
    private final ReadWriteLock gate = new ReentrantReadWriteLock(true);

    private final List<RaftLockClient> clients;
    private final List<CompletableFuture<?>> threads = new ArrayList<>();
    private final Map<String, AtomicInteger> holders = new ConcurrentHashMap<>();
    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean isStopped;

    MixedLoad(RaftLockClient.Builder builder) {
        clients = List.of(builder.build(), builder.build());
        List<Consumer<RaftLockClient>> kinds = new ArrayList<>();
        kinds.add(client -> exclusively(client.lock("load/mutex"), PLAIN, () -> {}));
        kinds.add(MixedLoad::letLeaseExpire);
        kinds.addAll(
                List.of(
                        client -> exclusively(client.lockSet("load/a", "load/b"), PLAIN, () -> {}),
                        this::lockInOrder,
                        this::useCachedLock,
                        this::readOrWrite,
                        MixedLoad::useSemaphore,
                        MixedLoad::detachAndTakeUp,
                        this::useLatch));
        for (RaftLockClient client : clients) {
            kinds.forEach(kind -> threads.add(Threads.start(() -> repeat(kind, client))));
        }
    }

    private boolean repeat(Consumer<RaftLockClient> kind, RaftLockClient client) {
        while (!isStopped) {
            Lock running = gate.readLock();
            running.lock();
            try {
                kind.accept(client);
            } finally {
                running.unlock();
            }
            rounds.incrementAndGet();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return true;
    }

    private void exclusively(DistributedLock lock, AcquireOptions options, Runnable inside) {
        Optional<LockGrant> grant = lock.tryAcquire(PATIENCE, options);
        if (grant.isPresent()) {
            List<String> names = List.copyOf(lock.names());
            for (String name : names) {
                Expect.that(holders(name).incrementAndGet() == 1, name + " has one holder");
            }
            LockSupport.parkNanos(HOLD_NANOS);
            inside.run();
            names.forEach(name -> holders(name).decrementAndGet());
            grant.get().release();
        }
    }

    private AtomicInteger holders(String name) {
        return holders.computeIfAbsent(name, _ -> new AtomicInteger());
    }

    private void lockInOrder(RaftLockClient client) {
        AcquireOptions owned = PLAIN.owner("in-order");
        exclusively(
                client.lock("load/a"),
                owned,
                () -> exclusively(client.lock("load/b"), owned, () -> {}));
    }

    private void useCachedLock(RaftLockClient client) {
        exclusively(client.lock("load/cached"), PLAIN.cacheFor(Duration.ofMinutes(1)), () -> {});
    }

    private void readOrWrite(RaftLockClient client) {
        String name = "load/read-write";
        if (ThreadLocalRandom.current().nextInt(3) == 0) {
            exclusively(client.readWriteLock(name).writeLock(), PLAIN, () -> {});
            return;
        }
        Optional<LockGrant> grant = client.readWriteLock(name).readLock().tryAcquire(PATIENCE);
        if (grant.isPresent()) {
            Expect.that(holders(name).get() == 0, "nobody writes beside a reader");
            grant.get().release();
        }
    }

    private static void useSemaphore(RaftLockClient client) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        DistributedSemaphore semaphore = client.semaphore("load/semaphore", 4);
        semaphore.resize(random.nextInt(1, 5));
        try {
            semaphore.tryAcquire(random.nextInt(1, 5), PATIENCE).ifPresent(LockGrant::release);
        } catch (IllegalArgumentException | LockRefusedException oversized) {
            // Newer nodes refuse a request for more permits than there are; older ones let it wait.
        }
    }

    private static void letLeaseExpire(RaftLockClient client) {
        Optional<LockGrant> _ =
                client.lock("load/lease")
                        .tryAcquire(Duration.ZERO, PLAIN.maxHold(Duration.ofMillis(60)));
    }

    private static void detachAndTakeUp(RaftLockClient client) {
        client.lock("load/detached")
                .tryAcquire(PATIENCE, PLAIN.minHold(Duration.ofMillis(50)))
                .flatMap(grant -> client.takeUp(grant.detach(Duration.ofSeconds(1))))
                .ifPresent(LockGrant::release);
    }

    private void useLatch(RaftLockClient client) {
        DistributedLatch latch = client.latch("load/latch-" + rounds.get() / 100, 3);
        if (latch.remaining() > 0 && ThreadLocalRandom.current().nextBoolean()) {
            latch.countDown();
        }
    }

    /** Returns what the task returns, which runs while no round does. */
    <T> T paused(Supplier<T> task) throws InterruptedException {
        Lock pause = gate.writeLock();
        Expect.that(
                pause.tryLock(Expect.BOUND.toSeconds(), TimeUnit.SECONDS),
                "all calls of the load return");
        try {
            return task.get();
        } finally {
            pause.unlock();
        }
    }

    /** Returns how many rounds are done, unless one has failed. */
    long rounds() {
        threads.stream().filter(CompletableFuture::isDone).forEach(MixedLoad::awaitSuccess);
        return rounds.get();
    }

    /** Ends the load, and checks that no round has failed. */
    void stop() {
        isStopped = true;
        threads.forEach(MixedLoad::awaitSuccess);
    }

    private static void awaitSuccess(CompletableFuture<?> thread) {
        Expect.completes(thread, "the load runs without a failure");
    }

    @Override
    public void close() {
        isStopped = true;
        clients.forEach(RaftLockClient::close);
    }
}
