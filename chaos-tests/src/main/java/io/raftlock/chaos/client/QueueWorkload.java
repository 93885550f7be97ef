package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Waits in a long queue, and may abandon the wait in one of four ways. */
final class QueueWorkload extends ClientWorkload {
    private static final int LONGEST_WAIT_MILLIS = 120;
    private static final long POLL_NANOS = 100_000;

    private final LockClients clients;

    QueueWorkload(Actor actor, WatchedClient client, LockClients clients) {
        super(actor, client);
        this.clients = clients;
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        DistributedLock lock = client.lock(actor.randomLock());
        Optional<Holding> taken = acquire(lock, 1 + actor.random().nextInt(LONGEST_WAIT_MILLIS));
        client.look();
        taken.ifPresent(
                holding -> {
                    holding.keep(actor.randomNanos(actor.spec().holdMillis()));
                    holding.release();
                });
    }

    private Optional<Holding> acquire(DistributedLock lock, int millis) {
        return switch (actor.random().nextInt(6)) {
            case 0 ->
                    actor.acquire(Action.LOCK, lock.name(), with -> cancelLate(lock, with, millis));
            case 1 ->
                    actor.acquire(
                            Action.LOCK, lock.name(), with -> interruptLate(lock, with, millis));
            case 2 ->
                    actor.acquire(
                            Action.TIMED_LOCK, lock.name(), with -> orTimeout(lock, with, millis));
            case 3 -> actor.tryLock(lock, lock.name(), Duration.ofMillis(millis));
            default -> actor.lock(lock, lock.name());
        };
    }

    /** Cancels the acquire after a delay. If the future is already done, the grant stays. */
    private Optional<LockGrant> cancelLate(DistributedLock lock, AcquireOptions with, int millis)
            throws InterruptedException, ExecutionException {
        CompletableFuture<LockGrant> future = lock.acquireAsync(with);
        clients.later(() -> future.cancel(false), millis);
        return Optional.of(future.get());
    }

    private static Optional<LockGrant> orTimeout(
            DistributedLock lock, AcquireOptions with, int millis)
            throws InterruptedException, ExecutionException {
        return Optional.of(lock.acquireAsync(with).orTimeout(millis, TimeUnit.MILLISECONDS).get());
    }

    /**
     * Interrupts the acquire after a delay. If it returns earlier, the interrupt is revoked or
     * awaited, so that it does not hit the next call.
     */
    private Optional<LockGrant> interruptLate(
            DistributedLock lock, AcquireOptions with, int millis) {
        Thread me = Thread.currentThread();
        AtomicBoolean due = new AtomicBoolean(true);
        clients.later(
                () -> {
                    if (due.compareAndSet(true, false)) {
                        me.interrupt();
                    }
                },
                millis);
        try {
            return Optional.of(lock.acquire(with));
        } finally {
            if (!due.compareAndSet(true, false)) {
                awaitInterrupt();
            }
        }
    }

    private static void awaitInterrupt() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        while (!Thread.interrupted() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
