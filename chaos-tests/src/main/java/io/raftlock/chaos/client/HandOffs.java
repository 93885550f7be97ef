package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.HandOffLimits;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Takes a cached lock with local hand-off. Three actors in each of two clients want the same hot
 * lock, sometimes without caching. Two more share a lock that no other client wants, which is
 * handed off without a limit and so for as long as the lease allows.
 */
final class HandOffs extends ClientWorkload {
    private static final int HOT_ACTORS = 6;
    static final int ACTORS = HOT_ACTORS + 2;

    private static final AcquireOptions HAND_OFF =
            CachedTakes.CACHED.localHandOff(HandOffLimits.TURNS, HandOffLimits.TIME);

    private static final int LONGEST_WAIT_MILLIS = 100;
    private static final int UNCACHED_ONE_IN = 30;

    private final StoreClient store;

    HandOffs(Actor actor, WatchedClient client, StoreClient store) {
        super(actor, client);
        this.store = store;
    }

    /** Returns which of the two clients an actor uses. */
    static int clientOf(Actor actor) {
        return actor.number() < HOT_ACTORS ? actor.number() % 2 : 0;
    }

    @Override
    public void cycle() throws InterruptedException, TimeoutException {
        boolean isHot = actor.number() < HOT_ACTORS;
        DistributedLock lock =
                client.lock(isHot ? actor.randomLock() : "own/" + actor.calls().client());
        if (isHot && actor.random().nextInt(UNCACHED_ONE_IN) == 0) {
            FencedMutex.acquire(actor, lock).ifPresent(holding -> FencedMutex.use(actor, holding));
            return;
        }
        actor.awaitTurn();
        Optional<Holding> taken = acquire(lock);
        client.look();
        if (taken.isEmpty()) {
            return;
        }
        // A holder that calls the cluster would stop the hand-offs as soon as its client is cut
        // off.
        if (isHot && actor.random().nextBoolean()) {
            CachedTakes.use(actor, client, store, taken.get());
        } else {
            taken.get().keep(actor.randomNanos(actor.spec().holdMillis()));
            taken.get().release(Action.CACHED_RELEASE);
        }
    }

    /** Leaves the id of the call out: callers with different metadata share no local queue. */
    private Optional<Holding> acquire(DistributedLock lock) {
        AcquireOptions options = HAND_OFF.asyncRelease(actor.random().nextBoolean());
        Action action = Action.HAND_OFF_LOCK;
        Duration timeout = Duration.ofNanos(actor.randomNanos(LONGEST_WAIT_MILLIS));
        return switch (actor.random().nextInt(8)) {
            case 0 ->
                    actor.acquire(
                            action, lock.name(), withId -> lock.tryAcquire(Duration.ZERO, options));
            case 1 ->
                    actor.acquire(action, lock.name(), withId -> lock.tryAcquire(timeout, options));
            case 2, 3, 4 ->
                    actor.acquire(
                            action, lock.name(), withId -> Optional.of(lock.acquire(options)));
            default ->
                    actor.acquireForThread(
                            action,
                            lock,
                            withId -> {
                                lock.lockWith(options);
                                return true;
                            });
        };
    }
}
