package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.relay.RelayLink;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A follower's end of one client's stream to the leader. It passes frames on, and never answers,
 * repeats or invents a request. For use by any thread; guarded by this object.
 */
final class RelayedCalls implements RelayLink.Receiver {
    private static final Response LOST = new Response.Unknown("the relay to the leader has ended");

    /** The heap that an entry of {@link #unanswered} takes, which can exceed its request's size. */
    private static final int CALL_BYTES = 80;

    private final ClientConnection client;
    private final RelayLink link;

    /** How many requests with each call id await an answer. Only a faulty client repeats an id. */
    private final Map<Long, Integer> unanswered = new LinkedHashMap<>();

    private RelayLink.@Nullable Stream stream;
    private boolean isFinishing;

    RelayedCalls(ClientConnection client, RelayLink link) {
        this.client = client;
        this.link = link;
    }

    /** Returns false if the link has closed. */
    synchronized boolean open(StreamHeader header) {
        stream = link.open(header.encode(), this);
        return stream != null;
    }

    /** Queues the request for the next flush, or returns false if the stream has ended. */
    synchronized boolean forward(RequestFrame frame) {
        if (stream == null || isFinishing) {
            return false;
        }

        unanswered.merge(frame.callId(), 1, Integer::sum);
        stream.share.add(CALL_BYTES);
        stream.write(out -> FramePipeline.writeFrame(frame, out));
        return true;
    }

    synchronized boolean isOpen() {
        return stream != null;
    }

    /**
     * Ends the stream once its requests are answered, so that it no longer counts on the leader. A
     * late answer to a keep-alive still extends the client's lease.
     */
    synchronized void finish() {
        isFinishing = true;
        if (unanswered.isEmpty()) {
            end(/* announces= */ false);
        }
    }

    void flush() {
        link.flush();
    }

    @Override
    public synchronized void received(ByteBuf bytes) {
        ResponseFrame frame = MessageCodec.decodeResponse(bytes);
        if (stream != null) {
            unanswered.computeIfPresent(
                    frame.callId(), (id, count) -> count == 1 ? null : count - 1);
            stream.share.advance(frame.isPush() ? 0 : CALL_BYTES);
            client.addCounted(frame);
            if (isFinishing) {
                finish();
            }
        }
    }

    @Override
    public void allRead() {
        client.flushNow();
    }

    @Override
    public synchronized void closed() {
        end(/* announces= */ !isFinishing);
    }

    /**
     * Closes the stream. The outcome of its unanswered requests is unknown.
     *
     * @param announces whether to tell the client that this connection has lost the leader. That
     *     precedes any answer of this node's own
     */
    synchronized void end(boolean announces) {
        if (stream == null) {
            return;
        }
        if (client.isClosed()) {
            // As on a direct connection, its last requests still count.
            stream.close();
        } else {
            stream.abort();
        }
        stream = null;
        if (announces) {
            client.add(new ResponseFrame(ResponseFrame.PUSH, new Response.NotLeader("")));
        }
        unanswered.forEach(
                (callId, count) -> {
                    for (int i = 0; i < count; i++) {
                        client.add(new ResponseFrame(callId, LOST));
                    }
                });
        unanswered.clear();
        client.flush();
    }
}
