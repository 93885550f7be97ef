package io.raftlock.client.internal.calls;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.internal.base.CallPromise;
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
 * <p>Callers could save a wake-up by updating the client's state themselves, but a stack overflow
 * halfway through would leave it inconsistent. The loop also wakes each blocked caller directly: if
 * callers woke each other, one that is starved of CPU time would delay the rest. Only a {@link
 * CachedLock} is acquired and released on the callers' threads.
 */
final class AcquireHandover {
    private final ClientContext context;
    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final RoundTrip roundTrip;
    private final OpenCalls openCalls;
    private final Nesting nesting = new Nesting();

    AcquireHandover(ClientContext context, AcquireRouter router) {
        this.context = context;
        this.router = router;
        loop = context.loop();
        roundTrip = new RoundTrip(loop);
        openCalls = new OpenCalls(loop, context.metrics());
    }

    /**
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

    /** Makes a call with the given timeout fail in an outage, if its options say so. */
    void failOnOutageIfRequested(AcquireCall call, long timeoutNanos) {
        if (call.options().failsIfUnavailable) {
            call.failIfUnavailable(() -> context.unavailable(Duration.ofNanos(timeoutNanos)));
        }
    }

    Nesting nesting() {
        return nesting;
    }

    void submit(AcquireCall call) {
        nesting.begin(call);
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
        } catch (Error noThread) {
            // The loop may have queued the task, and run it once it gets a thread.
            call.giveUp(ClientMetrics.Outcome.FAILED);
            throw noThread;
        }
    }

    /**
     * Gives up the call unless it is settled, and releases anything that it acquired.
     *
     * @return whether it was given up
     */
    boolean giveUp(AcquireCall call, ClientMetrics.Outcome outcome) {
        boolean wasGivenUp = call.giveUp(outcome);
        if (wasGivenUp) {
            cancel(call);
        }
        return wasGivenUp;
    }

    void cancel(AcquireCall call) {
        try {
            loop.execute(() -> router.giveUp(call));
        } catch (RejectedExecutionException closed) {
            // Closing the session releases anything that the call acquired.
            return;
        }
    }

    /**
     * Returns the granted hold, or empty if there is none or its time limit passed before this
     * thread ran.
     *
     * @throws SessionExpiredException if the session was lost before this thread ran
     * @throws IllegalStateException if the client was closed before this thread ran
     * @throws LockLostException if an operator force-released the lock before this thread ran
     */
    static Optional<Hold> stillHeld(CallPromise<Optional<Hold>> promise) {
        Optional<Hold> hold = promise.get();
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
        throw Errors.sessionExpired(lossReason, hold.get().lender().explanation(lossReason));
    }

    /** Returns the exception for a hold whose time limit passed before its caller received it. */
    static LockLostException endedEarly(LockName name) {
        return Errors.lockLost(name.value(), LossReason.MAX_HOLD_REACHED);
    }
}
