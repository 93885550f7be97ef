package io.raftlock.protocol;

import static io.raftlock.protocol.FieldCodec.readText;
import static io.raftlock.protocol.FieldCodec.writeText;

import io.netty.buffer.ByteBuf;

/** Encodes and decodes the messages that limit the life of stored entries, list and delete them. */
final class StoredCodec {
    private StoredCodec() {}

    static void write(ByteBuf out, Request.CountDownWithLifetime request) {
        writeTarget(out, request, request.name());
        out.writeInt(request.count());
        out.writeInt(request.by());
        out.writeLong(request.lifetimeMillis());
    }

    static Request.CountDownWithLifetime readCountDown(ByteBuf in) {
        return new Request.CountDownWithLifetime(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }

    static void write(ByteBuf out, Request.ResizeWithLifetime request) {
        writeTarget(out, request, request.name());
        out.writeInt(request.permits());
        out.writeLong(request.lifetimeMillis());
    }

    static Request.ResizeWithLifetime readResize(ByteBuf in) {
        return new Request.ResizeWithLifetime(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readInt(),
                in.readLong());
    }

    static void write(ByteBuf out, Request.Delete request) {
        writeTarget(out, request, request.name());
        out.writeByte(request.of().code());
    }

    static Request.Delete readDelete(ByteBuf in) {
        return new Request.Delete(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                LockMode.Kind.of(in.readUnsignedByte()));
    }

    private static void writeTarget(ByteBuf out, Request.Numbered request, LockName name) {
        LockCodec.writeNumbers(out, request.session(), request.number(), request.answeredUpTo());
        LockCodec.writeName(out, name);
    }

    static void write(ByteBuf out, Request.ListStored request) {
        writeText(out, request.secret());
        writeText(out, request.prefix());
        writeText(out, request.cursor());
        out.writeInt(request.most());
    }

    static Request.ListStored readListStored(ByteBuf in) {
        return new Request.ListStored(readText(in), readText(in), readText(in), in.readInt());
    }

    static void write(ByteBuf out, Request.ForceDelete request) {
        writeText(out, request.secret());
        FieldCodec.writeList(out, request.names(), name -> LockCodec.writeName(out, name));
        writeText(out, request.reason());
    }

    static Request.ForceDelete readForceDelete(ByteBuf in) {
        return new Request.ForceDelete(
                readText(in),
                FieldCodec.readList(in, Short.BYTES, FieldCodec::readName),
                readText(in));
    }

    static void write(ByteBuf out, Response.Stored page) {
        out.writeLong(page.clockMillis());
        FieldCodec.writeList(out, page.entries(), entry -> write(out, entry));
        writeText(out, page.cursor());
    }

    static Response.Stored readStored(ByteBuf in) {
        return new Response.Stored(
                in.readLong(),
                FieldCodec.readList(in, Long.BYTES, StoredCodec::readEntry),
                readText(in));
    }

    private static void write(ByteBuf out, StoredSummary entry) {
        LockCodec.writeName(out, entry.name());
        out.writeByte(entry.kind().code());
        writeText(out, entry.client());
        out.writeInt(entry.count());
        out.writeInt(entry.remaining());
        out.writeLong(entry.deadlineMillis());
    }

    private static StoredSummary readEntry(ByteBuf in) {
        return new StoredSummary(
                FieldCodec.readName(in),
                StoredSummary.Kind.of(in.readUnsignedByte()),
                readText(in),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }
}
