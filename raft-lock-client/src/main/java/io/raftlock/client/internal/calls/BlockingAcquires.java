package io.raftlock.client.internal.calls;

import io.raftlock.client.LockGrant;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.AcquireCall.WaitMode;

import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Runs acquires that block their callers until there is a result. For use by any thread. */
public final class BlockingAcquires {
    private final ClientContext context;
    private final Loop loop;
    private final AcquireSubmitter submitter;
    private final HoldCalls holds;

    BlockingAcquires(ClientContext context, AcquireSubmitter submitter, HoldCalls holds) {
        this.context = context;
        this.loop = context.loop();
        this.submitter = submitter;
        this.holds = holds;
    }

    /**
     * Takes up a detached hold, making the caller its new owner. Returns empty if it has expired or
     * was already taken up.
     */
    public Optional<LockGrant> takeUp(AcquireSpec spec) {
        AcquireCall call = attemptOnce(spec);
        Optional<Hold> hold = receiveHold(call);
        if (hold.isEmpty() && call.promise().get().isPresent()) {
            // The time limit passed before this thread received the hold. Cancelling the acquire
            // returns the hold to its detached state.
            submitter.cancel(call);
        }
        return hold.map(taken -> new HeldGrant(taken, holds));
    }

    /** Waits for the lock regardless of interrupts. */
    public Hold acquire(AcquireSpec spec) {
        AcquireCall call = submit(spec, WaitMode.UNLIMITED);
        call.promise().await(loop);
        return requireHold(call);
    }

    /**
     * Waits until the lock is acquired or the thread is interrupted. Does not clear the interrupt
     * flag, even when throwing {@link InterruptedException}.
     */
    public Hold acquireInterruptibly(AcquireSpec spec) throws InterruptedException {
        AcquireCall call = submit(spec, WaitMode.UNLIMITED);
        call.promise().awaitInterruptibly(loop, Durations.deadline(loop, Long.MAX_VALUE));
        // Giving up succeeds only if there is no result yet, so the wait was interrupted.
        if (submitter.giveUp(call, ClientMetrics.Outcome.CANCELLED)) {
            throw new InterruptedException();
        }
        return requireHold(call);
    }

    /** Tries once, without waiting in the queue and regardless of interrupts. */
    public Optional<Hold> tryOnce(AcquireSpec spec) {
        return receiveHold(attemptOnce(spec));
    }

    /** Submits an acquire that does not queue, and returns the call once it has a result. */
    private AcquireCall attemptOnce(AcquireSpec spec) {
        AcquireCall call = submit(spec, WaitMode.NONE);
        call.promise().await(loop, context.requestDeadline());
        if (submitter.giveUp(call, ClientMetrics.Outcome.FAILED)) {
            throw context.unavailable();
        }
        return call;
    }

    /**
     * Waits until the lock is acquired, the timeout elapses or the thread is interrupted. Does not
     * clear the interrupt flag, even when throwing {@link InterruptedException}.
     */
    public Optional<Hold> tryFor(AcquireSpec spec, long timeoutNanos) throws InterruptedException {
        if (timeoutNanos <= 0) {
            return tryOnce(spec);
        }
        long deadline = Durations.deadline(loop, timeoutNanos);
        AcquireCall call = newCall(spec, submitter.waitModeFor(timeoutNanos));
        AcquireCall.OutageRule outageRule = submitter.outageRule(spec, timeoutNanos);
        call.setOutageRule(outageRule);

        submitter.submit(call);
        call.promise().awaitInterruptibly(loop, deadline);
        if (!call.promise().isSettled() && loop.nanoTime() - deadline >= 0) {
            awaitFirstResponse(call, deadline);
        }
        // If the call has no result, only an interrupt can have ended the wait before the deadline.
        boolean isInterrupted = loop.nanoTime() - deadline < 0;
        if (!submitter.giveUp(
                call,
                isInterrupted ? ClientMetrics.Outcome.CANCELLED : ClientMetrics.Outcome.TIMEOUT)) {
            return receiveHold(call);
        }
        if (isInterrupted) {
            throw new InterruptedException();
        }
        // The loop is stuck, so nothing is known about the lock.
        Supplier<RuntimeException> failure = outageRule.failure(false, false);
        if (failure != null) {
            throw failure.get();
        }
        return Optional.empty();
    }

    /**
     * Waits briefly past the deadline for the cluster's first response to the acquire, so that a
     * free lock is acquired even with a very short timeout. The loop ends the call at once if no
     * response is expected.
     */
    private void awaitFirstResponse(AcquireCall call, long deadline) {
        try {
            loop.execute(() -> call.timedOut(loop));
        } catch (RejectedExecutionException closed) {
            return;
        }
        call.promise().awaitInterruptibly(loop, deadline + submitter.longestGraceNanos());
    }

    private Optional<Hold> receiveHold(AcquireCall call) {
        try {
            Optional<Hold> hold = AcquireSubmitter.liveHoldOf(call.promise());
            hold.ifPresent(submitter.nesting()::push);
            return hold;
        } catch (OutOfMemoryError outOfMemory) {
            throw holds.abandonSession(outOfMemory);
        }
    }

    private Hold requireHold(AcquireCall call) {
        return receiveHold(call)
                .orElseThrow(() -> AcquireSubmitter.expiredBeforeDelivery(call.name()));
    }

    private AcquireCall submit(AcquireSpec spec, WaitMode waitMode) {
        AcquireCall call = newCall(spec, waitMode);
        submitter.submit(call);
        return call;
    }

    private AcquireCall newCall(AcquireSpec spec, WaitMode waitMode) {
        loop.requireOffLoop();
        AcquireCall call = submitter.newCall(spec, waitMode, CallPromise.forThisThread(loop), null);
        call.nameThread(Thread.currentThread());
        return call;
    }
}
