package io.raftlock.server.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.SnapshotCodec;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Snapshot;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Sends frames, entries and snapshots through the bytes that they are on the wire and on disk. */
final class Bytes {
    private static final ThreadLocal<ByteBuf> BUFFERS = ThreadLocal.withInitial(Unpooled::buffer);

    private Bytes() {}

    static RequestFrame written(RequestFrame frame) {
        ByteBuf bytes = buffer();
        MessageCodec.encode(frame, bytes);
        return MessageCodec.decodeRequest(bytes);
    }

    static ResponseFrame written(ResponseFrame frame) {
        ByteBuf bytes = buffer();
        MessageCodec.encode(frame, bytes);
        return MessageCodec.decodeResponse(bytes);
    }

    static int sizeOf(RequestFrame frame) {
        ByteBuf bytes = buffer();
        MessageCodec.encode(frame, bytes);
        return bytes.readableBytes();
    }

    private static ByteBuf buffer() {
        return BUFFERS.get().clear();
    }

    static Entry written(long stampMillis, List<Command> commands) {
        byte[] bytes = EntryCodec.encode(new Entry(stampMillis, commands));
        return EntryCodec.decode(ByteBuffer.wrap(bytes), Formats.NEWEST);
    }

    static Snapshot written(Snapshot snapshot) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            SnapshotCodec.write(snapshot, bytes);
            return SnapshotCodec.read(
                    new ByteArrayInputStream(bytes.toByteArray()), Formats.NEWEST);
        } catch (IOException | DamagedSnapshotException impossible) {
            throw new AssertionError("a snapshot that was just written is unreadable", impossible);
        }
    }
}
