package io.raftlock.client.internal.link;

import io.raftlock.connection.Conversation;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;

import java.util.List;

/** Adapts requests to the protocol version of a node. */
final class OlderNodes {
    private OlderNodes() {}

    /** Returns the closest request that the node understands, or else the request itself. */
    static Request adapt(Conversation<?> node, Request request) {
        // The first version has no users, so describing a lock needs no right there.
        return request instanceof Request.DescribeCaller && !node.understands(request)
                ? new Request.Describe(new LockName("ping"))
                : withoutHints(node, request);
    }

    /**
     * Removes advisory information that the node is too old to understand: that a session is being
     * given up rather than closed normally, and which acquire encloses this one.
     */
    private static Request withoutHints(Conversation<?> node, Request request) {
        if (node.version() >= Request.Kind.GIVE_UP_SESSION.version()) {
            return request;
        }
        if (request instanceof Request.AcquireWithExtras withExtras) {
            return withExtras.extras().with(ExtraTerm.NESTED_IN, 0).addTo(withExtras.acquire());
        }
        return request instanceof Request.GiveUpSession giveUp ? giveUp.close() : request;
    }

    /**
     * Returns the frame for a request. Keep-alives, pings and lock queries also ask for the member
     * list. The first version of the protocol has no optional fields, so its nodes grant locks
     * uncached.
     */
    static RequestFrame frame(
            Conversation<?> node, long callId, Request request, long membersVersion) {
        int group = ProtocolLimits.DEFAULT_GROUP;
        if (node.version() > ProtocolLimits.VERSION) {
            return request instanceof Request.KeepAlive
                            || request instanceof Request.Describe
                            || request instanceof Request.DescribeCaller
                    ? new RequestFrame(group, callId, request, membersVersion, 0)
                    : new RequestFrame(group, callId, request);
        }
        return new RequestFrame(
                group,
                callId,
                request instanceof Request.Acquire acquire
                        ? new Request.Acquire(
                                acquire.session(),
                                acquire.number(),
                                acquire.answeredUpTo(),
                                acquire.queue(),
                                acquire.lock().withCaching(false, List.of()))
                        : request);
    }
}
