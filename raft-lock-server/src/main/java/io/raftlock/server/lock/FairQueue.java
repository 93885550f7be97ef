package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;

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

    /** Null until a waiter asks for more than one permit. */
    private @Nullable LargeRequests large;

    private long lastPlace;

    /** The number of waiters that are lock sets. */
    private int sets;

    private record Place(Claim claim, long number) {}

    FairQueue(long generation) {
        this.generation = generation;
        waiters = new LinkedHashMap<>();
    }

    private FairQueue(long generation, FairQueue older) {
        this.generation = generation;
        waiters = new LinkedHashMap<>(older.waiters);
        large = older.large;
        lastPlace = older.lastPlace;
        sets = older.sets;
    }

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

    /** Whether any waiter is a lock set. */
    boolean hasSets() {
        return sets > 0;
    }

    int size() {
        return waiters.size();
    }

    /** Returns the queue with the claim at its end. */
    FairQueue add(Claim claim, long currentGeneration) {
        Invariant.check(!isFull(), "a queue is bounded");
        FairQueue queue = writableIn(currentGeneration);
        queue.lastPlace++;
        Invariant.check(
                queue.waiters.put(claim.owner(), new Place(claim, queue.lastPlace)) == null,
                "an owner waits once for a lock");
        if (claim.permits() > 1) {
            queue.large = queue.large == null ? new LargeRequests() : queue.large;
            queue.large.add(claim, queue.lastPlace);
        }
        queue.sets += claim.lock().isSet() ? 1 : 0;
        return queue;
    }

    /** Returns the queue without the claim. */
    FairQueue remove(Claim claim, long currentGeneration) {
        FairQueue queue = writableIn(currentGeneration);
        Place place = queue.waiters.remove(claim.owner());
        if (place == null) {
            throw new IllegalStateException("invariant broken: a waiter is in its queue");
        }
        if (queue.large != null) {
            queue.large.remove(claim, place.number());
        }
        queue.sets -= claim.lock().isSet() ? 1 : 0;
        return queue;
    }

    /** Returns the first waiter, or null if there is none. */
    @Nullable Claim head() {
        Iterator<Place> inOrder = waiters.values().iterator();
        return inOrder.hasNext() ? inOrder.next().claim() : null;
    }

    List<Claim> first(int most) {
        return waiters.values().stream().limit(most).map(Place::claim).toList();
    }

    /** Returns the waiters that request more than {@code permits}, which must be at least 1. */
    List<Claim> above(int permits) {
        return large == null ? List.of() : large.above(permits);
    }

    /**
     * Whether an untimed waiter ahead of the claim requests more than {@code permits}, which must
     * be at least 1. A claim that is not yet queued counts as last.
     */
    boolean hasUntimedAhead(Claim claim, int permits, WorkBudget.Search search) {
        Place own = waiters.get(claim.owner());
        return large != null
                && large.hasUntimedAbove(
                        permits, own == null ? Long.MAX_VALUE : own.number(), search);
    }
}
