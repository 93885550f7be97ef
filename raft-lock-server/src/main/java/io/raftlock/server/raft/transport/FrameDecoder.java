package io.raftlock.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Decodes a connection's incoming frames, which must be either all requests or all responses. */
final class FrameDecoder extends LengthFieldBasedFrameDecoder {
    private static final long PROGRESS_EVENT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** An event that is fired about twice a second while the bytes of one frame keep arriving. */
    record StillReceiving() {}

    private final RaftMessage.Direction expectedDirection;
    private boolean isBroken;
    private boolean hasPartialFrame;
    private long nextProgressEventNanos;

    FrameDecoder(RaftMessage.Direction expectedDirection) {
        super(
                Frame.LENGTH_BYTES + Frame.MAX_FRAME_BYTES,
                0,
                Frame.LENGTH_BYTES,
                0,
                Frame.LENGTH_BYTES);
        this.expectedDirection = expectedDirection;
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
        if (isBroken) {
            // The connection is being closed; nothing after a bad frame can be understood.
            in.skipBytes(in.readableBytes());
            return null;
        }
        boolean isValid = false;
        try {
            Frame frame = decodeFrame(ctx, in);
            isValid = true;
            return frame;
        } finally {
            isBroken = !isValid;
        }
    }

    private @Nullable Frame decodeFrame(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
        ByteBuf bytes = (ByteBuf) super.decode(ctx, in);
        if (bytes == null) {
            onPartialFrame(ctx);
            return null;
        }
        hasPartialFrame = false;
        try {
            Frame frame = Frame.decode(bytes);
            if (frame.type().direction() != expectedDirection) {
                throw new MalformedFrameException(
                        frame.type() + " was sent in the wrong direction");
            }
            return frame;
        } finally {
            bytes.release();
        }
    }

    private void onPartialFrame(ChannelHandlerContext ctx) {
        long now = System.nanoTime();
        if (!hasPartialFrame) {
            hasPartialFrame = true;
            nextProgressEventNanos = now + PROGRESS_EVENT_INTERVAL_NANOS;
        } else if (now - nextProgressEventNanos >= 0) {
            nextProgressEventNanos = now + PROGRESS_EVENT_INTERVAL_NANOS;
            ctx.fireUserEventTriggered(new StillReceiving());
        }
    }
}
