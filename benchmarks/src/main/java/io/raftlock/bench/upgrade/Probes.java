package io.raftlock.bench.upgrade;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Credentials;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ProgramFailedException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The situations that formats decide differently. Each probe compares the digests while its
 * situation lasts, since a node that used the wrong rule would agree again once the locks are free.
 * It returns what the cluster decided. Owned by one thread.
 */
final class Probes implements AutoCloseable {
    private static final AcquireOptions PLAIN = AcquireOptions.defaults();
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(40);
    private static final int EXPIRIES = 6;
    private static final int READERS = 1_500;
    private static final int READERS_AT_ONCE = 50;

    private final MixedCluster cluster;
    private final String prefix;
    private final RaftLockClient first;
    private final RaftLockClient second;

    /** Grants and acquires that last until the clients close; a dropped grant logs a warning. */
    private final List<Object> kept = new ArrayList<>();

    /**
     * @param prefix of the names, new for each instance
     */
    Probes(MixedCluster cluster, RaftLockClient.Builder clients, String prefix) {
        this.cluster = cluster;
        this.prefix = prefix;
        first = clients.build();
        second = clients.build();
    }

    /** Runs all probes, and returns the decisions. Closing ends what they hold and wait for. */
    List<String> run() {
        triesMeetExpiredHolds();
        readersAreGrantedAndExpireTogether();
        return List.of(
                "oversized waiter " + oversizedWaiter(),
                "ordered locker behind a set " + orderedLockerBehindASet(),
                "timed locker that keeps passing a set " + timedLockerAgainstNameOrder(),
                "upgrade without its read hold " + upgradeWithoutItsReadHold(),
                "minimum hold after a take-up " + minimumHoldAfterATakeUp(),
                "mutex named like a latch that was only read " + nameOfALatchThatWasRead(),
                "holder of a forced release without a grace period " + forcedReleaseByDefault(),
                "reservation that is deleted without a grace period " + deletionByDefault(),
                "busy holder whose user is removed " + holderOfARemovedUser());
    }

    /** Format 9 ends the reservation at once, and format 10 refuses that. */
    private String deletionByDefault() {
        String name = prefix + "deleted";
        kept.add(first.lock(name).acquire().detach(LONG));
        try {
            cluster.command(Distribution.find(), "delete", name, "--force");
        } catch (ProgramFailedException failed) {
            Expect.that(
                    String.valueOf(failed.getMessage()).contains("--grace"),
                    "only --grace is missing");
        }
        compareDigests();
        return first.details(name).isPresent() ? "stays" : "ends";
    }

    /** Format 9 ends the hold at once, and format 10 waits for its work. */
    private String holderOfARemovedUser() {
        String name = prefix + "removed";
        Credentials user = cluster.addUser(Distribution.find(), name);
        CompletableFuture<Void> isRunning = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Callable<Void> work =
                () -> {
                    isRunning.complete(null);
                    return mayEnd.join();
                };
        try (RaftLockClient client = cluster.client().credentials(user).build()) {
            CompletableFuture<Void> job = Threads.start(() -> client.lock(name).call(work));
            try {
                Expect.completes(isRunning, "the user gets a lock");
                cluster.command(Distribution.find(), "users", "remove", name);
                compareDigests();
                return first.details(name).isPresent() ? "keeps the lock" : "loses the lock";
            } finally {
                mayEnd.complete(null);
                Expect.completes(job.handle((_, _) -> true), "the job ends");
            }
        }
    }

    /** Format 8 refuses the command that waits for the holder, and format 9 applies it. */
    private String forcedReleaseByDefault() {
        LockGrant grant = first.lock(prefix + "forced").acquire();
        cluster.forceRelease(grant.lockName());
        compareDigests();
        return grant.isHeld() ? "keeps the lock" : "loses the lock";
    }

    private String oversizedWaiter() {
        DistributedSemaphore semaphore = first.semaphore(prefix + "semaphore", 4);
        kept.add(semaphore.acquire());
        CompletableFuture<LockGrant> oversized = semaphore.acquireAsync(4, PLAIN);
        awaitWaiters(semaphore.name(), 1);
        semaphore.resize(2);
        compareDigests();
        kept.add(semaphore.acquireAsync(3, PLAIN));
        kept.add(semaphore.acquireAsync(1, PLAIN));
        compareDigests();
        return outcome(oversized);
    }

    private String orderedLockerBehindASet() {
        AcquireOptions owned = PLAIN.owner("in-order");
        kept.add(first.lock(prefix + "a").acquire(owned));
        kept.add(second.lockSet(prefix + "a", prefix + "b").acquireAsync());
        awaitWaiters(prefix + "b", 1);
        CompletableFuture<?> next = first.lock(prefix + "b").tryAcquireAsync(LONG, owned);
        compareDigests();
        return outcome(next);
    }

    /** Formats 6 and 7 keep different records of these passes. */
    private String timedLockerAgainstNameOrder() {
        AcquireOptions owned = PLAIN.owner("against-order");
        LockGrant held = first.lock(prefix + "z").acquire(owned);
        kept.add(second.lockSet(prefix + "x", prefix + "y", prefix + "z").acquireAsync());
        awaitWaiters(prefix + "x", 1);
        kept.add(first.lock(prefix + "y").tryAcquire(Duration.ZERO, owned));
        held.release();
        int passes = 0;
        for (int tries = 0; tries < 3; tries++) {
            Optional<LockGrant> grant = first.lock(prefix + "x").tryAcquire(Duration.ZERO, owned);
            grant.ifPresent(LockGrant::release);
            passes += grant.isPresent() ? 1 : 0;
        }
        compareDigests();
        return "passes " + passes + " of 3 times";
    }

    private String upgradeWithoutItsReadHold() {
        String name = prefix + "upgrade";
        kept.add(second.readWriteLock(name).readLock().acquire());
        DistributedReadWriteLock lock = first.readWriteLock(name);
        CompletableFuture<Boolean> upgrade =
                Threads.start(
                        () -> {
                            lock.readLock().lockWith(PLAIN.maxHold(Duration.ofSeconds(2)));
                            return lock.writeLock().tryLock(LONG.toSeconds(), TimeUnit.SECONDS);
                        });
        Await.until(
                "the read hold of the upgrade ends",
                Expect.BOUND,
                () ->
                        upgrade.isDone()
                                || second.details(name)
                                        .filter(
                                                now ->
                                                        now.holderCount() == 1
                                                                && now.waiterCount() == 1)
                                        .isPresent());
        compareDigests();
        return outcome(upgrade);
    }

    private String minimumHoldAfterATakeUp() {
        DistributedLock lock = first.lock(prefix + "detached");
        Optional<LockGrant> taken = second.takeUp(lock.acquire(PLAIN.minHold(LONG)).detach(LONG));
        Expect.that(taken.isPresent(), "a detached hold can be taken up");
        compareDigests();
        taken.get().release();
        compareDigests();
        Optional<LockGrant> next = lock.tryAcquire(Duration.ZERO);
        next.ifPresent(kept::add);
        return next.isPresent() ? "is dropped" : "is kept";
    }

    private String nameOfALatchThatWasRead() {
        DistributedLatch latch = first.latch(prefix + "latch", 2);
        Expect.that(latch.remaining() == 2, "a new latch has its full count");
        compareDigests();
        Expect.completes(Threads.start(() -> latch.await(SHORT)), "a wait for a latch times out");
        compareDigests();
        CompletableFuture<?> asMutex = first.lock(latch.name()).tryAcquireAsync(LONG);
        compareDigests();
        return outcome(asMutex);
    }

    /** The tries go on without a pause, so that one arrives between a deadline and its expiry. */
    private void triesMeetExpiredHolds() {
        for (int i = 0; i < EXPIRIES; i++) {
            String name = prefix + "expired-" + i;
            if (i % 2 == 0) {
                holdBriefly(name);
            } else {
                first.lock(name).acquire(PLAIN.minHold(SHORT)).release();
            }
            long end = System.nanoTime() + Expect.BOUND.toNanos();
            Optional<LockGrant> next = Optional.empty();
            while (next.isEmpty()) {
                Expect.that(System.nanoTime() - end < 0, "a hold expires");
                next = second.lock(name).tryAcquire(Duration.ZERO);
            }
            kept.add(next.get());
        }
        compareDigests();
    }

    private void holdBriefly(String name) {
        try {
            kept.add(first.lock(name).acquire(PLAIN.maxHold(SHORT)));
        } catch (LockLostException lost) {
            // On a busy machine, the lease can end before the grant arrives.
            if (lost.reason() != LossReason.MAX_HOLD_REACHED) {
                throw lost;
            }
        }
    }

    private void readersAreGrantedAndExpireTogether() {
        String name = prefix + "readers";
        LockGrant writer = first.readWriteLock(name).writeLock().acquire();
        List<CompletableFuture<LockGrant>> readers = new ArrayList<>();
        DistributedLock read = second.readWriteLock(name).readLock();
        for (int i = 0; i < READERS; i++) {
            // Older nodes search the whole queue for deadlocks, so one burst would stall them.
            if (i % READERS_AT_ONCE == 0) {
                awaitWaiters(name, i);
            }
            readers.add(read.acquireAsync(PLAIN.maxHold(Duration.ofSeconds(3))));
        }
        awaitWaiters(name, READERS);
        writer.release();
        compareDigests();
        kept.add(
                Expect.completes(
                        first.readWriteLock(name).writeLock().acquireAsync(), "all leases end"));
        compareDigests();
        Expect.that(readers.stream().allMatch(CompletableFuture::isDone), "no reader still waits");
    }

    private void awaitWaiters(String name, int count) {
        Await.until(
                count + " wait for " + name,
                Expect.BOUND,
                () -> first.details(name).map(LockDetails::waiterCount).orElse(0) == count);
    }

    private void compareDigests() {
        // A client's requests are applied in order, so this follows its asynchronous ones.
        first.lock(prefix + "barrier").acquire().release();
        cluster.awaitEqualDigests();
    }

    private String outcome(CompletableFuture<?> call) {
        kept.add(call);
        if (!call.isDone()) {
            return "waits";
        }
        if (call.isCompletedExceptionally()) {
            return "is refused";
        }
        Object result = call.join();
        boolean isEmpty = result instanceof Optional<?> grant && grant.isEmpty();
        return isEmpty || result.equals(false) ? "ends without the lock" : "is granted";
    }

    @Override
    public void close() {
        second.close();
        first.close();
    }
}
