package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A single search for a deadlock.
 *
 * <p>An owner is <i>stuck</i> if it waits without a timeout, and the owners that are not stuck
 * could not free what it waits for, even by releasing everything. A cycle through one permit of a
 * semaphore is thus no deadlock if another holder can return a permit. Holds with a deadline are
 * ignored, because they end on their own. A cached lock counts only while a waiting owner has
 * declared it to be in use.
 *
 * <p>The search follows only holders that are themselves waiting, and never walks a queue. All
 * waiters for a shared lock wait for the same holders, so of the requests ahead in the queue, only
 * the largest matters. Lock sets ahead in the queue of a mutex do not matter at all, because they
 * can be bypassed: see {@link SetPassing}.
 */
final class Deadlocks {
    /**
     * An edge of the wait-for graph.
     *
     * @param lock the awaited lock
     * @param blocker the claim that blocks the waiter
     * @param isHold true if the blocking claim holds the lock, false if it is ahead in the queue
     */
    record Link(LockName lock, Claim blocker, boolean isHold) {}

    /** A waiting owner, and its holds on the locks in this search. */
    private static final class Waiter {
        private final Owner owner;
        private final Claim wait;
        private final List<BlockingHold> holds = new ArrayList<>();
        private boolean isStuck = true;

        private Waiter(Claim wait) {
            this.wait = wait;
            owner = wait.owner();
        }
    }

    private record BlockingHold(AwaitedLock lock, Waiter holder, Claim claim) {}

    /**
     * A lock that an owner in this search waits for, with those of its holds whose owners are also
     * waiting.
     */
    private static final class AwaitedLock {
        private final Lock lock;
        private final List<BlockingHold> holds = new ArrayList<>();

        /** The permits of the holders that are still presumed stuck. */
        private long stuckPermits;

        private AwaitedLock(Lock lock) {
            this.lock = lock;
        }
    }

    private final Locks locks;
    private final BlockedOwners blockedOwners;

    /** The step budget of this search. Its {@code step()} returns false once it is used up. */
    private final WorkBudget.Search search;

    private final Waiter requester;
    private final LinkedHashMap<Owner, Waiter> byOwner = new LinkedHashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final LinkedHashMap<LockName, AwaitedLock> awaitedLocks = new LinkedHashMap<>();

    private Deadlocks(
            Locks locks, BlockedOwners blockedOwners, WorkBudget.Search search, Claim claim) {
        this.locks = locks;
        this.blockedOwners = blockedOwners;
        this.search = search;
        requester = new Waiter(claim);
        byOwner.put(requester.owner, requester);
        waiters.add(requester);
    }

    /**
     * Returns the wait cycle that the claim closes, starting at the claim. The list is empty if the
     * claim's locks can become free, or if the search runs out of steps.
     *
     * @param claim a claim that is waiting or about to wait
     */
    static List<Link> findCycle(
            Claim claim, Locks locks, BlockedOwners blockedOwners, WorkBudget.Search search) {
        Deadlocks deadlocks = new Deadlocks(locks, blockedOwners, search, claim);
        deadlocks.buildGraph();
        return !deadlocks.requester.holds.isEmpty() && deadlocks.isRequesterStuck()
                ? deadlocks.cycle()
                : List.of();
    }

    /**
     * Builds the claim's wait-for graph. An incomplete graph can miss a deadlock, but never shows a
     * false one.
     */
    private void buildGraph() {
        for (int index = 0; index < waiters.size(); index++) {
            for (LockName name : waiters.get(index).wait.names()) {
                if (!search.step()) {
                    return;
                }
                Lock lock = awaitedLocks.containsKey(name) ? null : locks.find(name);
                // A latch cannot cause a deadlock, because any client may count it down.
                if (lock != null && lock.kind() != LockMode.Kind.LATCH) {
                    AwaitedLock awaitedLock = new AwaitedLock(lock);
                    awaitedLocks.put(name, awaitedLock);
                    blockedOwners
                            .holdsOfBlockedOwners(lock, requester.owner, search)
                            .forEach(hold -> addHold(awaitedLock, hold));
                }
            }
        }
    }

    private void addHold(AwaitedLock lock, Grant hold) {
        Claim wait = hold.hasDeadline() ? null : waitOfHolder(hold);
        if (wait == null) {
            return;
        }
        Waiter holder = byOwner.get(wait.owner());
        if (holder == null) {
            holder = new Waiter(wait);
            byOwner.put(holder.owner, holder);
            waiters.add(holder);
        }
        BlockingHold blockingHold = new BlockingHold(lock, holder, hold.claim());
        holder.holds.add(blockingHold);
        lock.holds.add(blockingHold);
        lock.stuckPermits += hold.claim().permits();
    }

    private @Nullable Claim waitOfHolder(Grant hold) {
        return requester.wait.isFromHolderOf(hold)
                ? requester.wait
                : blockedOwners.waitOfHolder(hold);
    }

    /**
     * Eliminates every waiter that can finish, and returns whether the requester remains. The
     * waiters found last have the fewest dependencies, so they are checked first.
     */
    private boolean isRequesterStuck() {
        boolean hasChanged = true;
        while (hasChanged && requester.isStuck) {
            hasChanged = false;
            for (int index = waiters.size() - 1; index >= 0; index--) {
                Waiter waiter = waiters.get(index);
                if (!search.step()) {
                    return false;
                }
                if (waiter.isStuck && !isBlocked(waiter)) {
                    waiter.isStuck = false;
                    waiter.holds.forEach(
                            blockingHold ->
                                    blockingHold.lock.stuckPermits -= blockingHold.claim.permits());
                    hasChanged = true;
                }
            }
        }
        return requester.isStuck;
    }

    private boolean isBlocked(Waiter waiter) {
        for (LockName name : waiter.wait.names()) {
            AwaitedLock lock = search.step() ? awaitedLocks.get(name) : null;
            if (lock != null && lock.stuckPermits > 0 && isBlocked(waiter, lock)) {
                return true;
            }
        }
        return false;
    }

    private boolean isBlocked(Waiter waiter, AwaitedLock awaitedLock) {
        Lock lock = awaitedLock.lock;
        Claim upgrade =
                requester.wait.name().equals(lock.name()) && lock.isUpgrade(requester.wait)
                        ? requester.wait
                        : lock.upgrade();
        if (upgrade != null && upgrade.isUntimed()) {
            // An upgrade precedes all other waiters, and waits for every other reader.
            boolean isUpgradeStuck = awaitedLock.stuckPermits > ownPermits(upgrade, awaitedLock);
            if (isUpgradeStuck || upgrade.equals(waiter.wait)) {
                return isUpgradeStuck;
            }
        }
        long availablePermits = lock.limit() - awaitedLock.stuckPermits;
        return waiter.wait.permits() > availablePermits
                || lock.hasUntimedAhead(waiter.wait, (int) availablePermits, search);
    }

    /** Returns how many of the stuck permits belong to the upgrading owner's read hold. */
    private int ownPermits(Claim upgrade, AwaitedLock lock) {
        Waiter owner = byOwner.get(upgrade.owner());
        if (owner == null || !owner.isStuck) {
            return 0;
        }
        for (BlockingHold blockingHold : owner.holds) {
            if (!search.step() || blockingHold.lock == lock) {
                return blockingHold.claim.permits();
            }
        }
        return 0;
    }

    /** Returns the shortest path through stuck owners back to the requester. */
    private List<Link> cycle() {
        record Path(@Nullable Path previous, @Nullable Link link, Waiter end) {}

        ArrayDeque<Path> frontier = new ArrayDeque<>(List.of(new Path(null, null, requester)));
        Set<Owner> visitedOwners = new LinkedHashSet<>();
        Set<LockName> visitedLocks = new LinkedHashSet<>();
        while (!frontier.isEmpty()) {
            Path path = frontier.remove();
            if (path.end == requester && path.link != null) {
                ArrayDeque<Link> links = new ArrayDeque<>();
                for (Path current = path;
                        current != null && current.link != null;
                        current = current.previous) {
                    links.addFirst(current.link);
                }
                return List.copyOf(links);
            }
            for (LockName name : path.end.wait.names()) {
                AwaitedLock lock = awaitedLocks.get(name);
                // The requester's locks are not marked as visited, because if it is upgrading a
                // read hold, the cycle can pass through the same lock again.
                if (lock == null || (path.end != requester && !visitedLocks.add(name))) {
                    continue;
                }
                for (BlockingHold blockingHold : lock.holds) {
                    boolean isOwnHold = blockingHold.holder == path.end;
                    if (blockingHold.holder.isStuck
                            && !isOwnHold
                            && visitedOwners.add(blockingHold.holder.owner)) {
                        Claim blocker = blockingHold.claim;
                        frontier.add(
                                new Path(path, new Link(name, blocker, true), blockingHold.holder));
                    }
                }
            }
        }
        return List.of();
    }
}
