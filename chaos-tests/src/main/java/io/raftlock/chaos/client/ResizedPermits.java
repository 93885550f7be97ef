package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.DistributedSemaphore;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Takes permits of a semaphore, or changes their number while others hold some. Each actor has its
 * own session.
 */
final class ResizedPermits extends ClientWorkload {
    /** A call for more is refused, at once or while it waits, if the semaphore shrinks below it. */
    private static final int FEWEST = 2;

    private static final int MOST = 6;
    private static final int LONGEST_WAIT_MILLIS = 100;

    ResizedPermits(Actor actor, LockClients clients) {
        super(actor, clients.open());
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        DistributedSemaphore semaphore = client.semaphore(actor.randomLock(), MOST);
        if (actor.random().nextInt(4) == 0) {
            resize(semaphore, FEWEST + actor.random().nextInt(MOST - FEWEST + 1));
        } else {
            acquire(semaphore).ifPresent(holding -> FencedMutex.use(actor, holding));
        }
        client.look();
    }

    private void resize(DistributedSemaphore semaphore, int permits) {
        OptionalLong _ =
                actor.call(
                        Action.RESIZE,
                        semaphore.name(),
                        permits,
                        () -> {
                            semaphore.resize(permits);
                            return OptionalLong.of(0);
                        });
    }

    private Optional<Holding> acquire(DistributedSemaphore semaphore) {
        String name = semaphore.name();
        int few = 1 + actor.random().nextInt(FEWEST);
        int any = 1 + actor.random().nextInt(MOST);
        Duration longest = actor.randomTimeout(LONGEST_WAIT_MILLIS);
        return switch (actor.random().nextInt(4)) {
            case 0 ->
                    actor.acquire(
                            Action.TRY_LOCK,
                            name,
                            with -> semaphore.tryAcquire(any, Duration.ZERO, with));
            case 1 ->
                    actor.acquire(
                            Action.TIMED_LOCK,
                            name,
                            with -> semaphore.tryAcquire(any, longest, with));
            default ->
                    actor.acquire(
                            Action.LOCK, name, with -> Optional.of(semaphore.acquire(few, with)));
        };
    }
}
