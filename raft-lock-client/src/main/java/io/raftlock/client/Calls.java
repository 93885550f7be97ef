package io.raftlock.client;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Hands the users' calls to the loop, and blocks until they are settled or completes their futures.
 * For use by any thread.
 *
 * <p>Callers leave the client's work to the loop, though doing it themselves would save a wake-up:
 * one whose stack overflows halfway would leave the client half changed. And the loop wakes each
 * blocked caller itself: if callers woke each other, one that gets no processor would keep the
 * others waiting. Only a {@link CachedLock} is taken and returned by the callers themselves.
 */
final class Calls {
    private static final long LONGEST_WAIT_NANOS = Long.MAX_VALUE / 2;

    private static final AcquireCall.WaitMode UNLIMITED = AcquireCall.WaitMode.UNLIMITED;

    private final Loop loop;
    private final SessionKeeper keeper;
    private final Callbacks callbacks;
    private final Endpoints endpoints;
    private final Duration requestTimeout;
    private final Duration cacheFor;
    private final RoundTrip roundTrip;
    private final HoldCalls holds;
    private final OpenCalls openCalls;

    Calls(
            Loop loop,
            SessionKeeper keeper,
            Callbacks callbacks,
            Endpoints endpoints,
            RaftLockClient.Builder settings,
            OpenCalls openCalls) {
        this.loop = loop;
        this.keeper = keeper;
        this.callbacks = callbacks;
        this.endpoints = endpoints;
        this.requestTimeout = settings.requestTimeout;
        this.cacheFor = settings.cacheFor;
        this.openCalls = openCalls;
        roundTrip = new RoundTrip(loop);
        holds = new HoldCalls(loop, keeper, callbacks);
    }

    /**
     * What to acquire, for which owner, and how.
     *
     * @param inUse numbers of the acquires whose cached locks the owner is using
     * @param readHold that the owner upgrades, or null
     */
    record AcquireSpec(
            LockRequest lock,
            AcquireOptions options,
            @Nullable DetachedHold detached,
            List<Long> inUse,
            @Nullable Hold readHold) {
        static AcquireSpec of(LockKey lock, long owner, AcquireOptions options) {
            return of(lock, owner, options, null);
        }

        /**
         * @param detached the hold to take up, or null
         */
        static AcquireSpec of(
                LockKey lock, long owner, AcquireOptions options, @Nullable DetachedHold detached) {
            Objects.requireNonNull(options, "options");
            long minHoldMillis = options.minHoldMillis();
            if ((minHoldMillis > 0 || options.isLocal()) && !lock.isSingleMutex()) {
                throw new IllegalArgumentException(
                        "minHold and UnavailablePolicy.LOCAL are only for single locks that have"
                                + " one holder");
            }
            if (minHoldMillis > 0 && options.isLocal()) {
                throw new IllegalArgumentException(
                        "minHold needs the cluster, so UnavailablePolicy.LOCAL excludes it");
            }
            return new AcquireSpec(
                    new LockRequest(
                            lock.name(),
                            owner,
                            options.maxHoldMillis(),
                            options.metadata(),
                            lock.mode(),
                            AcquireTerms.of(minHoldMillis, lock.others(), false)),
                    options,
                    detached,
                    List.of(),
                    null);
        }

        AcquireSpec whileUsing(List<Long> numbers) {
            return numbers.isEmpty()
                    ? this
                    : new AcquireSpec(lock, options, detached, numbers, readHold);
        }

        AcquireSpec upgrading(@Nullable Hold read) {
            return read == null ? this : new AcquireSpec(lock, options, detached, inUse, read);
        }
    }

    /** Returns what owners do with the locks that they hold. */
    HoldCalls holds() {
        return holds;
    }

    /** Takes up a detached hold; empty if it is over or somebody else has. */
    Optional<LockGrant> takeUp(AcquireSpec spec) {
        AcquireCall call = askOnce(spec);
        Optional<Hold> hold = stillHeld(call.promise());
        if (hold.isEmpty() && call.promise().get().isPresent()) {
            // Its maxHold was over before this thread ran. A cancel restores the reservation.
            cancel(call);
        }
        return hold.map(HeldGrant.factory(holds));
    }

    /** Waits for the lock regardless of interrupts. */
    Hold acquire(AcquireSpec spec) {
        AcquireCall call = submitBlocking(spec, UNLIMITED, CallPromise.forThisThread(), null);
        call.promise().await();
        return granted(call);
    }

    /** Waits for the lock until interrupted; leaves the interrupt flag set. */
    Hold acquireInterruptibly(AcquireSpec spec) throws InterruptedException {
        AcquireCall call = submitBlocking(spec, UNLIMITED, CallPromise.forThisThread(), null);
        call.promise().awaitInterruptibly(loop, deadline(LONGEST_WAIT_NANOS));
        if (giveUp(call, ClientMetrics.Outcome.CANCELLED)) {
            throw new InterruptedException();
        }
        return granted(call);
    }

    /** Tries once, without waiting in the queue and regardless of interrupts. */
    Optional<Hold> tryOnce(AcquireSpec spec) {
        return stillHeld(askOnce(spec).promise());
    }

    /** Returns the call once the cluster has settled it. */
    private AcquireCall askOnce(AcquireSpec spec) {
        AcquireCall call =
                submitBlocking(spec, AcquireCall.WaitMode.NONE, CallPromise.forThisThread(), null);
        call.promise().await(loop, deadline(Arguments.saturatedNanos(requestTimeout)));
        if (giveUp(call, ClientMetrics.Outcome.FAILED)) {
            throw unavailable();
        }
        return call;
    }

    /**
     * Waits for the lock for a limited time or until interrupted; leaves the interrupt flag set.
     */
    Optional<Hold> tryFor(AcquireSpec spec, long nanos) throws InterruptedException {
        if (nanos <= 0) {
            return tryOnce(spec);
        }
        long deadline = deadline(nanos);
        requireOffLoop();
        AcquireCall call =
                newCall(spec, roundTrip.waitModeFor(nanos), CallPromise.forThisThread(), null);
        reportOutage(call, nanos);
        submit(call);
        call.promise().awaitInterruptibly(loop, deadline);
        if (!call.promise().isSettled() && loop.nanoTime() - deadline >= 0) {
            awaitFirstAnswer(call, deadline);
        }
        boolean isInterrupted = loop.nanoTime() - deadline < 0;
        if (!giveUp(
                call,
                isInterrupted ? ClientMetrics.Outcome.CANCELLED : ClientMetrics.Outcome.TIMEOUT)) {
            return stillHeld(call.promise());
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }
        if (spec.options().failsIfUnavailable()) {
            throw unavailable(nanos);
        }
        return Optional.empty();
    }

    private void reportOutage(AcquireCall call, long nanos) {
        if (call.options().failsIfUnavailable()) {
            call.failIfUnavailable(() -> unavailable(nanos));
        }
    }

    private ClusterUnavailableException unavailable(long nanos) {
        return Messages.unavailable(Duration.ofNanos(nanos), endpoints.failures());
    }

    /**
     * Waits a little longer if the first answer may still arrive. The loop knows, and otherwise
     * ends the call.
     */
    private void awaitFirstAnswer(AcquireCall call, long deadline) {
        try {
            loop.execute(() -> call.timedOut(loop));
        } catch (RejectedExecutionException closed) {
            return;
        }
        call.promise().awaitInterruptibly(loop, deadline + RoundTrip.LONGEST_GRACE_NANOS);
    }

    CompletableFuture<LockGrant> acquireAsync(AcquireSpec spec) {
        AcquireFuture<LockGrant> future = new AcquireFuture<>();
        AsyncCall<LockGrant> call =
                new AsyncCall<>(
                        future, grant -> grant.orElseThrow(() -> endedEarly(spec.lock.name())));
        call.start(spec, UNLIMITED, null);
        return future;
    }

    CompletableFuture<Optional<LockGrant>> tryAsync(AcquireSpec spec, long nanos) {
        AcquireFuture<Optional<LockGrant>> future = new AcquireFuture<>();
        AsyncCall<Optional<LockGrant>> call = new AsyncCall<>(future, grant -> grant);
        if (nanos > 0) {
            call.start(
                    spec,
                    roundTrip.waitModeFor(nanos),
                    new AcquireCall.Timeout(deadline(nanos), null));
        } else {
            call.start(
                    spec,
                    AcquireCall.WaitMode.NONE,
                    new AcquireCall.Timeout(
                            deadline(Arguments.saturatedNanos(requestTimeout)), this::unavailable));
        }
        return future;
    }

    /** Asks for the holder of the lock, regardless of interrupts; empty if there is none. */
    Optional<LockInfo> describe(LockName name) {
        return ask(DescribeCalls.holder(name, CallPromise.forThisThread()), requestTimeout);
    }

    /** Asks for all holders and waiters of the lock; empty if there are none. */
    Optional<LockDetails> details(LockName name) {
        return ask(DescribeCalls.details(name, CallPromise.forThisThread()), requestTimeout);
    }

    /** Sends a request that changes nothing; empty if the answer is that the lock is free. */
    <T extends Response> Optional<T> inspect(LockName name, Request request, Class<T> answer) {
        return ask(
                new DescribeCalls.DescribeCall<T>(
                        name,
                        request,
                        response -> answer.isInstance(response) ? answer.cast(response) : null,
                        CallPromise.forThisThread()),
                requestTimeout);
    }

    /** Returns how long the cluster took to answer, regardless of interrupts. */
    Duration ping(Duration timeout) {
        long start = loop.nanoTime();
        Optional<LockInfo> unused = ask(DescribeCalls.ping(CallPromise.forThisThread()), timeout);
        return Duration.ofNanos(loop.nanoTime() - start);
    }

    private <T> Optional<T> ask(DescribeCalls.DescribeCall<T> call, Duration timeout) {
        requireOffLoop();
        try {
            loop.execute(() -> keeper.describe(call));
            call.promise().await(loop, deadline(Arguments.saturatedNanos(timeout)));
            if (call.promise().giveUp()) {
                loop.execute(() -> keeper.giveUp(call));
                throw Messages.unavailable(timeout, endpoints.failures());
            }
        } catch (RejectedExecutionException closed) {
            throw Messages.closed();
        }
        return call.promise().get();
    }

    private AcquireCall submitBlocking(
            AcquireSpec spec,
            AcquireCall.WaitMode waitMode,
            CallPromise<Optional<Hold>> promise,
            AcquireCall.@Nullable Timeout timeout) {
        requireOffLoop();
        AcquireCall call = newCall(spec, waitMode, promise, timeout);
        submit(call);
        return call;
    }

    private AcquireCall newCall(
            AcquireSpec spec,
            AcquireCall.WaitMode waitMode,
            CallPromise<Optional<Hold>> promise,
            AcquireCall.@Nullable Timeout timeout) {
        return new AcquireCall(spec, waitMode, promise, timeout, roundTrip, openCalls, cacheFor);
    }

    private void submit(AcquireCall call) {
        if (!openCalls.add(call)) {
            call.fail(() -> Messages.tooManyCalls(OpenCalls.MAX));
            return;
        }
        Hold cached = keeper.takeCached(call);
        if (cached != null) {
            call.complete(Optional.of(cached));
            return;
        }
        try {
            call.begin(loop, () -> keeper.acquire(call));
        } catch (RejectedExecutionException closed) {
            call.fail(Messages::closed);
        } catch (Error noThread) {
            // The loop may have queued the task, and run it once it gets a thread.
            call.giveUp(ClientMetrics.Outcome.FAILED);
            throw noThread;
        }
    }

    /**
     * Gives up the call unless it is settled; what it may have acquired is then released.
     *
     * @return whether it was given up
     */
    private boolean giveUp(AcquireCall call, ClientMetrics.Outcome why) {
        boolean givenUp = call.giveUp(why);
        if (givenUp) {
            cancel(call);
        }
        return givenUp;
    }

    private void cancel(AcquireCall call) {
        try {
            loop.execute(() -> keeper.giveUp(call));
        } catch (RejectedExecutionException closed) {
            // The session is closed, and with it everything that the call may have acquired.
            return;
        }
    }

    private static Hold granted(AcquireCall call) {
        return stillHeld(call.promise()).orElseThrow(() -> endedEarly(call.name()));
    }

    /**
     * Returns what was granted, or nothing if its maxHold was over before this thread ran.
     *
     * @throws SessionExpiredException if the session was lost before this thread ran
     * @throws LockLostException if an operator freed the lock before this thread ran
     */
    private static Optional<Hold> stillHeld(CallPromise<Optional<Hold>> promise) {
        Optional<Hold> hold = promise.get();
        LossReason lost = hold.map(Hold::lossReason).orElse(null);
        if (hold.isEmpty() || lost == null) {
            return hold;
        }
        if (lost == LossReason.MAX_HOLD_REACHED) {
            return Optional.empty();
        }
        if (lost == LossReason.FORCED) {
            throw hold.get().lostException(lost);
        }
        throw new SessionExpiredException(lost, hold.get().lender().explanation(lost));
    }

    private static LockLostException endedEarly(LockName name) {
        return new LockLostException(name.value(), LossReason.MAX_HOLD_REACHED);
    }

    private static void releaseUnwanted(LockGrant grant) {
        CompletableFuture<Void> unused = grant.releaseAsync();
    }

    ClusterUnavailableException unavailable() {
        return Messages.unavailable(requestTimeout, endpoints.failures());
    }

    /**
     * Refuses blocking calls on the loop, which everything depends on.
     *
     * @throws IllegalStateException if this is the loop thread
     */
    void requireOffLoop() {
        requireOffLoop(loop);
    }

    static void requireOffLoop(Loop loop) {
        if (loop.inLoop()) {
            throw new IllegalStateException(
                    "a blocking call was made on the client's I/O thread; give the client a"
                            + " callback executor that does not run tasks in the calling thread");
        }
    }

    private long deadline(long nanos) {
        return loop.nanoTime() + Math.min(nanos, LONGEST_WAIT_NANOS);
    }

    /** Reports an interrupt where no checked exception may be thrown. */
    static CancellationException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        CancellationException thrown =
                new CancellationException("interrupted while waiting for a lock; nothing is held");
        thrown.initCause(cause);
        return thrown;
    }

    /** Connects a future with an acquire: whichever is settled first settles the other. */
    private final class AsyncCall<T> {
        private final AcquireFuture<T> future;
        private final Function<Optional<LockGrant>, T> result;
        private final CallPromise<Optional<Hold>> promise =
                CallPromise.withCallback(this::onSettled);
        private final AtomicBoolean isCompleted = new AtomicBoolean();

        AsyncCall(AcquireFuture<T> future, Function<Optional<LockGrant>, T> result) {
            this.future = future;
            this.result = result;
        }

        void start(
                AcquireSpec spec,
                AcquireCall.WaitMode waitMode,
                AcquireCall.@Nullable Timeout timeout) {
            AcquireCall call = newCall(spec, waitMode, promise, timeout);
            if (timeout != null) {
                reportOutage(call, Math.max(0, timeout.deadlineNanos() - loop.nanoTime()));
            }
            // Also when the user completes the future, by cancel() or otherwise.
            CompletableFuture<T> unused =
                    future.whenComplete(
                            (any, thrown) -> giveUp(call, ClientMetrics.Outcome.CANCELLED));
            submit(call);
        }

        private void onSettled() {
            callbacks.run(this::completeFuture);
            future.setCompleter(this::completeFuture);
        }

        private void completeFuture() {
            if (!isCompleted.compareAndSet(false, true)) {
                return;
            }
            Optional<LockGrant> grant;
            T value;
            try {
                grant = stillHeld(promise).map(HeldGrant.factory(holds));
                value = result.apply(grant);
            } catch (RuntimeException failure) {
                future.completeExceptionally(failure);
                return;
            }
            if (!future.complete(value)) {
                grant.ifPresent(Calls::releaseUnwanted);
            }
        }
    }
}
