package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.server.lock.Deadlocks.Link;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The deadlock search used before log format 6, since replaced by {@link Deadlocks}. It walks
 * queues, and therefore gives up when they are long. Its decisions must never change, because old
 * log entries must replay with the same results; see {@link Rules}.
 */
final class LegacyDeadlocks {
    /** The maximum number of holds and waits to visit. Larger deadlocks go undetected. */
    private static final int MAX_STEPS = 10_000;

    private final Locks locks;
    private final BlockedOwners blockedOwners;
    private int steps;

    /** The wait that is being checked. */
    private @Nullable Claim requester;

    LegacyDeadlocks(Locks locks, BlockedOwners blockedOwners) {
        this.blockedOwners = blockedOwners;
        this.locks = locks;
    }

    /**
     * Returns a cycle of waits that the claim would close, starting at the claim, or an empty list
     * if its locks can become free.
     */
    List<Link> findCycle(Claim claim) {
        steps = 0;
        requester = claim;
        LinkedHashMap<Owner, Claim> stuckWaits = new LinkedHashMap<>();
        stuckWaits.put(claim.owner(), claim);
        ArrayDeque<Claim> frontier = new ArrayDeque<>(List.of(claim));
        boolean isCycle = false;
        while (!frontier.isEmpty()) {
            for (Link link : blockers(frontier.remove())) {
                Owner owner = link.blocker().owner();
                isCycle |= owner.equals(claim.owner());
                Claim wait = stuckWaits.containsKey(owner) ? null : blockedOwners.waitOf(owner);
                if (wait != null) {
                    stuckWaits.put(owner, wait);
                    frontier.add(wait);
                }
            }
        }
        if (!isCycle) {
            return List.of();
        }
        boolean hasShrunk = true;
        while (hasShrunk) {
            hasShrunk = stuckWaits.values().removeIf(wait -> canBeGranted(wait, stuckWaits));
        }
        return steps < MAX_STEPS && stuckWaits.containsKey(claim.owner())
                ? cycle(claim, stuckWaits)
                : List.of();
    }

    /** Returns the holders and earlier waiters that block the claim. */
    private List<Link> blockers(Claim claim) {
        List<Link> blockers = new ArrayList<>();
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                continue;
            }
            for (Grant hold : holdsWithoutDeadline(lock)) {
                if (!hold.claim().owner().equals(claim.owner())) {
                    blockers.add(new Link(name, hold.claim(), true));
                }
            }
            for (Claim earlierWaiter : waitersAhead(claim, lock)) {
                blockers.add(new Link(name, earlierWaiter, false));
            }
        }
        return blockers;
    }

    /** Whether the claim gets its locks once the owners that are not stuck have finished. */
    private boolean canBeGranted(Claim claim, Map<Owner, Claim> stuckWaits) {
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (lock == null) {
                continue;
            }
            int stuckPermits = 0;
            for (Grant hold : holdsWithoutDeadline(lock)) {
                Owner owner = hold.claim().owner();
                if (!owner.equals(claim.owner()) && stuckWaits.containsKey(owner)) {
                    stuckPermits += hold.claim().lock().mode().permits();
                }
            }
            if (stuckPermits + claim.lock().mode().permits() > lock.limit()
                    || waitersAhead(claim, lock).stream().anyMatch(stuckWaits::containsValue)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the holds that last until their owners release them. */
    private List<Grant> holdsWithoutDeadline(Lock lock) {
        steps += lock.holdCount();
        return steps > MAX_STEPS
                ? List.of()
                : lock.grants().stream()
                        .filter(hold -> !hold.hasDeadline())
                        .flatMap(this::attributeToActualOwner)
                        .toList();
    }

    /**
     * Attributes a cached hold to the blocked owner that is using it. If there is no such owner,
     * returns an empty stream, because the client will release the lock on request. Other holds are
     * returned unchanged.
     */
    private Stream<Grant> attributeToActualOwner(Grant hold) {
        if (!hold.isCached()) {
            return Stream.of(hold);
        }
        Claim cachedClaim = hold.claim();
        Claim ownerWait =
                requester != null && requester.uses(cachedClaim)
                        ? requester
                        : blockedOwners.waitOfOwnerUsing(cachedClaim);
        if (ownerWait == null) {
            return Stream.empty();
        }
        LockRequest ownerRequest =
                new LockRequest(cachedClaim.name(), ownerWait.lock().owner(), 0, "");
        return Stream.of(
                new Grant(
                        new Claim(cachedClaim.session(), cachedClaim.number(), ownerRequest),
                        hold.token(),
                        0));
    }

    /**
     * Returns the claims ahead in the queue that could wait forever. The queue of a mutex is
     * skipped unless it contains a lock set, because its waiters wait only for the holder, which
     * already counts as a blocker.
     */
    private List<Claim> waitersAhead(Claim claim, Lock lock) {
        if ((lock.kind() == LockMode.Kind.MUTEX && !lock.isAwaitedBySets())
                || lock.isUpgrade(claim)) {
            return List.of();
        }
        steps += lock.waiterCount();
        if (steps > MAX_STEPS) {
            return List.of();
        }
        List<Claim> earlierWaiters = new ArrayList<>();
        for (Claim waiter : lock.waiters()) {
            if (waiter.equals(claim)) {
                break;
            }
            if (waiter.isUntimed()) {
                earlierWaiters.add(waiter);
            }
        }
        return Collections.unmodifiableList(earlierWaiters);
    }

    /** Returns the shortest path through stuck owners back to the claim's owner. */
    private List<Link> cycle(Claim claim, Map<Owner, Claim> stuckWaits) {
        record Path(@Nullable Path previous, Link link) {
            List<Link> links() {
                List<Link> links = previous == null ? new ArrayList<>() : previous.links();
                links.add(link);
                return links;
            }
        }

        Set<Owner> visitedOwners = new LinkedHashSet<>();
        ArrayDeque<Path> frontier = new ArrayDeque<>();
        blockers(claim).forEach(link -> frontier.add(new Path(null, link)));
        while (!frontier.isEmpty()) {
            Path path = frontier.remove();
            Owner owner = path.link().blocker().owner();
            if (owner.equals(claim.owner())) {
                return path.links();
            }
            Claim wait = stuckWaits.get(owner);
            if (wait != null && visitedOwners.add(owner)) {
                blockers(wait).forEach(link -> frontier.add(new Path(path, link)));
            }
        }
        return List.of();
    }
}
