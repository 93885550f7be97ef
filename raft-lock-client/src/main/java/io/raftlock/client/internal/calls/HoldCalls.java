package io.raftlock.client.internal.calls;

import io.raftlock.client.DetachedHold;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.CachedLock;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.WatchedHolds;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.ReleaseCall;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;

/** Releases, extends and detaches holds for their owners. For use by any thread. */
public final class HoldCalls {

    private final SupervisedLoop loop;
    private final AcquireRouter router;
    private final WatchedHolds watchedHolds;
    private final RandomGenerator secretGenerator;
    private final Callbacks callbacks;

    HoldCalls(ClientContext context, AcquireRouter router, WatchedHolds watchedHolds) {
        this.loop = context.loop();
        this.router = router;
        this.watchedHolds = watchedHolds;
        this.secretGenerator = context.platform().secrets();
        this.callbacks = context.callbacks();
    }

    /**
     * Returns {@link Hold#lost}, and watches the hold so that a loss is reported even if the loop
     * stalls.
     */
    public CompletionStage<LossReason> lost(Hold hold) {
        watchedHolds.add(hold);
        return hold.lost();
    }

    /** Treats the lease as expired now, which ends the session as lost. */
    void giveUpLease() {
        loop.execute(() -> router.keeper().giveUpLease());
    }

    /** Throws if called on the loop, which must not block; see {@link Loop#requireOffLoop}. */
    void requireOffLoop() {
        loop.requireOffLoop();
    }

    /**
     * Releases the hold and, unless the release is asynchronous or the lock stays cached, waits for
     * the response or the end of the session.
     *
     * @throws LockLostException if the hold had already ended
     */
    public void release(Hold hold) {
        try {
            releaseAndWait(hold);
        } catch (OutOfMemoryError outOfMemory) {
            throw abandonSession(outOfMemory);
        }
    }

    /**
     * Abandons the session, and returns the given error. If memory runs out while a hold passes
     * between the loop and its owner, nobody can release the hold, so it must end with the session.
     */
    OutOfMemoryError abandonSession(OutOfMemoryError cause) {
        // Reports an internal failure, so the client discards its session and restarts.
        loop.generation().fail(cause);
        return cause;
    }

    private void releaseAndWait(Hold hold) {
        CallPromise<Hold> promise = CallPromise.forThisThread(loop);
        if (markReleased(hold, promise) && !tryKeepCached(hold, promise)) {
            if (hold.isAsyncRelease()
                    && router.keeper().asyncReleases().tryStart(hold, router::release)) {
                return;
            }
            send(new ReleaseCall(hold, promise, null));
        }
        promise.await(loop);
        Hold _ = promise.get();
    }

    /**
     * Sets a new deadline for the hold, and waits for the response or the end of the session. Calls
     * for one hold must not overlap, because the last to be answered is not necessarily the last to
     * take effect.
     *
     * @throws LockLostException if the hold was already lost
     * @throws IllegalMonitorStateException if the hold was already released
     */
    public void extend(Hold hold, Duration time) {
        long holdMillis = Durations.holdMillis("the duration of an extension", time);
        loop.requireOffLoop();
        if (!hold.isHeld()) {
            LossReason lossReason = hold.lossReason();
            throw lossReason == null
                    ? Errors.released(hold.name())
                    : hold.lostException(lossReason);
        }
        CallPromise<Hold> promise = CallPromise.forThisThread(loop);
        ExtendCall call = new ExtendCall(hold, holdMillis, promise);
        try {
            call.begin(loop, call.promise(), () -> router.extend(call));
        } catch (RejectedExecutionException closed) {
            call.lost(LossReason.CLIENT_CLOSED);
        }
        promise.await(loop);
        Hold _ = promise.get();
    }

    /** Releases the hold, and completes the future with the result on the callback executor. */
    void releaseAsync(Hold hold, CompletableFuture<Void> future) {
        try {
            CallPromise<Hold> promise =
                    CallPromise.withCallback(
                            settled -> callbacks.run(() -> complete(future, settled)));
            if (markReleased(hold, promise) && !tryKeepCached(hold, promise)) {
                send(new ReleaseCall(hold, promise, null));
            }
        } catch (OutOfMemoryError outOfMemory) {
            throw abandonSession(outOfMemory);
        }
    }

    private static void complete(CompletableFuture<Void> future, CallPromise<Hold> promise) {
        try {
            Hold _ = promise.get();
            future.complete(null);
        } catch (RuntimeException failure) {
            future.completeExceptionally(failure);
        }
    }

    /**
     * Ends the hold, but leaves the lock reserved for another owner to take over.
     *
     * @throws LockLostException if the hold had already ended
     */
    DetachedHold detach(Hold hold, long reservedMillis) {
        long secret = newSecret();
        CallPromise<Hold> promise = CallPromise.forThisThread(loop);
        if (markReleased(hold, promise)) {
            ReleaseCall call =
                    new ReleaseCall(
                            hold, promise, new ReleaseCall.Reservation(reservedMillis, secret));
            Runnable detach = () -> call.runOrFail(() -> router.release(call));
            begin(call, () -> router.keeper().asyncReleases().afterOutstanding(call, detach));
        }
        promise.await(loop);
        Hold _ = promise.get();
        return ApiAccess.get().detachedHold(hold.label(), hold.grantedToken(), secret);
    }

    /** Checks that the hold can be detached, and returns the duration of its reservation. */
    static long reservedMillis(Hold hold, Duration maxDuration) {
        if (!hold.isSingleMutex()) {
            throw new IllegalArgumentException("only a single mutex can be detached");
        }
        return Durations.holdMillis("the duration of a detached hold", maxDuration);
    }

    /** Returns a nonzero secret, which the next owner must present to take up a detached hold. */
    private long newSecret() {
        long secret = 0;
        while (secret == 0) {
            secret = secretGenerator.nextLong();
        }
        return secret;
    }

    /**
     * Marks the hold as released in the client. If it had already ended, fails the promise and
     * returns false.
     */
    private boolean markReleased(Hold hold, CallPromise<Hold> promise) {
        if (hold.startRelease()) {
            watchedHolds.remove(hold);
            return true;
        }
        LossReason reason = hold.endReason();
        promise.fail(() -> hold.lostException(reason));
        return false;
    }

    /** Returns whether the lock stays cached, and completes the promise if so. */
    private static boolean tryKeepCached(Hold hold, CallPromise<Hold> promise) {
        CachedLock cached = hold.cached();
        if (cached != null && cached.keep()) {
            promise.complete(hold);
            return true;
        }
        return false;
    }

    private void send(ReleaseCall call) {
        begin(call, () -> router.release(call));
    }

    private void begin(ReleaseCall call, Runnable step) {
        try {
            call.begin(loop, call.promise(), step);
        } catch (RejectedExecutionException closed) {
            call.lost(LossReason.CLIENT_CLOSED);
        }
    }
}
