package io.raftlock.server.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Decodes a connection's incoming frames, which must be either all requests or all responses. */
final class FrameDecoder extends LengthFieldBasedFrameDecoder {
    private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** An event that is fired about twice a second while the bytes of one frame keep arriving. */
    record StillReceiving() {}

    private final RaftMessage.Direction expectedDirection;
    private boolean isBroken;
    private boolean isInFrame;
    private long noticeDueNanos;

    FrameDecoder(RaftMessage.Direction expectedDirection) {
        super(Frame.MAX_FRAME_BYTES, 0, Frame.LENGTH_BYTES, 0, Frame.LENGTH_BYTES);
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
            Frame frame = next(ctx, in);
            isValid = true;
            return frame;
        } finally {
            isBroken = !isValid;
        }
    }

    private @Nullable Frame next(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
        ByteBuf bytes = (ByteBuf) super.decode(ctx, in);
        if (bytes == null) {
            receivedPart(ctx);
            return null;
        }
        isInFrame = false;
        try {
            Frame frame = Frame.decode(bytes);
            if (frame.type().direction() != expectedDirection) {
                throw new MalformedFrameException(frame.type() + " on the wrong side");
            }
            return frame;
        } finally {
            bytes.release();
        }
    }

    private void receivedPart(ChannelHandlerContext ctx) {
        long now = System.nanoTime();
        if (!isInFrame) {
            isInFrame = true;
            noticeDueNanos = now + NOTICE_NANOS;
        } else if (now - noticeDueNanos >= 0) {
            noticeDueNanos = now + NOTICE_NANOS;
            ctx.fireUserEventTriggered(new StillReceiving());
        }
    }
}
