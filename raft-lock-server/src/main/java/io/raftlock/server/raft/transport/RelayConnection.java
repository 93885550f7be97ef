package io.raftlock.server.raft.transport;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.raftlock.server.relay.RelayWire;
import io.raftlock.server.wire.SocketWriter;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * A {@link RelayWire} over a connection to the Raft port whose handshake is complete. Any thread
 * may send; batches are read on the event loop.
 */
final class RelayConnection extends SimpleChannelInboundHandler<Frame> implements RelayWire {
    private static final int MAX_WAITING_BYTES = 64 << 10;

    private final Channel channel;
    private final SocketWriter writer;
    private final RaftMessage sentType;
    private volatile boolean isBlocked;
    private @Nullable Listener listener;
    private Runnable onHeard = () -> {};

    RelayConnection(Channel channel, SocketWriter writer, RaftMessage sentType) {
        this.channel = channel;
        this.writer = writer;
        this.sentType = sentType;
    }

    /** Hands this wire to its user. Must be called on the event loop. */
    void serve(Function<RelayWire, Listener> user) {
        listener = user.apply(this);
    }

    /** Runs the action whenever the other end sends something. Must be called on the event loop. */
    void whenHeard(Runnable action) {
        onHeard = action;
    }

    @Override
    public void send(byte[] batch) {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(batch);
        Message body =
                sentType == RaftMessage.RELAY_REQUEST
                        ? BytesValue.of(bytes)
                        : Any.newBuilder().setValue(bytes).build();
        writer.send(Frame.of(0, body).encode(channel.alloc()), this::written);
    }

    private void written() {
        Listener current = listener;
        if (isBlocked && current != null) {
            isBlocked = false;
            schedule(current::writable, 0);
        }
    }

    @Override
    public boolean isWritable() {
        if (writer.waitingBytes() < MAX_WAITING_BYTES) {
            return true;
        }
        isBlocked = true;
        // The last write may have completed before the flag was set.
        return writer.waitingBytes() < MAX_WAITING_BYTES;
    }

    @Override
    public boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Override
    public Runnable schedule(Runnable task, long delayMillis) {
        return Sockets.schedule(channel, task, delayMillis);
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Frame frame) {
        if (listener == null || !channel.isActive()) {
            return;
        }
        if (frame.body() instanceof BytesValue request) {
            listener.received(request.getValue().toByteArray());
        } else if (frame.body() instanceof Any response) {
            onHeard.run();
            listener.received(response.getValue().toByteArray());
        } else if (frame.callId() != Frame.STILL_RECEIVING) {
            CloseOnError.CONNECTION_LOG.close(
                    channel, "it sent %s on a relay link".formatted(frame.type()));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (listener != null) {
            listener.closed();
        }
        ctx.fireChannelInactive();
    }
}
