package io.raftlock.client.internal;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.calls.AcquireRouter;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.WatchedHolds;
import io.raftlock.client.internal.locks.Elections;
import io.raftlock.client.internal.locks.JvmExit;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Closes a client. Election candidates resign first, and lock holders get time to finish; then the
 * session is closed, or left to expire if they have not finished, and the client's threads are
 * stopped. For use by any thread.
 */
public final class Shutdown {
    private static final ClientLog LOG = new ClientLog(Shutdown.class);

    private static final long DEFAULT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How many of the locks that are still in use the log names. */
    private static final int MAX_NAMES = 100;

    /** The time that closing may take after the wait for holders. */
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

    /**
     * The threads that have called {@link #close}, and so cannot release their locks before it
     * returns.
     */
    private final Set<Thread> closingThreads = ConcurrentHashMap.newKeySet();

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

    /** Closes the client after the default wait for holders, regardless of interrupts. */
    public void close() {
        awaitHolders(this::isIdle, DEFAULT_WAIT_NANOS, /* isInterruptible= */ false);
        finish(hold -> hold.isInUse(this::isWorking));
    }

    /**
     * Closes the client after the given wait for holders and the responses to their releases. Zero
     * frees their locks at once.
     */
    public void close(Duration timeout) {
        if (timeout.isZero()) {
            finish(hold -> false);
        } else {
            awaitHolders(
                    () -> isIdle() && router.isSettled(),
                    timeout.isNegative() ? 0 : Durations.nanos(timeout),
                    /* isInterruptible= */ true);
            finish(hold -> hold.isInUse(this::isWorking));
        }
    }

    private boolean isIdle() {
        return router.isIdle(this::isWorking);
    }

    private boolean isWorking(Thread holder) {
        return !closingThreads.contains(holder) && !JvmExit.isCalledBy(holder);
    }

    /**
     * Refuses new acquires, and waits until no lock is in use. Returns early on a timeout, or if
     * another thread closes the client.
     */
    private void awaitHolders(
            BooleanSupplier haveFinished, long timeoutNanos, boolean isInterruptible) {
        CallPromise<Boolean> idle = CallPromise.forThisThread(loop);
        idleWaits.add(idle);
        if (isClosing.get()) {
            return;
        }
        closingThreads.add(Thread.currentThread());
        long deadline = Durations.deadline(loop, timeoutNanos);
        try {
            loop.execute(router::drain);
            boolean _ = elections.close();
            startWait(idle, () -> poll(haveFinished, idle));
        } catch (RejectedExecutionException closed) {
            return;
        }
        if (!loop.inLoop() && isInterruptible) {
            idle.awaitInterruptibly(loop, deadline);
        } else if (!loop.inLoop()) {
            idle.await(loop, deadline);
        }
        boolean _ = idle.giveUp();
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
            Loop.Timer _ = loop.schedule(() -> poll(condition, promise), POLL_INTERVAL_NANOS);
        }
    }

    /**
     * Cancels pending attempts to take over detached holds. Then waits for the cluster to confirm
     * those cancellations, and any detaches and releases in flight.
     */
    private void awaitConfirmations(long deadline) {
        CallPromise<Boolean> confirmation = CallPromise.forThisThread(loop);
        startWait(
                confirmation,
                () -> {
                    router.refuseTakeUps();
                    poll(router::isSettled, confirmation);
                });
        if (!loop.inLoop()) {
            confirmation.await(loop, deadline);
        }
        boolean _ = confirmation.giveUp();
    }

    /**
     * Closes the client within two seconds. Subsequent calls have no effect.
     *
     * @param mustNotFree selects the holds for whose sake the session is left to expire
     */
    private void finish(Predicate<Hold> mustNotFree) {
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
            loop.execute(() -> closeSession(mustNotFree, closed));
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

    /** Must be called on the loop. */
    private void closeSession(Predicate<Hold> mustNotFree, CallPromise<Boolean> closed) {
        CompletableFuture<Void> acknowledgement = new CompletableFuture<>();
        List<Hold> inUse = router.close(mustNotFree, () -> acknowledgement.complete(null));
        if (!inUse.isEmpty()) {
            LOG.warn(
                    "the client was closed while these locks were in use: {}{}. Their holders have lost them, and others get them when the session expires; release locks sooner, or give close() more time",
                    inUse.stream()
                            .limit(MAX_NAMES)
                            .map(hold -> '"' + hold.label() + '"')
                            .collect(Collectors.joining(", ")),
                    inUse.size() > MAX_NAMES
                            ? " and %s more".formatted(inUse.size() - MAX_NAMES)
                            : "");
        }
        // Only now, so that the warning is queued before the log is flushed.
        acknowledgement.thenRun(() -> closed.complete(true));
    }
}
