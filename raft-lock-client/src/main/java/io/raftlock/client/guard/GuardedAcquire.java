package io.raftlock.client.guard;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.internal.base.Durations;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Acquires the lock of a guarded transaction for the calling thread. */
final class GuardedAcquire {
    /** How often a call queues if its grant expires before it arrives, as during a pause. */
    private static final int MAX_EXPIRED_GRANTS = 3;

    private static final AcquireOptions OPTIONS = AcquireOptions.defaults().failIfUnavailable();

    private GuardedAcquire() {}

    /** Acquires the lock without a time limit. */
    static void unlimited(DistributedLock lock, Duration maxWait)
            throws InterruptedException, TimeoutException {
        requireNotHeld(lock);
        if (!lock.tryLock(maxWait, OPTIONS)) {
            throw stillHeld(lock, maxWait);
        }
    }

    /** Acquires the lock with a time limit, and returns the turn, which the caller must close. */
    static Turn limited(DistributedLock lock, Duration maxWait, Duration timeLimit)
            throws InterruptedException, TimeoutException {
        requireNotHeld(lock);
        Turn turn = new Turn(lock);
        try {
            acquireInTurn(turn, lock, maxWait, timeLimit);
        } catch (Throwable failure) {
            turn.close();
            throw failure;
        }
        turn.endAfter(timeLimit);
        lock.lost().thenRun(turn::close);
        return turn;
    }

    private static void requireNotHeld(DistributedLock lock) {
        if (lock.holdCount() > 0) {
            throw new IllegalStateException(
                    "this thread already holds the lock \"%s\", but a guarded transaction needs a hold of its own: call this without the lock, or use check in your own transaction"
                            .formatted(lock.name()));
        }
    }

    private static void acquireInTurn(
            Turn turn, DistributedLock lock, Duration maxWait, Duration timeLimit)
            throws InterruptedException, TimeoutException {
        AcquireOptions options = OPTIONS.maxHold(timeLimit);
        long waitNanos = Math.max(0, Durations.nanos(maxWait));
        long startNanos = System.nanoTime();
        // Without its turn, a caller has no time left, and only asks whether the lock is free.
        boolean _ = turn.await(waitNanos);
        for (int attempt = 0; attempt < MAX_EXPIRED_GRANTS; attempt++) {
            if (lock.tryLock(
                    Duration.ofNanos(waitNanos - (System.nanoTime() - startNanos)), options)) {
                return;
            }
            if (System.nanoTime() - startNanos >= waitNanos) {
                throw stillHeld(lock, maxWait);
            }
        }
        throw new TimeoutException(
                "the lock \"%s\" was not acquired, because a wait of %s or a time limit of %s is shorter than the cluster's response time: raise it"
                        .formatted(
                                lock.name(),
                                Durations.seconds(maxWait),
                                Durations.seconds(timeLimit)));
    }

    private static TimeoutException stillHeld(DistributedLock lock, Duration maxWait) {
        return new TimeoutException(
                "the lock \"%s\" was still held by another owner after %s"
                        .formatted(lock.name(), Durations.seconds(maxWait)));
    }
}
