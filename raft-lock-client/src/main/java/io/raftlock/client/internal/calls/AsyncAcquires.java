package io.raftlock.client.internal.calls;

import io.raftlock.client.LockGrant;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.bridge.ClientTracing;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.AcquireCall.OutageRule;
import io.raftlock.client.internal.request.AcquireCall.WaitMode;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Runs acquires whose results are delivered through futures. For use by any thread. */
public final class AsyncAcquires {
    private final ClientContext context;
    private final Loop loop;
    private final AcquireSubmitter submitter;
    private final HoldCalls holds;

    AsyncAcquires(ClientContext context, AcquireSubmitter submitter, HoldCalls holds) {
        this.context = context;
        this.loop = context.loop();
        this.submitter = submitter;
        this.holds = holds;
    }

    public CompletableFuture<LockGrant> acquireAsync(AcquireSpec spec) {
        AcquireFuture<LockGrant> future = new AcquireFuture<>();
        AsyncCall<LockGrant> call =
                new AsyncCall<>(
                        future,
                        grant ->
                                grant.orElseThrow(
                                        () ->
                                                AcquireSubmitter.expiredBeforeDelivery(
                                                        spec.lock().name())));
        call.start(spec, WaitMode.UNLIMITED, null, OutageRule.NEVER);
        return future;
    }

    public CompletableFuture<Optional<LockGrant>> tryAsync(AcquireSpec spec, long timeoutNanos) {
        AcquireFuture<Optional<LockGrant>> future = new AcquireFuture<>();
        AsyncCall<Optional<LockGrant>> call = new AsyncCall<>(future, grant -> grant);
        if (timeoutNanos > 0) {
            call.start(
                    spec,
                    submitter.waitModeFor(timeoutNanos),
                    new AcquireCall.Timeout(Durations.deadline(loop, timeoutNanos), null),
                    submitter.outageRule(spec, timeoutNanos));
        } else {
            call.start(
                    spec,
                    WaitMode.NONE,
                    new AcquireCall.Timeout(context.requestDeadline(), context::unavailable),
                    OutageRule.NEVER);
        }
        return future;
    }

    /**
     * Connects a future with an acquire: the acquire's result completes the future, and completing
     * the future first cancels the acquire.
     */
    private final class AsyncCall<T> {
        private final AcquireFuture<T> future;
        private final Function<Optional<LockGrant>, T> toResult;
        private final CallPromise<Optional<Hold>> promise =
                CallPromise.withCallback(_ -> onSettled());
        private final AtomicBoolean isCompleted = new AtomicBoolean();

        /**
         * The trace span of the wait. Set before the call is shared with other threads, and ended
         * before the future's dependents run.
         */
        private ClientTracing.Span span = ClientTracing.Span.NONE;

        AsyncCall(AcquireFuture<T> future, Function<Optional<LockGrant>, T> toResult) {
            this.future = future;
            this.toResult = toResult;
        }

        void start(
                AcquireSpec spec,
                WaitMode waitMode,
                AcquireCall.@Nullable Timeout timeout,
                OutageRule outageRule) {
            span = context.settings().tracing().startWait(spec.lock());
            AcquireCall call = submitter.newCall(spec, waitMode, promise, timeout);
            call.setOutageRule(outageRule);
            // Also runs when the user completes the future, by cancel() or otherwise.
            future.whenDone(
                    () -> {
                        boolean hasResult =
                                !submitter.giveUp(call, ClientMetrics.Outcome.CANCELLED);
                        span.end(ClientMetrics.Outcome.CANCELLED);
                        if (hasResult) {
                            // Releases an unwanted grant now, since the callback executor may be
                            // blocked.
                            completeFuture();
                        }
                    });
            submitter.submit(call);
        }

        private void onSettled() {
            context.callbacks().run(this::completeFuture);
            // A thread that is blocked on the future may also complete it, and so need not wait for
            // the callback executor.
            future.setCompleter(this::completeFuture);
        }

        private void fail(Throwable failure) {
            span.fail(failure);
            future.completeExceptionally(failure);
        }

        private void completeFuture() {
            if (!isCompleted.compareAndSet(false, true)) {
                return;
            }
            Optional<HeldGrant> grant;
            T value;
            try {
                grant =
                        AcquireSubmitter.liveHoldOf(promise)
                                .map(hold -> new HeldGrant(hold, holds));
                value = toResult.apply(grant.map(LockGrant.class::cast));
            } catch (RuntimeException failure) {
                fail(failure);
                return;
            } catch (OutOfMemoryError outOfMemory) {
                fail(holds.abandonSession(outOfMemory));
                return;
            }
            span.end(
                    grant.isEmpty()
                            ? ClientMetrics.Outcome.TIMEOUT
                            : ClientMetrics.Outcome.ACQUIRED);
            if (grant.isEmpty()) {
                future.complete(value);
            } else if (!submitter
                    .nesting()
                    .runNestedIn(
                            promise.get().orElseThrow(),
                            () -> future.deliver(value, grant.get()))) {
                // The user completed or cancelled the future first, so nobody gets the grant.
                grant.get().discard();
            }
        }
    }
}
