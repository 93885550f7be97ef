package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Descriptions;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

/**
 * Applies the grants, losses and recalls (requests to give up a hold) that the leader pushes to a
 * session, or repeats in response to a keep-alive. Confined to the client's event loop.
 */
final class SessionUpdates {
    private final ClientSession session;
    private final Loop loop;
    private final SessionHolds holds;
    private final SessionAcquires acquires;
    private final ClientSession.Keeper keeper;

    SessionUpdates(
            ClientSession session,
            Loop loop,
            SessionHolds holds,
            SessionAcquires acquires,
            ClientSession.Keeper keeper) {
        this.session = session;
        this.loop = loop;
        this.holds = holds;
        this.acquires = acquires;
        this.keeper = keeper;
    }

    void onKeepAliveResponse(Response.KeptAlive response, long sentNanos) {
        if (session.endReason() != null) {
            return;
        }
        holds.sampleClock(response.clockMillis(), sentNanos);
        // Losses and recalls are applied first, so that no thread sees the affected holds with a
        // renewed lease.
        response.gone().forEach(holds::onReportedGone);
        response.recalled().forEach(recall -> recalled(recall, sentNanos));
        session.confirm(sentNanos);
        for (Response.Grant grant : response.grants()) {
            granted(grant);
        }
        response.gone().forEach(acquires::onReportedGone);
    }

    /** Handles a <i>push</i>: a message that the leader sends without being asked. */
    void pushed(Response response) {
        if (response instanceof Response.Granted granted) {
            holds.checkClock(granted.clockMillis());
            granted(granted.grant());
        } else if (response instanceof Response.GrantedEarly early) {
            AcquireCall call = callToGrant(early.number());
            if (call != null) {
                acquires.grantedEarly(call, early.token());
            }
        } else if (response instanceof Response.Recall recall) {
            recalled(recall, loop.nanoTime());
        } else if (response instanceof Response.WaitRefused refused) {
            onWaitRefused(refused);
        } else if (response instanceof Response.HoldEnded notice) {
            session.holdEnded(notice.number(), Descriptions.lossReason(notice.reason()));
        } else if (response instanceof Response.SessionEnded notice
                && session.id().filter(notice.session()::equals).isPresent()) {
            keeper.lost(session, Descriptions.lossReason(notice.reason()), "");
        }
    }

    /** Handles a grant from a push or a keep-alive response. Duplicates are ignored. */
    private void granted(Response.Grant grant) {
        holds.provisional().settle(grant.number());
        AcquireCall call = callToGrant(grant.number());
        if (call != null) {
            acquires.granted(call, grant);
        }
    }

    /** Returns the acquire if it is waiting and the lease lasts, or else null. */
    private @Nullable AcquireCall callToGrant(long number) {
        AcquireCall call = session.endReason() == null ? acquires.find(number) : null;
        if (call != null && !session.isLeaseLive(loop.nanoTime())) {
            keeper.lost(session, LossReason.LEASE_RAN_OUT, "");
            return null;
        }
        return call;
    }

    /**
     * Handles the refusal of an acquire that was already queued. This push may arrive before the
     * {@code Queued} response.
     */
    private void onWaitRefused(Response.WaitRefused refused) {
        AcquireCall call = acquires.find(refused.number());
        if (call != null) {
            acquires.refused(call, refused.why());
        }
    }

    /**
     * Passes a recall to {@link SessionHolds#recalled}, or stores it with the acquire if the grant
     * has not arrived yet.
     *
     * @param sinceNanos the start of the revocation grace period
     */
    private void recalled(Response.Recall recall, long sinceNanos) {
        AcquireCall call = acquires.find(recall.number());
        if (call == null) {
            holds.recalled(recall, sinceNanos);
        } else {
            call.recalledEarly(new AcquireCall.EarlyRecall(recall, sinceNanos));
        }
    }
}
