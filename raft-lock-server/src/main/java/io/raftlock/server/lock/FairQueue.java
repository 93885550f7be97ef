package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The FIFO queue of one lock's waiters, in log order.
 *
 * <p>Queues are shared with snapshots and copied on write. Each snapshot ends a generation, and
 * only a queue of the current generation may be modified. Mutators therefore return the queue to
 * use from then on, which is a copy if this one is older.
 */
final class FairQueue {
    static final int MAX_WAITERS = 100_000;

    private final long generation;
    private final LinkedHashMap<Owner, Place> waiters;

    /** The waiters that request more than one permit; null until there has been one. */
    private @Nullable LargeRequests largeRequests;

    /** The sequence number of the most recently added waiter. */
    private long lastPlace;

    /** The number of waiters that are lock sets. */
    private int setCount;

    /** A waiter and its sequence number, which is lower for earlier waiters. */
    private record Place(Claim claim, long number) {}

    FairQueue(long generation) {
        this.generation = generation;
        waiters = new LinkedHashMap<>();
    }

    private FairQueue(long generation, FairQueue older) {
        this.generation = generation;
        waiters = new LinkedHashMap<>(older.waiters);
        largeRequests = older.largeRequests;
        lastPlace = older.lastPlace;
        setCount = older.setCount;
    }

    /** Returns this queue if it belongs to the current generation, or else a copy that does. */
    private FairQueue writableIn(long current) {
        return current == generation ? this : new FairQueue(current, this);
    }

    boolean isFull() {
        return waiters.size() == MAX_WAITERS;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    boolean contains(Owner owner) {
        return waiters.containsKey(owner);
    }

    /** Returns the owner's wait, or null. */
    @Nullable Claim of(Owner owner) {
        Place place = waiters.get(owner);
        return place == null ? null : place.claim();
    }

    /** Returns the first waiter that is not skipped, or null. */
    @Nullable Claim firstExcept(Predicate<Claim> isSkipped) {
        for (Place place : waiters.values()) {
            if (!isSkipped.test(place.claim())) {
                return place.claim();
            }
        }
        return null;
    }

    /** Whether any waiter is a lock set. */
    boolean hasSets() {
        return setCount > 0;
    }

    int size() {
        return waiters.size();
    }

    /** Returns the queue with the claim at its end. */
    FairQueue add(Claim claim, long currentGeneration) {
        Invariant.check(!isFull(), "the queue must not be full");
        FairQueue queue = writableIn(currentGeneration);
        queue.lastPlace++;
        Invariant.check(
                queue.waiters.put(claim.owner(), new Place(claim, queue.lastPlace)) == null,
                "an owner must not wait twice for the same lock");
        if (claim.permits() > 1) {
            queue.largeRequests =
                    queue.largeRequests == null ? new LargeRequests() : queue.largeRequests;
            queue.largeRequests.add(claim, queue.lastPlace);
        }
        queue.setCount += claim.isLockSet() ? 1 : 0;
        return queue;
    }

    /** Returns the queue without the claim. */
    FairQueue remove(Claim claim, long currentGeneration) {
        FairQueue queue = writableIn(currentGeneration);
        Place place = queue.waiters.remove(claim.owner());
        if (place == null) {
            throw new IllegalStateException("invariant broken: the waiter is not in the queue");
        }
        if (queue.largeRequests != null) {
            queue.largeRequests.remove(claim, place.number());
        }
        queue.setCount -= claim.isLockSet() ? 1 : 0;
        return queue;
    }

    /** Returns the first waiter, or null if there is none. */
    @Nullable Claim head() {
        Iterator<Place> iterator = waiters.values().iterator();
        return iterator.hasNext() ? iterator.next().claim() : null;
    }

    List<Claim> first(int maxCount) {
        return waiters.values().stream().limit(maxCount).map(Place::claim).toList();
    }

    /** Returns the waiters that request more than {@code permits}, which must be at least 1. */
    List<Claim> waitingForMoreThan(int permits) {
        return largeRequests == null ? List.of() : largeRequests.waitingForMoreThan(permits);
    }

    /**
     * Whether a waiter ahead of the claim has no timeout and requests more than {@code permits},
     * which must be at least 1. A claim that is not yet queued counts as last.
     */
    boolean hasUntimedAhead(Claim claim, int permits, WorkBudget.Search search) {
        Place place = waiters.get(claim.owner());
        return largeRequests != null
                && largeRequests.hasUntimedAbove(
                        permits, place == null ? Long.MAX_VALUE : place.number(), search);
    }
}
