package io.raftlock.server.raft.transport;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;

/**
 * One message on the wire: u32 length of what follows, u64 call id, u8 direction, u16 message code,
 * protobuf body, u32 CRC32C of all of that except the length. A response carries the call id of its
 * request.
 *
 * <p>TCP's own checksum has only 16 bits, and errors that it misses would end up in the followers'
 * logs. The engine could add a checksum to each entry, but computes it byte by byte, whereas the
 * CPU computes a CRC32C in hardware.
 */
record Frame(long callId, RaftMessage type, Message body) {
    static final int LENGTH_BYTES = 4;
    static final int HEADER_BYTES = 8 + 1 + 2;
    static final int CHECKSUM_BYTES = 4;

    /**
     * The call id of a progress notice, which tells a sender that its request is still arriving.
     */
    static final long STILL_RECEIVING = -1;

    /**
     * The maximum frame size, excluding the length field. An append request of any version has up
     * to 512 KiB of entries (RaftOptions.maxBodySize) plus the one entry that crosses that limit; a
     * snapshot chunk has up to 128 KiB. The maximum leaves room for ten times the largest entry
     * that a node writes, and bounds the memory that one connection can take.
     */
    static final int MAX_FRAME_BYTES = 8 << 20;

    static Frame of(long callId, Message body) {
        return new Frame(callId, RaftMessage.of(body), body);
    }

    /** Returns the frame in a new buffer, which the caller must release. */
    ByteBuf encode(ByteBufAllocator allocator) {
        int bodyBytes = body.getSerializedSize();
        int length = HEADER_BYTES + bodyBytes + CHECKSUM_BYTES;
        if (length > MAX_FRAME_BYTES) {
            throw new IllegalArgumentException(type + " of " + bodyBytes + " bytes is too long");
        }
        ByteBuf out = allocator.directBuffer(LENGTH_BYTES + length);
        try {
            out.writeInt(length);
            out.writeLong(callId);
            out.writeByte(type.direction().code());
            out.writeShort(type.code());
            writeBody(out, bodyBytes);
            out.writeInt(checksum(out, LENGTH_BYTES, HEADER_BYTES + bodyBytes));
            return out;
        } catch (IOException e) {
            out.release();
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            out.release();
            throw e;
        }
    }

    private void writeBody(ByteBuf out, int bodyBytes) throws IOException {
        int start = out.writerIndex();
        CodedOutputStream stream = CodedOutputStream.newInstance(out.nioBuffer(start, bodyBytes));
        body.writeTo(stream);
        stream.flush();
        stream.checkNoSpaceLeft();
        out.writerIndex(start + bodyBytes);
    }

    static int checksum(ByteBuf buffer, int start, int length) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.nioBuffer(start, length));
        return (int) crc.getValue();
    }

    /** Reads a frame that starts after its length field. */
    static Frame decode(ByteBuf in) throws MalformedFrameException {
        int checkedBytes = in.readableBytes() - CHECKSUM_BYTES;
        if (checkedBytes < HEADER_BYTES) {
            throw new MalformedFrameException(
                    "frame of " + in.readableBytes() + " bytes is too short");
        }
        int start = in.readerIndex();
        if (in.getInt(start + checkedBytes) != checksum(in, start, checkedBytes)) {
            throw new MalformedFrameException("frame whose checksum does not match");
        }
        long callId = in.readLong();
        int direction = in.readUnsignedByte();
        int code = in.readUnsignedShort();
        RaftMessage type = RaftMessage.ofCode(code);
        if (type == null) {
            throw new MalformedFrameException("unknown message code " + code);
        }
        if (direction != type.direction().code()) {
            throw new MalformedFrameException(type + " with direction " + direction);
        }
        try {
            return new Frame(
                    callId,
                    type,
                    type.parse(in.nioBuffer(in.readerIndex(), checkedBytes - HEADER_BYTES)));
        } catch (IOException e) {
            throw new MalformedFrameException("unreadable " + type, e);
        }
    }
}
