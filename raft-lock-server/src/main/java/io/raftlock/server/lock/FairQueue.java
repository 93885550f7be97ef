package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The waiters of one lock, first come, first served in the order of the log.
 *
 * <p>Snapshots share queues: each snapshot ends a generation, and only a queue of the current one
 * may change. The methods that change a queue therefore return the one to go on with, which is a
 * copy if this queue is older.
 */
final class FairQueue {
    static final int MAX_WAITERS = 100_000;

    private final long generation;
    private final LinkedHashMap<Owner, Claim> waiters;

    /** How many of the waiters wait for other locks too. */
    private int sets;

    /** Makes an empty queue. */
    FairQueue(long generation) {
        this(generation, Map.of(), 0);
    }

    private FairQueue(long generation, Map<Owner, Claim> waiters, int sets) {
        this.generation = generation;
        this.waiters = new LinkedHashMap<>(waiters);
        this.sets = sets;
    }

    private FairQueue in(long current) {
        return current == generation ? this : new FairQueue(current, waiters, sets);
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

    /** Whether one of the waiters waits for other locks too. */
    boolean hasSets() {
        return sets > 0;
    }

    int size() {
        return waiters.size();
    }

    /** Returns the queue with the claim at its end. */
    FairQueue add(Claim claim, long currentGeneration) {
        Invariant.check(!isFull(), "a queue is bounded");
        FairQueue queue = in(currentGeneration);
        Invariant.check(
                queue.waiters.put(claim.owner(), claim) == null, "an owner waits once for a lock");
        queue.sets += claim.lock().isSet() ? 1 : 0;
        return queue;
    }

    /** Returns the queue without the claim. */
    FairQueue remove(Claim claim, long currentGeneration) {
        FairQueue queue = in(currentGeneration);
        Invariant.check(queue.waiters.remove(claim.owner()) != null, "a waiter is in its queue");
        queue.sets -= claim.lock().isSet() ? 1 : 0;
        return queue;
    }

    /** Returns the first waiter, or null if there is none. */
    @Nullable Claim head() {
        Iterator<Claim> inOrder = waiters.values().iterator();
        return inOrder.hasNext() ? inOrder.next() : null;
    }

    List<Claim> copy() {
        return List.copyOf(waiters.values());
    }

    List<Claim> first(int most) {
        return most >= size() ? copy() : waiters.values().stream().limit(most).toList();
    }
}
