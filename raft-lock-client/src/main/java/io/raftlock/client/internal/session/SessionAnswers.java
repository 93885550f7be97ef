package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.CancelCall;
import io.raftlock.client.internal.request.CommandCall;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.NumberedRequest;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.client.internal.request.RenewCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;

/** Handles the responses to a session's numbered requests. Owned by the loop. */
final class SessionAnswers {
    private final ClientSession session;
    private final RequestSender sender;
    private final SessionHolds holds;
    private final SessionAcquires acquires;
    private final ClientSession.Keeper keeper;

    SessionAnswers(
            ClientSession session,
            RequestSender sender,
            SessionHolds holds,
            SessionAcquires acquires,
            ClientSession.Keeper keeper) {
        this.session = session;
        this.sender = sender;
        this.holds = holds;
        this.acquires = acquires;
        this.keeper = keeper;
    }

    void answered(NumberedRequest request, Response response, long sentNanos) {
        // A resubmitted acquire ignores late responses to its previous request number.
        if (session.endReason() != null || !request.wasSentBy(sentNanos)) {
            return;
        }
        if (response instanceof Response.Refused refused) {
            onRefusal(request, refused);
        } else if (confirmsSession(response)) {
            session.confirm(sentNanos);
            onSuccess(request, response, sentNanos);
        } else {
            sender.retry(request);
        }
    }

    /** Whether the response proves that the session was alive, and so renews the lease. */
    private static boolean confirmsSession(Response response) {
        return response instanceof Response.Granted
                || response instanceof Response.Queued
                || response instanceof Response.Released
                || response instanceof Response.Done
                || response instanceof Response.Counted
                || response instanceof Response.Cancelled;
    }

    @SuppressWarnings(
            "IfChainToSwitch") // a pattern switch generates a class, which slows every start
    private void onSuccess(NumberedRequest request, Response response, long sentNanos) {
        if (session.endReason() != null || request.isAnswered()) {
            return;
        }
        if (request instanceof AcquireCall call) {
            onAcquireResponse(call, response, sentNanos);
        } else if (request instanceof ReleaseCall release) {
            sender.settle(release);
            release.promise().complete(release.hold());
        } else if (request instanceof ExtendCall extend
                && response instanceof Response.Granted granted) {
            sender.settle(extend);
            onExtended(extend, granted, sentNanos);
        } else {
            onAnyResponse(request, response);
        }
    }

    private void onExtended(ExtendCall extend, Response.Granted granted, long sentNanos) {
        holds.sampleClock(extend, granted, sentNanos);
        if (holds.extend(extend, granted)) {
            extend.promise().complete(extend.hold());
        } else {
            failExtension(extend);
        }
    }

    /**
     * Fails an extension whose hold ended before the response arrived. A lost hold is also
     * released, since the cluster may keep it until the later of the old and new deadlines.
     */
    private void failExtension(ExtendCall extend) {
        LossReason lossReason = extend.hold().lossReason();
        extend.lost(lossReason == null ? LossReason.NO_LONGER_HELD : lossReason);
        // A hold that an operator has taken is released once its work has stopped.
        if (lossReason != null && !extend.hold().mustStopAtOnce()) {
            // The release cancels the timer that would report the loss.
            holds.lapse(extend.hold(), lossReason);
            session.releaseUnawaited(extend.hold());
        }
    }

    private void onAcquireResponse(AcquireCall call, Response response, long sentNanos) {
        if (response instanceof Response.Granted granted) {
            holds.sampleClock(call, granted, sentNanos);
            acquires.granted(call, granted.grant());
        } else if (response instanceof Response.Queued queued) {
            acquires.queued(call, queued);
            keeper.queued(session);
        }
    }

    private void onRefusal(NumberedRequest request, Response.Refused refused) {
        ErrorCode code = refused.code();
        if (request.isAnswered()) {
            return;
        }
        if (code == ErrorCode.BUSY || code == ErrorCode.TOO_MANY_REQUESTS) {
            sender.retryBusy(request, FailureText.of(refused));
        } else if (code == ErrorCode.SESSION_EXPIRED) {
            keeper.lost(session, LossReason.SESSION_EXPIRED, refused.message());
        } else if (request instanceof AcquireCall call) {
            acquires.refused(call, refused);
        } else if (request instanceof ReleaseCall release) {
            sender.settle(release);
            onReleaseRefused(release, refused);
        } else if (request instanceof ExtendCall extend) {
            sender.settle(extend);
            onExtendRefused(extend, refused);
        } else {
            onAnyResponse(request, refused);
        }
    }

    /** Handles the requests for which a success and a refusal take the same way. */
    private void onAnyResponse(NumberedRequest request, Response response) {
        if (request instanceof CancelCall cancel) {
            acquires.markEnded(cancel.acquire());
            sender.settle(cancel);
        } else if (request instanceof CommandCall command) {
            sender.settle(command);
            command.promise().complete(response);
        } else if (request instanceof RenewCall renew) {
            sender.settle(renew);
            holds.cache().renewed(renew.granted(), response);
        }
    }

    private void onReleaseRefused(ReleaseCall release, Response.Refused refused) {
        if (refused.code() == ErrorCode.NOT_HOLDER) {
            release.lost(LossReason.NO_LONGER_HELD);
        } else {
            release.promise().fail(() -> Errors.refusal(release.hold().name(), refused));
        }
        if (release.isDetach()) {
            // The cluster may still have the hold, which this client has given up.
            session.releaseUnawaited(release.hold());
        }
    }

    private void onExtendRefused(ExtendCall extend, Response.Refused refused) {
        if (refused.code() == ErrorCode.NOT_HOLDER) {
            session.holdEnded(extend.hold().number(), LossReason.NO_LONGER_HELD);
            extend.lost(LossReason.NO_LONGER_HELD);
            return;
        }
        boolean isStillHeld = extend.refused(refused);
        if (!isStillHeld) {
            failExtension(extend);
        }
    }
}
