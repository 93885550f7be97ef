package io.raftlock.bench.upgrade;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Holds and waits of every kind, which must last through the upgrade. Owned by one thread. */
final class HeldState implements AutoCloseable {
    private static final Duration LONG = Duration.ofHours(2);
    private static final AcquireOptions LEASED = AcquireOptions.defaults().maxHold(LONG);
    private static final String CACHED = "held/cached";
    private static final String LATCH = "held/latch";

    private final RaftLockClient holder;
    private final RaftLockClient waiter;
    private final List<LockGrant> grants = new ArrayList<>();

    /** By the name of a lock in whose queue they are. Each releases what it gets. */
    private final Map<String, CompletableFuture<?>> waits = new LinkedHashMap<>();

    private final List<String> expected;

    HeldState(RaftLockClient.Builder clients) {
        holder = clients.build();
        waiter = clients.build();
        grants.add(holder.lock("held/mutex").acquire(LEASED.metadata("kept")));
        queue("held/mutex", waiter.lock("held/mutex").acquireAsync());
        holdOtherKinds();
        queueForOtherKinds();
        for (String name : waits.keySet()) {
            Await.until("somebody waits for " + name, Expect.BOUND, () -> waiters(name) > 0);
        }
        expected = describe();
    }

    private void holdOtherKinds() {
        grants.add(holder.readWriteLock("held/readers").readLock().acquire());
        grants.add(waiter.readWriteLock("held/readers").readLock().acquire(LEASED));
        grants.add(holder.readWriteLock("held/upgrade").readLock().acquire());
        grants.add(holder.semaphore("held/semaphore", 3).acquire(2));
        // Holds more than the new number, which a waiter still fits into.
        grants.add(holder.semaphore("held/resized", 4).acquire(3));
        holder.semaphore("held/resized", 4).resize(2);
        grants.add(holder.lockSet("held/set-1", "held/set-2").acquire());
        holder.latch(LATCH, 2).countDown();
        holder.lock(CACHED).acquire(AcquireOptions.defaults().cacheFor(LONG)).release();
    }

    private void queueForOtherKinds() {
        queue("held/readers", waiter.readWriteLock("held/readers").writeLock().acquireAsync());
        queue(
                "held/semaphore",
                waiter.semaphore("held/semaphore", 3).acquireAsync(2, AcquireOptions.defaults()));
        queue("held/resized", waiter.semaphore("held/resized", 4).acquireAsync());
        queue("held/set-2", waiter.lockSet("held/set-2", "held/set-3").acquireAsync());
        DistributedReadWriteLock upgraded = waiter.readWriteLock("held/upgrade");
        waits.put(
                "held/upgrade",
                Threads.start(
                        () -> {
                            upgraded.readLock().run(() -> upgraded.writeLock().run(() -> {}));
                            return true;
                        }));
        DistributedLatch latch = waiter.latch(LATCH, 2);
        waits.put(LATCH, Threads.start(() -> latch.await(LONG)));
    }

    private void queue(String name, CompletableFuture<LockGrant> acquire) {
        waits.put(name, acquire.thenCompose(LockGrant::releaseAsync));
    }

    private int waiters(String name) {
        return holder.details(name).map(LockDetails::waiterCount).orElse(0);
    }

    private List<String> describe() {
        List<String> names = new ArrayList<>(waits.keySet());
        names.addAll(List.of("held/set-1", "held/set-3", CACHED));
        return names.stream().map(this::describe).toList();
    }

    private String describe(String name) {
        return "%s: token %s, %s"
                .formatted(
                        name,
                        holder.describe(name).map(LockInfo::token),
                        holder.details(name)
                                .map(
                                        each ->
                                                each.holderCount()
                                                        + " hold, "
                                                        + each.waiterCount()
                                                        + " wait"));
    }

    /** Checks that the clients and the cluster see what they saw at the start. */
    void verify() {
        grants.forEach(grant -> Expect.that(grant.isHeld(), grant.lockName() + " is still held"));
        waits.forEach(
                (name, wait) -> Expect.that(!wait.isDone(), "the wait for " + name + " goes on"));
        List<String> found = describe();
        Expect.that(found.equals(expected), "the locks are " + expected + ", not " + found);
        Expect.that(
                holder.describe(CACHED).filter(LockInfo::isCached).isPresent(),
                "a lock is still cached");
    }

    /** Releases everything, and checks that each waiter gets its turn. */
    void release() {
        grants.forEach(LockGrant::release);
        holder.latch(LATCH, 2).countDown();
        queue(CACHED, waiter.lock(CACHED).acquireAsync());
        waits.forEach((name, wait) -> Expect.completes(wait, "the wait for " + name + " ends"));
    }

    @Override
    public void close() {
        waiter.close();
        holder.close();
    }
}
