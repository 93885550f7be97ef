package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;

import java.time.Duration;
import java.util.Optional;

/**
 * Takes one or more permits of a semaphore. Some holds have a time limit, which is extended at
 * once. Each actor has its own session.
 */
final class SharedPermits extends ClientWorkload {
    /** The same in all clients of a run. */
    private static final int PERMITS = 4;

    private static final int LONGEST_WAIT_MILLIS = 100;
    private static final int LONGEST_EXTENSION_MILLIS = 150;

    SharedPermits(Actor actor, LockClients clients) {
        super(actor, clients.open());
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        DistributedSemaphore semaphore = client.semaphore(actor.randomLock(), PERMITS);
        Optional<Holding> taken = acquire(semaphore, 1 + actor.random().nextInt(PERMITS));
        client.look();
        taken.ifPresent(holding -> FencedMutex.use(actor, holding));
    }

    private Optional<Holding> acquire(DistributedSemaphore semaphore, int permits) {
        String name = semaphore.name();
        Duration longest = actor.randomTimeout(LONGEST_WAIT_MILLIS);
        return switch (actor.random().nextInt(4)) {
            case 0 ->
                    actor.acquire(
                            Action.TRY_LOCK,
                            name,
                            with -> semaphore.tryAcquire(permits, Duration.ZERO, with));
            case 1 ->
                    actor.acquire(
                            Action.TIMED_LOCK,
                            name,
                            with -> semaphore.tryAcquire(permits, longest, with));
            case 2 ->
                    actor.acquire(
                            Action.LOCK,
                            name,
                            with -> Optional.of(semaphore.acquire(permits, with)));
            default ->
                    actor.acquire(
                            Action.LOCK,
                            name,
                            with -> Optional.of(acquireAndExtend(semaphore, permits, with)));
        };
    }

    /** The hold may end while it is in use, or before. */
    private LockGrant acquireAndExtend(
            DistributedSemaphore semaphore, int permits, AcquireOptions with) {
        Duration shorter = Duration.ofMillis(actor.spec().ttlMillis() / 10);
        LockGrant grant = semaphore.acquire(permits, with.maxHold(shorter));
        grant.extend(actor.randomTimeout(LONGEST_EXTENSION_MILLIS));
        return grant;
    }
}
