package io.raftlock.maven.resolver;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.LockGrant;

import org.eclipse.aether.named.NamedLock;
import org.eclipse.aether.named.NamedLockKey;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One or several locks of the cluster that a thread locks together. Reentrant; a thread that holds
 * one of them shared cannot lock it exclusively.
 */
final class ClusterNamedLock implements NamedLock {
    private final List<String> names;
    private final List<String> resources;
    private final Function<String, DistributedReadWriteLock> locks;
    private final ThreadLocal<Holds> holds;

    /**
     * @param names in the order in which all builds lock them
     * @param resources what they protect, for messages
     * @param holds what the current thread holds
     */
    ClusterNamedLock(
            List<String> names,
            List<String> resources,
            Function<String, DistributedReadWriteLock> locks,
            ThreadLocal<Holds> holds) {
        this.names = names;
        this.resources = resources;
        this.locks = locks;
        this.holds = holds;
    }

    /** Returns what Resolver 1.9 calls this lock. */
    public String name() {
        return String.join(", ", names);
    }

    @Override
    public NamedLockKey key() {
        return NamedLockKey.of(name(), resources);
    }

    @Override
    public boolean lockShared(long time, TimeUnit unit) throws InterruptedException {
        return lock(false, unit.toNanos(time));
    }

    @Override
    public boolean lockExclusively(long time, TimeUnit unit) throws InterruptedException {
        for (String name : names) {
            if (holds.get().isShared(name)) {
                throw LockUpgrades.refusal(name);
            }
        }
        return lock(true, unit.toNanos(time));
    }

    private boolean lock(boolean isExclusive, long nanos) throws InterruptedException {
        Holds mine = holds.get();
        List<String> missing = names.stream().filter(name -> !mine.contains(name)).toList();
        List<LockGrant> grants =
                acquire(
                        missing.stream()
                                .map(locks)
                                .map(lock -> isExclusive ? lock.writeLock() : lock.readLock())
                                .toList(),
                        nanos);
        if (grants.size() < missing.size()) {
            return false;
        }
        Iterator<LockGrant> newest = grants.iterator();
        for (String name : names) {
            if (mine.contains(name)) {
                mine.reenter(name);
            } else {
                mine.add(name, newest.next(), isExclusive);
            }
        }
        return true;
    }

    /**
     * Returns a grant of each lock, or none if the time was too short. Who waits holds only locks
     * that come earlier in the order, so builds cannot wait for each other.
     */
    private static List<LockGrant> acquire(List<DistributedLock> locks, long nanos)
            throws InterruptedException {
        long end = System.nanoTime() + nanos;
        List<LockGrant> grants = new ArrayList<>();
        try {
            while (grants.size() < locks.size()) {
                Duration left = Duration.ofNanos(end - System.nanoTime());
                Optional<LockGrant> next = await(locks.get(grants.size()), left);
                if (next.isEmpty()) {
                    break;
                }
                grants.add(next.get());
                grants.addAll(takeFree(locks.subList(grants.size(), locks.size())));
            }
        } finally {
            if (grants.size() < locks.size()) {
                grants.forEach(LockGrant::releaseAsync);
            }
        }
        return grants.size() < locks.size() ? List.of() : grants;
    }

    /** Returns empty only if the cluster says that the lock is taken. */
    private static Optional<LockGrant> await(DistributedLock lock, Duration longest)
            throws InterruptedException {
        try {
            Optional<LockGrant> grant = lock.tryAcquire(longest);
            // A timed wait also ends empty early in an outage, which a try without a wait reports.
            return grant.isPresent() ? grant : lock.tryAcquire(Duration.ZERO);
        } catch (CancellationException cancelled) {
            Thread.interrupted();
            InterruptedException interrupted = new InterruptedException(cancelled.getMessage());
            interrupted.initCause(cancelled);
            throw interrupted;
        }
    }

    /**
     * Asks for all locks at once, and returns the grants of those before the first that is taken.
     */
    private static List<LockGrant> takeFree(List<DistributedLock> locks) {
        List<CompletableFuture<Optional<LockGrant>>> tries =
                locks.stream()
                        .map(lock -> lock.tryAcquireAsync(Duration.ZERO))
                        // The wait for the lock tells of the failure.
                        .map(attempt -> attempt.exceptionally(failure -> Optional.empty()))
                        .toList();
        List<LockGrant> leading = new ArrayList<>();
        boolean isLeading = true;
        for (CompletableFuture<Optional<LockGrant>> attempt : tries) {
            Optional<LockGrant> grant = attempt.join();
            isLeading &= grant.isPresent();
            if (isLeading) {
                leading.add(grant.get());
            } else {
                grant.ifPresent(LockGrant::releaseAsync);
            }
        }
        return leading;
    }

    /** Releases all locks, the last one first. Reports a loss as {@link Holds#leave} does. */
    @Override
    public void unlock() {
        for (int i = names.size() - 1; i >= 0; i--) {
            holds.get().leave(names.get(i));
        }
    }

    /** Does nothing: the lock has no resources of its own. */
    @Override
    public void close() {}

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterNamedLock lock
                && names.equals(lock.names)
                && holds.equals(lock.holds);
    }

    @Override
    public int hashCode() {
        return names.hashCode();
    }
}
