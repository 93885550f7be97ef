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
 * One search for owners that would wait for each other for ever.
 *
 * <p>An owner is stuck if it waits without a time limit, and the owners that are not stuck cannot
 * free what it waits for, whatever they do. So a cycle through one permit of a semaphore is no
 * deadlock if somebody else can return another one. Holds that end by themselves never block. A
 * cached lock blocks only while an owner that waits says that it uses it.
 *
 * <p>The search follows holders that wait, and never walks a queue. Those ahead in the queue of a
 * shared lock wait for the same holders, so only their largest request matters. Sets ahead in the
 * queue of a mutex do not matter at all: see {@link SetPassing}.
 */
final class Deadlocks {
    /**
     * One owner waits for another.
     *
     * @param lock that the first one waits for
     * @param by the claim of the other
     * @param isHold whether it holds the lock, or is ahead in its queue
     */
    record Link(LockName lock, Claim by, boolean isHold) {}

    /** An owner that waits, and the locks in this search that it holds. */
    private static final class Waiter {
        private final Owner owner;
        private final Claim wait;
        private final List<Held> holds = new ArrayList<>();
        private boolean isStuck = true;

        private Waiter(Claim wait) {
            this.wait = wait;
            owner = wait.owner();
        }
    }

    private record Held(Awaited of, Waiter by, Claim claim) {}

    /** A lock that somebody in this search waits for, and those of its holders that wait. */
    private static final class Awaited {
        private final Lock lock;
        private final List<Held> holds = new ArrayList<>();

        /** The permits of the holders that are still taken to be stuck. */
        private long stuckPermits;

        private Awaited(Lock lock) {
            this.lock = lock;
        }
    }

    private final Locks locks;
    private final BlockedOwners blocked;
    private final WorkBudget.Search search;
    private final Waiter asking;
    private final LinkedHashMap<Owner, Waiter> byOwner = new LinkedHashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final LinkedHashMap<LockName, Awaited> awaited = new LinkedHashMap<>();

    private Deadlocks(Locks locks, BlockedOwners blocked, WorkBudget.Search search, Claim claim) {
        this.locks = locks;
        this.blocked = blocked;
        this.search = search;
        asking = new Waiter(claim);
        byOwner.put(asking.owner, asking);
        waiters.add(asking);
    }

    /**
     * Returns a cycle of waits that the claim closes, from the claim on. It is empty if the claim's
     * locks can become free, or the search runs out of steps.
     *
     * @param claim which waits, or is about to
     */
    static List<Link> closedBy(
            Claim claim, Locks locks, BlockedOwners blocked, WorkBudget.Search search) {
        Deadlocks deadlocks = new Deadlocks(locks, blocked, search, claim);
        deadlocks.collect();
        return !deadlocks.asking.holds.isEmpty() && deadlocks.isAskingStuck()
                ? deadlocks.cycle()
                : List.of();
    }

    /** Finds all that the claim waits for. A part of it can hide a deadlock, but not feign one. */
    private void collect() {
        for (int at = 0; at < waiters.size(); at++) {
            for (LockName name : waiters.get(at).wait.names()) {
                if (!search.step()) {
                    return;
                }
                Lock lock = awaited.containsKey(name) ? null : locks.find(name);
                // Anybody may open a latch.
                if (lock != null && lock.kind() != LockMode.Kind.LATCH) {
                    Awaited next = new Awaited(lock);
                    awaited.put(name, next);
                    blocked.holdsOfWaiters(lock, asking.owner, search)
                            .forEach(hold -> addHold(next, hold));
                }
            }
        }
    }

    private void addHold(Awaited lock, Grant hold) {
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
        Held held = new Held(lock, holder, hold.claim());
        holder.holds.add(held);
        lock.holds.add(held);
        lock.stuckPermits += hold.claim().permits();
    }

    private @Nullable Claim waitOfHolder(Grant hold) {
        return asking.wait.isOfHolder(hold) ? asking.wait : blocked.waitOfHolder(hold);
    }

    /**
     * Lets every waiter finish that can. Those found last depend on the fewest, so they go first.
     */
    private boolean isAskingStuck() {
        boolean hasChanged = true;
        while (hasChanged && asking.isStuck) {
            hasChanged = false;
            for (int at = waiters.size() - 1; at >= 0; at--) {
                Waiter waiter = waiters.get(at);
                if (!search.step()) {
                    return false;
                }
                if (waiter.isStuck && !isBlocked(waiter)) {
                    waiter.isStuck = false;
                    waiter.holds.forEach(held -> held.of.stuckPermits -= held.claim.permits());
                    hasChanged = true;
                }
            }
        }
        return asking.isStuck;
    }

    private boolean isBlocked(Waiter waiter) {
        for (LockName name : waiter.wait.names()) {
            Awaited lock = search.step() ? awaited.get(name) : null;
            if (lock != null && lock.stuckPermits > 0 && isBlocked(waiter, lock)) {
                return true;
            }
        }
        return false;
    }

    private boolean isBlocked(Waiter waiter, Awaited awaitedLock) {
        Lock lock = awaitedLock.lock;
        Claim upgrade =
                asking.wait.name().equals(lock.name()) && lock.isUpgrade(asking.wait)
                        ? asking.wait
                        : lock.upgrade();
        if (upgrade != null && upgrade.isUntimed()) {
            // It is ahead of all others, and waits for every reader but itself.
            boolean isUpgradeStuck = awaitedLock.stuckPermits > ownPermits(upgrade, awaitedLock);
            if (isUpgradeStuck || upgrade.equals(waiter.wait)) {
                return isUpgradeStuck;
            }
        }
        long room = lock.limit() - awaitedLock.stuckPermits;
        return waiter.wait.permits() > room
                || lock.hasUntimedAhead(waiter.wait, (int) room, search);
    }

    /** Returns how many of the stuck permits are the read hold of the owner that upgrades. */
    private int ownPermits(Claim upgrade, Awaited lock) {
        Waiter owner = byOwner.get(upgrade.owner());
        if (owner == null || !owner.isStuck) {
            return 0;
        }
        for (Held held : owner.holds) {
            if (!search.step() || held.of == lock) {
                return held.claim.permits();
            }
        }
        return 0;
    }

    /** Returns the shortest way back to the asking owner through those that are stuck. */
    private List<Link> cycle() {
        record Path(@Nullable Path before, @Nullable Link link, Waiter end) {}

        ArrayDeque<Path> open = new ArrayDeque<>(List.of(new Path(null, null, asking)));
        Set<Owner> seen = new LinkedHashSet<>();
        Set<LockName> passed = new LinkedHashSet<>();
        while (!open.isEmpty()) {
            Path path = open.remove();
            if (path.end == asking && path.link != null) {
                ArrayDeque<Link> links = new ArrayDeque<>();
                for (Path at = path; at != null && at.link != null; at = at.before) {
                    links.addFirst(at.link);
                }
                return List.copyOf(links);
            }
            for (LockName name : path.end.wait.names()) {
                Awaited lock = awaited.get(name);
                // The way back from an upgrade can lead through its own lock again.
                if (lock == null || (path.end != asking && !passed.add(name))) {
                    continue;
                }
                for (Held held : lock.holds) {
                    boolean isOwn = held.by == path.end;
                    if (held.by.isStuck && !isOwn && seen.add(held.by.owner)) {
                        Claim by = held.claim;
                        open.add(new Path(path, new Link(name, by, true), held.by));
                    }
                }
            }
        }
        return List.of();
    }
}
