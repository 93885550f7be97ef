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
 * Closes a client: first its candidates and, if there is time, its holders, then its session and
 * its threads. For use by any thread.
 */
public final class Shutdown {
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The part of it for listeners of candidates. */
    private static final long LISTENERS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is kept of it for closing the session. */
    private static final long SESSION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Between two checks of what is waited for. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** For log lines that are still queued: the process may be about to exit. */
    private static final long LOG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final SupervisedLoop loop;
    private final ClientContext context;
    private final AcquireRouter router;
    private final Elections elections;
    private final WatchedHolds watched;
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    /** Of the threads that wait for the holders. */
    private final Queue<CallPromise<Boolean>> waiting = new ConcurrentLinkedQueue<>();

    Shutdown(
            ClientContext context,
            AcquireRouter router,
            Elections elections,
            WatchedHolds watched) {
        this.watched = watched;
        this.loop = context.loop();
        this.context = context;
        this.router = router;
        this.elections = elections;
    }

    /**
     * Refuses new acquires, and waits until nothing is held. Ends when the time is up, when the
     * thread is interrupted, and when another one closes the client.
     */
    public void awaitHolders(Duration longest) {
        CallPromise<Boolean> idle = CallPromise.forThisThread(loop);
        waiting.add(idle);
        if (hasBegun.get()) {
            return;
        }
        long deadline = Durations.deadline(loop, Durations.nanos(longest));
        try {
            loop.execute(router::drain);
            boolean unused = elections.close();
            start(idle, () -> poll(router::isIdle, idle));
        } catch (RejectedExecutionException closed) {
            return;
        }
        if (!loop.inLoop()) {
            idle.awaitInterruptibly(loop, deadline);
        }
        boolean unused = idle.giveUp();
    }

    /** Starts a wait, which is over if the client fails: it then has nothing left. */
    private void start(CallPromise<Boolean> wait, Runnable step) {
        loop.submit(wait, cause -> wait.complete(true), step);
    }

    /** Checks the condition until it holds or the promise is given up. Loop thread. */
    private void poll(BooleanSupplier condition, CallPromise<Boolean> met) {
        if (condition.getAsBoolean()) {
            met.complete(true);
        } else if (!met.isSettled()) {
            Loop.Timer unused = loop.schedule(() -> poll(condition, met), CHECK_NANOS);
        }
    }

    /**
     * Cancels the take-ups that are under way, and waits for the cluster to confirm that, detaches,
     * and the releases that nobody else waits for.
     */
    private void awaitConfirmations(long deadline) {
        CallPromise<Boolean> confirmed = CallPromise.forThisThread(loop);
        start(
                confirmed,
                () ->
                        poll(
                                () ->
                                        router.settleReservations()
                                                && router.keeper().asyncReleases().isEmpty(),
                                confirmed));
        if (!loop.inLoop()) {
            confirmed.await(loop, deadline);
        }
        boolean unused = confirmed.giveUp();
    }

    /** Closes the client within two seconds. Does nothing the second time. */
    public void close() {
        if (!hasBegun.compareAndSet(false, true)) {
            return;
        }
        waiting.forEach(idle -> idle.complete(true));
        long deadline = loop.nanoTime() + LONGEST_NANOS;
        CallPromise<Boolean> closed = CallPromise.forThisThread(loop);
        try {
            if (elections.close() && !loop.inLoop()) {
                loop.execute(router::drain);
                elections.awaitEnd(LISTENERS_NANOS);
            }
            awaitConfirmations(deadline - SESSION_NANOS);
            loop.execute(() -> router.close(() -> closed.complete(true)));
            if (!loop.inLoop()) {
                closed.await(loop, deadline);
            }
            loop.execute(() -> router.keeper().shutDown());
        } catch (RejectedExecutionException stopped) {
            throw new IllegalStateException("the client's thread has already ended", stopped);
        } finally {
            loop.unwatch(watched);
            loop.shutDown();
            context.platform().releaseResources().run();
            context.metrics().close();
            context.callbacks().shutDown();
            ClientLog.flush(Math.min(LOG_NANOS, deadline - loop.nanoTime()));
        }
    }
}
