package io.raftlock.server.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** Joins the chunks of a stream into frames with a length prefix. Owned by the wire's thread. */
final class FrameJoiner {
    private @Nullable ByteBuf partialFrame;

    /**
     * Passes on each frame that the chunk completes. Copies only what belongs to a split frame.
     *
     * @throws ProtocolException if a length is invalid
     */
    void add(ByteBuf chunk, Consumer<ByteBuf> frames) {
        ByteBuf bytes = partialFrame == null ? chunk : partialFrame.writeBytes(chunk);
        while (hasWholeFrame(bytes)) {
            frames.accept(bytes.readSlice(bytes.readInt()));
        }
        if (!bytes.isReadable()) {
            partialFrame = null;
        } else if (partialFrame == null) {
            partialFrame = Unpooled.buffer().writeBytes(bytes);
        } else {
            partialFrame.discardSomeReadBytes();
        }
    }

    private static boolean hasWholeFrame(ByteBuf bytes) {
        if (bytes.readableBytes() < Integer.BYTES) {
            return false;
        }
        int length = bytes.getInt(bytes.readerIndex());
        if (length < 0 || length > ProtocolLimits.MAX_FRAME_BYTES) {
            throw new ProtocolException("invalid frame length " + length);
        }
        return bytes.readableBytes() >= Integer.BYTES + length;
    }
}
