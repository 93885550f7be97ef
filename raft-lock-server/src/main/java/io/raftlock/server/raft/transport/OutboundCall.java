package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.raftlock.queue.InPlace;
import io.raftlock.server.raft.engine.Heartbeats;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A request to a peer, and the callback for its outcome. The request is encoded into a frame as
 * soon as the call is made, because the engine recycles the bytes of a request as soon as it knows
 * the outcome. A call ends exactly once: only the thread that removes it from the connection's
 * pending calls may complete it.
 */
final class OutboundCall {
    private static final Logger LOG = LoggerFactory.getLogger(OutboundCall.class);

    private final long id;
    private final RaftMessage type;
    private final ByteBuf frame;
    private final int frameBytes;
    private final long timeoutMillis;
    private final long sentNanos = System.nanoTime();
    private final boolean isTransfer;
    private final InvokeCallback callback;
    private final EventLoop loop;
    private final SendWindow window;

    OutboundCall(
            Frame request,
            ByteBuf frame,
            long timeoutMillis,
            InvokeCallback callback,
            PeerLink peer) {
        this.id = request.callId();
        this.type = request.type();
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        this.timeoutMillis = timeoutMillis;
        this.isTransfer =
                type == RaftMessage.GET_FILE_REQUEST
                        || (type == RaftMessage.APPEND_ENTRIES_REQUEST
                                && !Heartbeats.isHeartbeat(request.body()));
        this.callback = callback;
        this.loop = peer.loop();
        this.window = peer.window();
    }

    long id() {
        return id;
    }

    RaftMessage type() {
        return type;
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    /** Whether this call is part of a transfer of the log or a snapshot. */
    boolean isTransfer() {
        return isTransfer;
    }

    /**
     * Returns the time at which this call times out, by {@link System#nanoTime}. A transfer may
     * take arbitrarily long on a slow link, so its timeout counts from the last progress on its
     * connection.
     */
    long dueNanos(long lastProgressNanos) {
        long fromNanos =
                isTransfer && lastProgressNanos - sentNanos > 0 ? lastProgressNanos : sentNanos;
        return fromNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /** Returns the frame, which the caller must write or release. */
    ByteBuf frame() {
        return frame;
    }

    void frameWritten() {
        window.releaseBytes(frameBytes);
    }

    void dropFrame() {
        frame.release();
        window.releaseBytes(frameBytes);
    }

    /**
     * Completes the call. Append responses are handled on the event loop, as a thread handoff would
     * cost more than handling them. All other callbacks, including all failure callbacks, may
     * block, and so run on the callback's executor if it has one; see the package's threading
     * rules.
     */
    void succeed(Message answer) {
        window.callEnded();
        if (type == RaftMessage.APPEND_ENTRIES_REQUEST) {
            // This thread then also handles the engine events that the callback publishes.
            InPlace.run(() -> complete(answer, null));
        } else {
            completeOnExecutor(answer, null);
        }
    }

    void fail(RemotingException failure) {
        window.callEnded();
        completeOnExecutor(null, failure);
    }

    private void completeOnExecutor(@Nullable Message answer, @Nullable RemotingException failure) {
        Executor executor = callback.executor();
        try {
            (executor == null ? loop : executor).execute(() -> complete(answer, failure));
        } catch (RejectedExecutionException e) {
            completeOnLoop(answer, failure);
        }
    }

    /**
     * Runs the callback on the event loop because its executor is full or stopped. This breaks the
     * package's threading rules, but dropping the callback would stop replication to the peer.
     * Running it inline is not safe, as the calling thread may hold a replicator's lock.
     */
    private void completeOnLoop(@Nullable Message answer, @Nullable RemotingException failure) {
        try {
            loop.execute(() -> complete(answer, failure));
        } catch (RejectedExecutionException e) {
            LOG.debug("The client is closed, the outcome of {} {} is lost", type, id);
        }
    }

    private void complete(@Nullable Message answer, @Nullable RemotingException failure) {
        try {
            callback.complete(answer, failure);
        } catch (RuntimeException e) {
            LOG.error("The callback of {} {} failed", type, id, e);
        }
    }
}
