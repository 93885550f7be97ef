package io.raftlock.client.internal.calls;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.client.internal.hold.CachedLock;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.OpenCalls;
import io.raftlock.client.internal.request.RoundTrip;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/**
 * Submits acquires from the callers' threads to the loop, and cancels them. For use by any thread.
 *
 * <p>Callers do not update the client's state themselves. Doing so would avoid waking the loop, but
 * a stack overflow in the middle of an update would leave the state inconsistent. Each blocked
 * caller is woken directly by the loop: if callers woke each other, one that is starved of CPU time
 * would delay the rest. Only a {@link CachedLock} is acquired and released on the callers' threads.
 */
final class AcquireSubmitter {
    private final ClientContext context;
    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final RoundTrip roundTrip;
    private final OpenCalls openCalls;
    private final Nesting nesting = new Nesting();

    AcquireSubmitter(ClientContext context, AcquireRouter router) {
        this.context = context;
        this.router = router;
        loop = context.loop();
        roundTrip = router.roundTrip();
        openCalls = new OpenCalls(loop, context.metrics());
    }

    /**
     * Creates a call without submitting it.
     *
     * @param timeout the timeout for the loop to enforce, or null if the caller enforces it
     */
    AcquireCall newCall(
            AcquireSpec spec,
            AcquireCall.WaitMode waitMode,
            CallPromise<Optional<Hold>> promise,
            AcquireCall.@Nullable Timeout timeout) {
        return new AcquireCall(spec, waitMode, promise, timeout, roundTrip, openCalls);
    }

    /** Returns how a call with the given timeout should wait. */
    AcquireCall.WaitMode waitModeFor(long timeoutNanos) {
        return roundTrip.waitModeFor(timeoutNanos);
    }

    /**
     * Returns the rule for a timed acquire. Its timeout is a failure in an outage, or if it had no
     * response within the request timeout. With {@code failIfUnavailable}, it is one unless another
     * owner is known to hold the lock.
     */
    AcquireCall.OutageRule outageRule(AcquireSpec spec, long timeoutNanos) {
        boolean isLongWait = timeoutNanos >= Durations.nanos(context.settings().requestTimeout());
        return (isAnswered, isKnownToBeTaken) ->
                router.keeper().isInOutage()
                                || (isLongWait && !isAnswered)
                                || (spec.options().failsIfUnavailable && !isKnownToBeTaken)
                        ? () -> context.unavailable(Duration.ofNanos(timeoutNanos))
                        : null;
    }

    long longestGraceNanos() {
        return roundTrip.longestGraceNanos();
    }

    Nesting nesting() {
        return nesting;
    }

    void submit(AcquireCall call) {
        nesting.setEnclosingHold(call);
        if (!openCalls.add(call)) {
            call.fail(() -> Errors.tooManyCalls(OpenCalls.MAX));
            return;
        }
        Hold cachedHold = router.takeCached(call);
        if (cachedHold != null) {
            call.complete(Optional.of(cachedHold));
            return;
        }
        try {
            call.begin(loop, call.promise(), () -> router.acquire(call));
        } catch (RejectedExecutionException closed) {
            call.fail(Errors::closed);
        } catch (Error threadStartFailure) {
            // The task may already be queued, and would then run if the loop starts later.
            call.giveUp(ClientMetrics.Outcome.FAILED);
            throw threadStartFailure;
        }
    }

    /**
     * Stops waiting for the call unless it already has a result, and releases anything that it
     * acquired.
     *
     * @return false if the call already had a result
     */
    boolean giveUp(AcquireCall call, ClientMetrics.Outcome outcome) {
        boolean wasGivenUp = call.giveUp(outcome);
        if (wasGivenUp) {
            cancel(call);
        }
        return wasGivenUp;
    }

    /** Asks the loop to cancel the acquire and to release anything that it acquired. */
    void cancel(AcquireCall call) {
        try {
            loop.execute(() -> router.giveUp(call));
        } catch (RejectedExecutionException closed) {
            // Closing the session releases anything that the call acquired.
            return;
        }
    }

    /**
     * Returns the granted hold, or empty if there is none or its time limit has passed. A hold can
     * end between the grant and the moment when the caller's thread receives it.
     *
     * @throws SessionExpiredException if the session was lost in the meantime
     * @throws IllegalStateException if the client was closed in the meantime
     * @throws LockLostException if an operator force-released the lock in the meantime
     */
    static Optional<Hold> liveHoldOf(CallPromise<Optional<Hold>> promise) {
        Optional<Hold> hold = promise.get();
        hold.ifPresent(Hold::claim);
        LossReason lossReason = hold.map(Hold::lossReason).orElse(null);
        if (hold.isEmpty() || lossReason == null) {
            return hold;
        }
        if (lossReason == LossReason.MAX_HOLD_REACHED) {
            return Optional.empty();
        }
        if (lossReason == LossReason.CLIENT_CLOSED) {
            throw Errors.closed();
        }
        if (lossReason == LossReason.FORCED) {
            throw hold.get().lostException(lossReason);
        }
        // A hold's lender is the session that it belongs to, which can explain the loss.
        throw Errors.sessionExpired(lossReason, hold.get().lender().explanation(lossReason));
    }

    /** Returns the exception for a hold whose time limit passed before its caller received it. */
    static LockLostException expiredBeforeDelivery(LockName name) {
        return Errors.lockLost(name.value(), LossReason.MAX_HOLD_REACHED);
    }
}
