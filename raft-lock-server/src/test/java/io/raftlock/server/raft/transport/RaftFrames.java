package io.raftlock.server.raft.transport;

import com.google.protobuf.Message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import java.util.List;

/**
 * The frames of the raft port as bytes, for tests in other packages. All are without their length.
 */
public final class RaftFrames {
    private RaftFrames() {}

    /** Returns a frame of each type. Their sender is the node a:1. */
    public static List<byte[]> samples() {
        return FrameTest.oneOfEachType().stream().map(RaftFrames::bytes).toList();
    }

    public static byte[] sample(RaftMessage type) {
        return bytes(
                FrameTest.oneOfEachType().stream()
                        .filter(body -> RaftMessage.of(body) == type)
                        .findFirst()
                        .orElseThrow());
    }

    private static byte[] bytes(Message body) {
        ByteBuf frame = Frame.of(1, body).encode(UnpooledByteBufAllocator.DEFAULT);
        byte[] bytes = ByteBufUtil.getBytes(frame.skipBytes(Frame.LENGTH_BYTES));
        frame.release();
        return bytes;
    }

    /** Returns the frame with a checksum that fits, so that its body is read. */
    public static byte[] withChecksum(byte[] frame) {
        ByteBuf copy = Unpooled.wrappedBuffer(frame.clone());
        int checked = frame.length - Frame.CHECKSUM_BYTES;
        return checked < 0 ? frame : copy.setInt(checked, Frame.checksum(copy, 0, checked)).array();
    }

    /**
     * Whether the codec reads it as a request. Throws whatever else than a refusal the codec
     * throws.
     */
    public static boolean isRequest(byte[] frame) {
        try {
            return Frame.decode(Unpooled.wrappedBuffer(frame)).type().direction()
                    == RaftMessage.Direction.REQUEST;
        } catch (MalformedFrameException refused) {
            return false;
        }
    }
}
