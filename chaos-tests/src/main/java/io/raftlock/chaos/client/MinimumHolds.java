package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.DistributedLock;

import java.time.Duration;

/**
 * Acquires locks with a minimum hold, and at once releases them or closes its client. The actor
 * goes on believing that the lock is taken until that time is over, so the checks notice if anyone
 * else gets it earlier.
 */
final class MinimumHolds implements Workload {
    private static final Duration MIN_HOLD = Duration.ofMillis(300);

    /** How long the lock is certainly taken, although clocks differ. */
    private static final long TRUSTED_NANOS = MIN_HOLD.toNanos() * 95 / 100;

    private static final int MAX_WAIT_MILLIS = 200;
    private static final int CLOSE_ONE_IN = 20;

    private final Actor actor;
    private final LockClients clients;
    private WatchedClient client;

    MinimumHolds(Actor actor, LockClients clients) {
        this.actor = actor;
        this.clients = clients;
        client = clients.open();
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        DistributedLock lock = client.lock(actor.randomLock());
        Duration wait =
                actor.random().nextBoolean() ? Duration.ZERO : actor.randomTimeout(MAX_WAIT_MILLIS);
        long untilNanos = actor.calls().nowNanos() + TRUSTED_NANOS;
        actor.acquire(
                        wait.isZero() ? Action.TRY_LOCK : Action.TIMED_LOCK,
                        lock.name(),
                        options -> lock.tryAcquire(wait, options.minHold(MIN_HOLD)))
                .ifPresent(holding -> endEarly(holding, untilNanos));
    }

    private void endEarly(Holding holding, long untilNanos) {
        client.look();
        if (actor.random().nextInt(CLOSE_ONE_IN) == 0) {
            holding.stopUsing();
            clients.close(client);
            client = clients.open();
        } else {
            holding.release();
        }
        actor.gate().rest(untilNanos - actor.calls().nowNanos());
        holding.wasTakenUntil(Math.min(actor.calls().nowNanos(), untilNanos));
    }
}
