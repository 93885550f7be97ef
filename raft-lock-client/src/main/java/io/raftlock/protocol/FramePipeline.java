package io.raftlock.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.MessageToByteEncoder;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/** The Netty handlers that encode and decode frames, for both ends of a connection. */
public final class FramePipeline {
    private static final int LENGTH_BYTES = 4;

    private FramePipeline() {}

    /** For clients: writes {@link RequestFrame}, reads {@link ResponseFrame}. */
    public static void addClientHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(new FrameReader(MessageCodec::decodeResponse), new RequestWriter());
    }

    /** For nodes: writes {@link ResponseFrame}, reads {@link RequestFrame}. */
    public static void addServerHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(new FrameReader(MessageCodec::decodeRequest), new ResponseWriter());
    }

    /** Appends the frame with its length prefix. */
    public static void writeFrame(RequestFrame frame, ByteBuf out) {
        int start = out.writeInt(0).writerIndex();
        MessageCodec.encode(frame, out);
        endFrame(out, start);
    }

    /** Appends the frame with its length prefix. */
    public static void writeFrame(ResponseFrame frame, ByteBuf out) {
        int start = out.writeInt(0).writerIndex();
        try {
            MessageCodec.encode(frame, out);
            endFrame(out, start);
        } catch (RuntimeException unwritable) {
            // The buffer's other frames are still sent.
            out.writerIndex(start - LENGTH_BYTES);
            throw unwritable;
        }
    }

    private static void endFrame(ByteBuf out, int start) {
        int length = out.writerIndex() - start;
        if (length > ProtocolLimits.MAX_FRAME_BYTES) {
            throw new IllegalArgumentException("frame too large: " + length + " bytes");
        }
        out.setInt(start - LENGTH_BYTES, length);
    }

    private static final class RequestWriter extends MessageToByteEncoder<RequestFrame> {
        @Override
        protected void encode(ChannelHandlerContext ctx, RequestFrame frame, ByteBuf out) {
            writeFrame(frame, out);
        }
    }

    private static final class ResponseWriter extends MessageToByteEncoder<ResponseFrame> {
        @Override
        protected void encode(ChannelHandlerContext ctx, ResponseFrame frame, ByteBuf out) {
            writeFrame(frame, out);
        }
    }

    /** Decodes each frame where it has arrived, so that it needs no counted buffer of its own. */
    private static final class FrameReader extends LengthFieldBasedFrameDecoder {
        private final Function<ByteBuf, Object> codec;

        FrameReader(Function<ByteBuf, Object> codec) {
            super(ProtocolLimits.MAX_FRAME_BYTES + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES);
            this.codec = codec;
        }

        @Override
        protected ByteBuf extractFrame(
                ChannelHandlerContext ctx, ByteBuf buffer, int index, int length) {
            return buffer.slice(index, length);
        }

        @Override
        protected @Nullable Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
            return super.decode(ctx, in) instanceof ByteBuf frame ? codec.apply(frame) : null;
        }
    }
}
