package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.server.lock.Deadlocks.Link;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The search for deadlocks of the formats before 6, which {@link Deadlocks} has replaced. It walks
 * queues, and so gives up beside crowds. What it decides must never change: see {@link Rules}.
 */
final class LegacyDeadlocks {
    /** How many holds and waits are looked at. A larger deadlock is not found. */
    private static final int MAX_STEPS = 10_000;

    private final Locks locks;
    private final BlockedOwners blocked;
    private int steps;

    /** The wait that is being checked. */
    private @Nullable Claim asking;

    LegacyDeadlocks(Locks locks, BlockedOwners blocked) {
        this.blocked = blocked;
        this.locks = locks;
    }

    /**
     * Returns a cycle of waits that the claim would close, from the claim on, or an empty list if
     * its locks can become free.
     */
    List<Link> closedBy(Claim claim) {
        steps = 0;
        asking = claim;
        LinkedHashMap<Owner, Claim> stuck = new LinkedHashMap<>();
        stuck.put(claim.owner(), claim);
        ArrayDeque<Claim> open = new ArrayDeque<>(List.of(claim));
        boolean isCycle = false;
        while (!open.isEmpty()) {
            for (Link link : blockers(open.remove())) {
                Owner owner = link.by().owner();
                isCycle |= owner.equals(claim.owner());
                Claim wait = stuck.containsKey(owner) ? null : blocked.waitOf(owner);
                if (wait != null) {
                    stuck.put(owner, wait);
                    open.add(wait);
                }
            }
        }
        if (!isCycle) {
            return List.of();
        }
        boolean isSmaller = true;
        while (isSmaller) {
            isSmaller = stuck.values().removeIf(wait -> canEnd(wait, stuck));
        }
        return steps < MAX_STEPS && stuck.containsKey(claim.owner())
                ? cycle(claim, stuck)
                : List.of();
    }

    /** Returns who must do something before the claim can have its locks. */
    private List<Link> blockers(Claim claim) {
        List<Link> blockers = new ArrayList<>();
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                continue;
            }
            for (Grant hold : holds(lock)) {
                if (!hold.claim().owner().equals(claim.owner())) {
                    blockers.add(new Link(name, hold.claim(), true));
                }
            }
            for (Claim ahead : ahead(claim, lock)) {
                blockers.add(new Link(name, ahead, false));
            }
        }
        return blockers;
    }

    /** Whether the claim gets its locks once the owners that are not stuck have finished. */
    private boolean canEnd(Claim claim, Map<Owner, Claim> stuck) {
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                continue;
            }
            int taken = 0;
            for (Grant hold : holds(lock)) {
                Owner owner = hold.claim().owner();
                if (!owner.equals(claim.owner()) && stuck.containsKey(owner)) {
                    taken += hold.claim().lock().mode().permits();
                }
            }
            if (taken + claim.lock().mode().permits() > lock.limit()
                    || ahead(claim, lock).stream().anyMatch(stuck::containsValue)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the holds that end only by their owners. */
    private List<Grant> holds(Lock lock) {
        steps += lock.holdCount();
        return steps > MAX_STEPS
                ? List.of()
                : lock.grants().stream()
                        .filter(hold -> !hold.hasDeadline())
                        .flatMap(this::asUsed)
                        .toList();
    }

    /** Returns the hold as that of the owner who uses it, or nothing if a recall can end it. */
    private Stream<Grant> asUsed(Grant hold) {
        if (!hold.isCached()) {
            return Stream.of(hold);
        }
        Claim cached = hold.claim();
        Claim user = asking != null && asking.uses(cached) ? asking : blocked.userOf(cached);
        if (user == null) {
            return Stream.empty();
        }
        LockRequest used = new LockRequest(cached.name(), user.lock().owner(), 0, "");
        return Stream.of(
                new Grant(new Claim(cached.session(), cached.number(), used), hold.token(), 0));
    }

    /**
     * Returns the claims ahead in the queue that may never be granted. Waiters for a mutex alone
     * wait for the same holder, which is a blocker already.
     */
    private List<Claim> ahead(Claim claim, Lock lock) {
        if ((lock.kind() == LockMode.Kind.MUTEX && !lock.isAwaitedBySets())
                || lock.isUpgrade(claim)) {
            return List.of();
        }
        steps += lock.waiterCount();
        if (steps > MAX_STEPS) {
            return List.of();
        }
        List<Claim> ahead = new ArrayList<>();
        for (Claim waiter : lock.waiting()) {
            if (waiter.equals(claim)) {
                break;
            }
            if (waiter.lock().terms().isUntimed()) {
                ahead.add(waiter);
            }
        }
        return ahead;
    }

    /** Returns the shortest way back to the claim's owner through those that are stuck. */
    private List<Link> cycle(Claim claim, Map<Owner, Claim> stuck) {
        record Path(@Nullable Path before, Link link) {
            List<Link> links() {
                List<Link> links = before == null ? new ArrayList<>() : before.links();
                links.add(link);
                return links;
            }
        }

        Set<Owner> seen = new LinkedHashSet<>();
        ArrayDeque<Path> open = new ArrayDeque<>();
        blockers(claim).forEach(link -> open.add(new Path(null, link)));
        while (!open.isEmpty()) {
            Path path = open.remove();
            Owner owner = path.link().by().owner();
            if (owner.equals(claim.owner())) {
                return path.links();
            }
            Claim wait = stuck.get(owner);
            if (wait != null && seen.add(owner)) {
                blockers(wait).forEach(link -> open.add(new Path(path, link)));
            }
        }
        return List.of();
    }
}
