package io.raftlock.client;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/** What owners do with the locks that they hold. Any thread. */
final class HoldCalls {
    private static final SecureRandom SECRETS = new SecureRandom();

    private final Loop loop;
    private final SessionKeeper keeper;
    private final Callbacks callbacks;

    HoldCalls(Loop loop, SessionKeeper keeper, Callbacks callbacks) {
        this.loop = loop;
        this.keeper = keeper;
        this.callbacks = callbacks;
    }

    /** See {@link Calls#requireOffLoop}. */
    void requireOffLoop() {
        Calls.requireOffLoop(loop);
    }

    /**
     * Releases, and waits for the answer or the end of the session.
     *
     * @throws LockLostException if the hold had ended before
     */
    void release(Hold hold) {
        CallPromise<Hold> promise = CallPromise.forThisThread();
        startRelease(hold, promise);
        promise.await();
        Hold unused = promise.get();
    }

    /**
     * Sets another end for the hold, and waits for the answer or the end of the session. Calls for
     * one hold must not overlap: the last one to be answered need not be the last to take effect.
     *
     * @throws LockLostException if the hold was lost before
     * @throws IllegalMonitorStateException if the hold was released before
     */
    void extend(Hold hold, Duration time) {
        long holdMillis = AcquireOptions.holdMillis("the time of an extension", time);
        Calls.requireOffLoop(loop);
        if (!hold.isHeld()) {
            LossReason lost = hold.lossReason();
            throw lost == null ? Messages.released(hold.name()) : hold.lostException(lost);
        }
        CallPromise<Hold> promise = CallPromise.forThisThread();
        ExtendCall call = new ExtendCall(hold, holdMillis, promise);
        try {
            call.begin(loop, () -> keeper.extend(call));
        } catch (RejectedExecutionException closed) {
            call.lost(LossReason.CLIENT_CLOSED);
        }
        promise.await();
        Hold unused = promise.get();
    }

    CompletableFuture<Void> releaseAsync(Hold hold) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Release release = new Release(future);
        startRelease(hold, release.promise);
        return future;
    }

    /**
     * Ends the hold, and leaves the lock taken.
     *
     * @throws LockLostException if the hold had ended before
     */
    DetachedHold detach(Hold hold, long reservedMillis) {
        DetachedHold detached = new DetachedHold(hold.label(), hold.grantedToken(), newSecret());
        CallPromise<Hold> promise = CallPromise.forThisThread();
        startRelease(hold, promise, new ReleaseCall.Reservation(reservedMillis, detached.secret()));
        promise.await();
        Hold unused = promise.get();
        return detached;
    }

    /** Returns the time for which a hold is to be reserved, if it can be detached. */
    static long reservedMillis(Hold hold, Duration longest) {
        if (!hold.isSingleMutex()) {
            throw new IllegalArgumentException(
                    "only single locks that have one holder can be detached");
        }
        return AcquireOptions.holdMillis("the time of a detached hold", longest);
    }

    private static long newSecret() {
        long secret = 0;
        while (secret == 0) {
            secret = SECRETS.nextLong();
        }
        return secret;
    }

    private void startRelease(Hold hold, CallPromise<Hold> promise) {
        startRelease(hold, promise, null);
    }

    private void startRelease(
            Hold hold, CallPromise<Hold> promise, ReleaseCall.@Nullable Reservation reservation) {
        if (!hold.startRelease()) {
            LossReason reason = hold.lossReason();
            promise.fail(() -> lostOrReleased(hold, reason));
            return;
        }
        CachedLock cached = hold.cached();
        if (reservation == null && cached != null && cached.keep()) {
            promise.complete(hold);
            return;
        }
        ReleaseCall call = new ReleaseCall(hold, promise, reservation);
        try {
            call.begin(loop, () -> keeper.release(call));
        } catch (RejectedExecutionException closed) {
            call.lost(LossReason.CLIENT_CLOSED);
        }
    }

    private static RuntimeException lostOrReleased(Hold hold, @Nullable LossReason reason) {
        return hold.lostException(reason == null ? LossReason.NO_LONGER_HELD : reason);
    }

    /** Connects a future with a release. */
    private final class Release {
        private final CompletableFuture<Void> future;
        private final CallPromise<Hold> promise = CallPromise.withCallback(this::onSettled);

        Release(CompletableFuture<Void> future) {
            this.future = future;
        }

        private void onSettled() {
            callbacks.run(this::completeFuture);
        }

        private void completeFuture() {
            try {
                Hold unused = promise.get();
                future.complete(null);
            } catch (RuntimeException failure) {
                future.completeExceptionally(failure);
            }
        }
    }
}
