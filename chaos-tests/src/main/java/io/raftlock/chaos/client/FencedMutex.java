package io.raftlock.chaos.client;

import io.raftlock.client.DistributedLock;

import java.time.Duration;
import java.util.Optional;

/**
 * Acquires one of a few hot locks in one of three ways, holds it briefly and releases it. The first
 * actor uses another lock, which it holds for long.
 */
final class FencedMutex extends ClientWorkload {
    private static final int LONGEST_WAIT_MILLIS = 100;
    static final String LONG = "/long";
    private static final int THOUSAND = 1_000;

    FencedMutex(Actor actor, WatchedClient client) {
        super(actor, client);
    }

    @Override
    public void cycle() {
        if (actor.number() == 0 && actor.spec().longHoldsPerThousand() > 0) {
            holdForLong();
            return;
        }
        Optional<Holding> taken = acquire(actor, client.lock(actor.randomLock()));
        client.look();
        taken.ifPresent(holding -> use(actor, holding));
    }

    /** Holds a lock for up to two TTLs and checks often whether it still holds it. */
    private void holdForLong() {
        DistributedLock lock = client.lock(actor.spec().lockPrefix() + LONG);
        actor.awaitTurn();
        Optional<Holding> taken = actor.lock(lock, lock.name());
        client.look();
        taken.ifPresent(
                holding -> {
                    holding.keepAndCheck(actor.randomNanos(2 * actor.spec().ttlMillis()));
                    holding.release();
                });
    }

    /** Acquires a lock with a random kind of call. */
    static Optional<Holding> acquire(Actor actor, DistributedLock lock) {
        return acquire(actor, lock, lock.name());
    }

    /**
     * Acquires a lock with a random kind of call.
     *
     * @param name as in events
     */
    static Optional<Holding> acquire(Actor actor, DistributedLock lock, String name) {
        actor.awaitTurn();
        return switch (actor.random().nextInt(3)) {
            case 0 -> actor.lock(lock, name);
            case 1 -> actor.tryLock(lock, name, Duration.ZERO);
            default -> actor.tryLock(lock, name, actor.randomTimeout(LONGEST_WAIT_MILLIS));
        };
    }

    /** Holds a lock briefly, or rarely for up to two TTLs, and releases it. */
    static void use(Actor actor, Holding holding) {
        WorkloadSpec spec = actor.spec();
        if (actor.random().nextInt(THOUSAND) < spec.longHoldsPerThousand()) {
            holding.keepAndCheck(actor.randomNanos(2 * spec.ttlMillis()));
        } else {
            holding.keep(actor.randomNanos(spec.holdMillis()));
        }
        holding.release();
    }
}
