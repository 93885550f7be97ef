package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.relay.RelayLink;

import java.util.concurrent.CompletableFuture;

/** One request to another member, on a stream of its own. For use by any thread. */
final class MemberQuestion implements RelayLink.Receiver {
    /** Completing it in any way ends the stream. */
    final CompletableFuture<Response> answer = new CompletableFuture<>();

    /**
     * Sends the request.
     *
     * @param term the term in which the member leads, or 0
     */
    void send(RelayLink link, long term, Caller caller, Request request) {
        StreamHeader header =
                new StreamHeader(
                        term,
                        /* move= */ 0,
                        ProtocolLimits.NEWEST_VERSION,
                        /* isEncrypted= */ false,
                        caller);
        RelayLink.Stream stream = link.open(header.encode(), this);
        if (stream == null) {
            closed();
            return;
        }
        stream.write(
                out ->
                        FramePipeline.writeFrame(
                                new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 1, request), out));
        link.flush();
        answer.thenRun(stream::abort);
    }

    @Override
    public void received(ByteBuf bytes) {
        ResponseFrame frame = MessageCodec.decodeResponse(bytes);
        if (!frame.isPush()) {
            answer.complete(frame.response());
        }
    }

    @Override
    public void closed() {
        answer.complete(new Response.Unknown("the member does not answer"));
    }
}
