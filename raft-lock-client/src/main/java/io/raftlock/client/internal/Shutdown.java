package io.raftlock.client.internal;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.calls.AcquireRouter;
import io.raftlock.client.internal.hold.WatchedHolds;
import io.raftlock.client.internal.locks.Elections;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Closes a client. Election candidates resign first, and lock holders may be given time to finish;
 * then the session is closed and the client's threads are stopped. For use by any thread.
 */
public final class Shutdown {
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The share of the close timeout that the candidates' listeners may use. */
    private static final long LISTENER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The share of the close timeout that is reserved for closing the session. */
    private static final long SESSION_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How often {@link #poll} checks its condition. */
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How long to wait for queued log lines, since the process may be about to exit. */
    private static final long LOG_FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final SupervisedLoop loop;
    private final ClientContext context;
    private final AcquireRouter router;
    private final Elections elections;
    private final WatchedHolds watchedHolds;
    private final AtomicBoolean isClosing = new AtomicBoolean();

    /** The promises of the threads in {@link #awaitHolders}. */
    private final Queue<CallPromise<Boolean>> idleWaits = new ConcurrentLinkedQueue<>();

    Shutdown(
            ClientContext context,
            AcquireRouter router,
            Elections elections,
            WatchedHolds watchedHolds) {
        this.watchedHolds = watchedHolds;
        this.loop = context.loop();
        this.context = context;
        this.router = router;
        this.elections = elections;
    }

    /**
     * Refuses new acquires, and waits until nothing is held. Returns early on a timeout or an
     * interrupt, or if another thread closes the client.
     */
    public void awaitHolders(Duration timeout) {
        CallPromise<Boolean> idle = CallPromise.forThisThread(loop);
        idleWaits.add(idle);
        if (isClosing.get()) {
            return;
        }
        long deadline = Durations.deadline(loop, Durations.nanos(timeout));
        try {
            loop.execute(router::drain);
            boolean unused = elections.close();
            startWait(idle, () -> poll(router::isIdle, idle));
        } catch (RejectedExecutionException closed) {
            return;
        }
        if (!loop.inLoop()) {
            idle.awaitInterruptibly(loop, deadline);
        }
        boolean unused = idle.giveUp();
    }

    /**
     * Runs {@code step} on the loop. The step must eventually complete the promise. An internal
     * failure of the client also completes the promise, since nothing is then left to wait for.
     */
    private void startWait(CallPromise<Boolean> promise, Runnable step) {
        loop.submit(promise, cause -> promise.complete(true), step);
    }

    /**
     * Completes the promise once the condition is true. Stops polling if the caller stops waiting.
     * Must be called on the loop.
     */
    private void poll(BooleanSupplier condition, CallPromise<Boolean> promise) {
        if (condition.getAsBoolean()) {
            promise.complete(true);
        } else if (!promise.isSettled()) {
            Loop.Timer unused = loop.schedule(() -> poll(condition, promise), POLL_INTERVAL_NANOS);
        }
    }

    /**
     * Cancels pending attempts to take over detached holds. Then waits for the cluster to confirm
     * those cancellations, and any detaches and async releases in flight.
     */
    private void awaitConfirmations(long deadline) {
        CallPromise<Boolean> confirmation = CallPromise.forThisThread(loop);
        startWait(
                confirmation,
                () ->
                        poll(
                                () ->
                                        router.settleReservations()
                                                && router.keeper().asyncReleases().isEmpty(),
                                confirmation));
        if (!loop.inLoop()) {
            confirmation.await(loop, deadline);
        }
        boolean unused = confirmation.giveUp();
    }

    /** Closes the client within two seconds. Subsequent calls have no effect. */
    public void close() {
        if (!isClosing.compareAndSet(false, true)) {
            return;
        }
        idleWaits.forEach(idle -> idle.complete(true));
        long deadline = loop.nanoTime() + CLOSE_TIMEOUT_NANOS;
        CallPromise<Boolean> closed = CallPromise.forThisThread(loop);
        try {
            boolean hadCandidates = elections.close();
            if (hadCandidates && !loop.inLoop()) {
                loop.execute(router::drain);
                elections.awaitEnd(LISTENER_TIMEOUT_NANOS);
            }
            awaitConfirmations(deadline - SESSION_CLOSE_NANOS);
            loop.execute(() -> router.close(() -> closed.complete(true)));
            if (!loop.inLoop()) {
                closed.await(loop, deadline);
            }
            loop.execute(() -> router.keeper().shutDown());
        } catch (RejectedExecutionException stopped) {
            throw new IllegalStateException("the client's thread has already ended", stopped);
        } finally {
            loop.unwatch(watchedHolds);
            loop.shutDown();
            context.platform().releaseResources().run();
            context.metrics().close();
            context.callbacks().shutDown();
            ClientLog.flush(Math.min(LOG_FLUSH_NANOS, deadline - loop.nanoTime()));
        }
    }
}
