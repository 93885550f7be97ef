package io.raftlock.client.internal.request;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

/**
 * Releases a hold, or <i>detaches</i> it, which leaves the lock reserved for another owner to take
 * over. The promise fails if the hold was lost before the release took effect.
 */
public final class ReleaseCall extends NumberedRequest {
    private final Hold hold;
    private final CallPromise<Hold> promise;
    private final @Nullable Reservation reservation;
    private boolean isAsync;

    /**
     * How long the lock stays reserved after a detach, and the secret that the next owner must
     * present.
     */
    public record Reservation(long millis, long secret) {}

    /**
     * Creates a release, or a detach if a reservation is given.
     *
     * @param reservation null for an ordinary release
     */
    public ReleaseCall(Hold hold, CallPromise<Hold> promise, @Nullable Reservation reservation) {
        this.hold = hold;
        this.promise = promise;
        this.reservation = reservation;
    }

    /**
     * Returns a release whose caller does not wait for the response. The release may be delayed
     * briefly, so that it is sent together with the next acquire.
     */
    public static ReleaseCall async(Hold hold, CallPromise<Hold> promise) {
        ReleaseCall call = new ReleaseCall(hold, promise, null);
        call.isAsync = true;
        return call;
    }

    public boolean isAsync() {
        return isAsync;
    }

    public boolean isDetach() {
        return reservation != null;
    }

    public Hold hold() {
        return hold;
    }

    public CallPromise<Hold> promise() {
        return promise;
    }

    /** Fails the call because the hold was lost before the release took effect. */
    public void lost(LossReason reason) {
        if (hold.wasReleased()) {
            // The hold ended as released, so the metrics have not counted this loss yet.
            hold.countLoss(reason);
        }
        promise.fail(() -> hold.lostException(reason));
    }

    /** Fails the call because the client was closed before the cluster had responded. */
    public void unconfirmed() {
        if (isDetach()) {
            lost(LossReason.CLIENT_CLOSED);
        } else {
            promise.fail(() -> Errors.releaseUnconfirmed(hold.name()));
        }
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        if (reservation != null) {
            return new Request.DetachHold(
                    session,
                    number(),
                    answeredUpTo,
                    hold.name(),
                    hold.owner(),
                    hold.grantedToken().value(),
                    reservation.millis(),
                    reservation.secret());
        }
        return new Request.Release(
                session,
                number(),
                answeredUpTo,
                hold.name(),
                hold.owner(),
                hold.grantedToken().value());
    }
}
