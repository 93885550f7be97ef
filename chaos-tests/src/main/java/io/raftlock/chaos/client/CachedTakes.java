package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Takes one lock many times, which stays with the client meanwhile, and turns to another. Some
 * acquires ask for the same locks without caching.
 */
final class CachedTakes extends ClientWorkload {
    /** Longer than any call may wait, so that only a recall serves a waiter in time. */
    static final AcquireOptions CACHED = AcquireOptions.defaults().cacheFor(Duration.ofMinutes(10));

    private static final int MOST_TAKES = 40;
    private static final int LONGEST_WAIT_MILLIS = 100;

    /** More than a log entry has. */
    private static final int TOKENS_SKIPPED = 5_000;

    private final StoreClient store;

    CachedTakes(Actor actor, WatchedClient client, StoreClient store) {
        super(actor, client);
        this.store = store;
    }

    @Override
    public void cycle() throws InterruptedException, TimeoutException {
        DistributedLock lock = client.lock(actor.randomLock());
        if (oneIn(3)) {
            FencedMutex.acquire(actor, lock).ifPresent(holding -> FencedMutex.use(actor, holding));
        }
        for (int left = actor.random().nextInt(MOST_TAKES);
                left >= 0 && !actor.gate().isClosed();
                left--) {
            actor.awaitTurn();
            Optional<Holding> taken =
                    actor.acquire(Action.CACHED_LOCK, lock.name(), withId -> acquire(lock));
            client.look();
            if (taken.isEmpty()) {
                return;
            }
            use(actor, client, store, taken.get());
            if (oneIn(100)) {
                skipTokens(lock, taken.get().token());
            }
        }
    }

    /** Leaves the id of the call out: a take with other metadata would go to the cluster. */
    private Optional<LockGrant> acquire(DistributedLock lock) {
        return switch (actor.random().nextInt(3)) {
            case 0 -> Optional.of(lock.acquire(CACHED));
            case 1 -> lock.tryAcquire(Duration.ZERO, CACHED);
            default ->
                    lock.tryAcquire(
                            Duration.ofNanos(actor.randomNanos(LONGEST_WAIT_MILLIS)), CACHED);
        };
    }

    /** Uses a cached lock in one of three ways, and releases it. */
    static void use(Actor actor, WatchedClient client, StoreClient store, Holding holding)
            throws InterruptedException, TimeoutException {
        try {
            switch (actor.random().nextInt(8)) {
                case 0 -> probe(actor, client);
                case 1 -> FencedUpdates.update(actor, store, holding);
                default -> holding.keep(actor.randomNanos(actor.spec().holdMillis()));
            }
        } finally {
            holding.release(Action.CACHED_RELEASE);
        }
    }

    /**
     * Acquires a lock that nobody else wants. Its token shows how much of the log the client has
     * heard of.
     */
    private static void probe(Actor actor, WatchedClient client) {
        String name = "probe/%s/%d".formatted(actor.calls().client(), actor.number());
        FencedMutex.acquire(actor, client.lock(name)).ifPresent(Holding::release);
    }

    /**
     * Uses up the spare tokens, so that the client needs new ones. These takes are too many to
     * report.
     */
    private void skipTokens(DistributedLock lock, long last) {
        try {
            for (long next = last + 1; next < last + TOKENS_SKIPPED; next++) {
                Optional<LockGrant> grant = lock.tryAcquire(Duration.ZERO, CACHED);
                grant.ifPresent(LockGrant::close);
                if (grant.isEmpty() || grant.get().token().value() != next) {
                    return;
                }
            }
        } catch (LockLostException lost) {
            // The workload goes on with its next take.
            return;
        } catch (RuntimeException e) {
            // Throws what no acquire may throw.
            CallOutcome _ = CallOutcome.ofAcquire(e);
        }
    }

    private boolean oneIn(int cases) {
        return actor.random().nextInt(cases) == 0;
    }
}
