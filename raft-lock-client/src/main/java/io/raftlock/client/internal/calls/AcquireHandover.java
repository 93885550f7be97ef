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
 * Hands acquires from their callers' threads to the loop, and takes them back. For use by any
 * thread.
 *
 * <p>Callers leave the client's work to the loop, though doing it themselves would save a wake-up:
 * one whose stack overflows halfway would leave the client half changed. And the loop wakes each
 * blocked caller itself: if callers woke each other, one that gets no processor would keep the
 * others waiting. Only a {@link CachedLock} is taken and returned by the callers themselves.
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
     * @param timeout if the loop watches it, or null if the caller does
     */
    AcquireCall newCall(
            AcquireSpec spec,
            AcquireCall.WaitMode waitMode,
            CallPromise<Optional<Hold>> promise,
            AcquireCall.@Nullable Timeout timeout) {
        return new AcquireCall(spec, waitMode, promise, timeout, roundTrip, openCalls);
    }

    /** Returns how a call with that time limit should wait. */
    AcquireCall.WaitMode waitModeFor(long nanos) {
        return roundTrip.waitModeFor(nanos);
    }

    /** Makes a call with that time limit fail in an outage, if its options say so. */
    void reportOutage(AcquireCall call, long nanos) {
        if (call.options().failsIfUnavailable) {
            call.failIfUnavailable(() -> context.unavailable(Duration.ofNanos(nanos)));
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
        Hold cached = router.takeCached(call);
        if (cached != null) {
            call.complete(Optional.of(cached));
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
     * Gives up the call unless it is settled; what it may have acquired is then released.
     *
     * @return whether it was given up
     */
    boolean giveUp(AcquireCall call, ClientMetrics.Outcome why) {
        boolean givenUp = call.giveUp(why);
        if (givenUp) {
            cancel(call);
        }
        return givenUp;
    }

    void cancel(AcquireCall call) {
        try {
            loop.execute(() -> router.giveUp(call));
        } catch (RejectedExecutionException closed) {
            // The session is closed, and with it everything that the call may have acquired.
            return;
        }
    }

    /**
     * Returns what was granted, or nothing if its maxHold was over before this thread ran.
     *
     * @throws SessionExpiredException if the session was lost before this thread ran
     * @throws IllegalStateException if the client was closed before this thread ran
     * @throws LockLostException if an operator freed the lock before this thread ran
     */
    static Optional<Hold> stillHeld(CallPromise<Optional<Hold>> promise) {
        Optional<Hold> hold = promise.get();
        LossReason lost = hold.map(Hold::lossReason).orElse(null);
        if (hold.isEmpty() || lost == null) {
            return hold;
        }
        if (lost == LossReason.MAX_HOLD_REACHED) {
            return Optional.empty();
        }
        if (lost == LossReason.CLIENT_CLOSED) {
            throw Errors.closed();
        }
        if (lost == LossReason.FORCED) {
            throw hold.get().lostException(lost);
        }
        throw Errors.sessionExpired(lost, hold.get().lender().explanation(lost));
    }

    static LockLostException endedEarly(LockName name) {
        return Errors.lockLost(name.value(), LossReason.MAX_HOLD_REACHED);
    }
}
