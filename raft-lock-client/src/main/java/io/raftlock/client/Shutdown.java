package io.raftlock.client;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Closes a client: first its candidates and, if there is time, its holders, then its session and
 * its threads. For use by any thread.
 */
final class Shutdown {
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The part of it for listeners of candidates. */
    private static final long LISTENERS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is kept of it for closing the session. */
    private static final long SESSION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LONGEST_WAIT_NANOS = Long.MAX_VALUE / 2;

    /** Between two checks of what is waited for. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Loop loop;
    private final SessionKeeper keeper;
    private final Elections elections;
    private final Callbacks callbacks;
    private final Runnable releaseResources;
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    /** Of the threads that wait for the holders. */
    private final Queue<CallPromise<Boolean>> waiting = new ConcurrentLinkedQueue<>();

    /**
     * @param releaseResources runs when the session is closed
     */
    Shutdown(
            Loop loop,
            SessionKeeper keeper,
            Elections elections,
            Callbacks callbacks,
            Runnable releaseResources) {
        this.loop = loop;
        this.keeper = keeper;
        this.elections = elections;
        this.callbacks = callbacks;
        this.releaseResources = releaseResources;
    }

    /**
     * Refuses new acquires, and waits until nothing is held. Ends when the time is up, when the
     * thread is interrupted, and when another one closes the client.
     */
    void awaitHolders(Duration longest) {
        CallPromise<Boolean> idle = CallPromise.forThisThread();
        waiting.add(idle);
        if (hasBegun.get()) {
            return;
        }
        long deadline =
                loop.nanoTime() + Math.min(Arguments.saturatedNanos(longest), LONGEST_WAIT_NANOS);
        try {
            loop.execute(keeper::drain);
            boolean unused = elections.close();
            loop.execute(() -> poll(keeper::isIdle, idle));
        } catch (RejectedExecutionException closed) {
            return;
        }
        if (!loop.inLoop()) {
            idle.awaitInterruptibly(loop, deadline);
        }
        boolean unused = idle.giveUp();
    }

    /** Checks the condition until it holds or the promise is given up. Loop thread. */
    private void poll(BooleanSupplier condition, CallPromise<Boolean> met) {
        if (condition.getAsBoolean()) {
            met.complete(true);
        } else if (!met.isSettled()) {
            Loop.Timer unused = loop.schedule(() -> poll(condition, met), CHECK_NANOS);
        }
    }

    /** Cancels the take-ups that are under way, and waits for the cluster to confirm that. */
    private void awaitTakeUps(long deadline) {
        CallPromise<Boolean> cancelled = CallPromise.forThisThread();
        loop.execute(() -> poll(() -> !keeper.cancelTakeUps(), cancelled));
        if (!loop.inLoop()) {
            cancelled.await(loop, deadline);
        }
        boolean unused = cancelled.giveUp();
    }

    /** Closes the client within two seconds. Does nothing the second time. */
    void close() {
        if (!hasBegun.compareAndSet(false, true)) {
            return;
        }
        waiting.forEach(idle -> idle.complete(true));
        long deadline = loop.nanoTime() + LONGEST_NANOS;
        CallPromise<Boolean> closed = CallPromise.forThisThread();
        try {
            if (elections.close() && !loop.inLoop()) {
                loop.execute(keeper::drain);
                elections.awaitEnd(LISTENERS_NANOS);
            }
            awaitTakeUps(deadline - SESSION_NANOS);
            loop.execute(() -> keeper.close(() -> closed.complete(true)));
            if (!loop.inLoop()) {
                closed.await(loop, deadline);
            }
            loop.execute(keeper::shutDown);
        } catch (RejectedExecutionException stopped) {
            throw new IllegalStateException("the client's thread has already ended", stopped);
        } finally {
            loop.shutDown();
            releaseResources.run();
            callbacks.shutDown();
        }
    }
}
