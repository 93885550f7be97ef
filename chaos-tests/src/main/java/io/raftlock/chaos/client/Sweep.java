package io.raftlock.chaos.client;

import io.raftlock.client.DistributedLock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Acquires and releases each lock once, after all other clients have stopped. Every lock must be
 * free.
 */
final class Sweep extends ClientWorkload {
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private boolean isDone;

    Sweep(Actor actor, WatchedClient client) {
        super(actor, client);
    }

    @Override
    public void cycle() {
        if (isDone) {
            actor.gate().rest(IDLE_NANOS);
            return;
        }
        for (String prefix : actor.spec().lockPrefix().split(",", -1)) {
            for (int i = 0; i < actor.spec().locks() && !actor.gate().isClosed(); i++) {
                takeAndFree(client.lock(prefix + '/' + i));
            }
        }
        isDone = true;
        actor.calls().noted(WorkloadSpec.SWEPT, "all locks were asked for");
    }

    private void takeAndFree(DistributedLock lock) {
        actor.awaitTurn();
        Optional<Holding> taken = actor.tryLock(lock, lock.name(), Duration.ZERO);
        taken.ifPresent(Holding::release);
    }
}
