package io.raftlock.protocol;

import static io.raftlock.protocol.ProtocolLimits.MAX_METADATA_BYTES;
import static io.raftlock.protocol.ProtocolLimits.MAX_NAME_BYTES;

import io.netty.buffer.ByteBuf;

import java.util.List;

/** Encodes and decodes what concerns locks and their holds. */
final class LockCodec {
    private static final int QUEUE = 1;
    private static final int UNTIMED = 2;

    private LockCodec() {}

    static void write(ByteBuf out, Request.Acquire acquire) {
        LockRequest lock = acquire.lock();
        writeNumbers(out, acquire.session(), acquire.number(), acquire.answeredUpTo());
        writeName(out, lock.name());
        out.writeLong(lock.owner());
        // Version 1 has one flag here, and takes any other value than 0 for it.
        out.writeByte((acquire.queue() ? QUEUE : 0) | (lock.terms().isUntimed() ? UNTIMED : 0));
        out.writeLong(lock.maxHoldMillis());
        FieldCodec.writeText(out, lock.metadata(), MAX_METADATA_BYTES);
    }

    static Request.Acquire readAcquire(ByteBuf in) {
        return readAcquire(in, LockMode.MUTEX, 0, List.of());
    }

    static void writeAll(ByteBuf out, Request.Acquire acquire) {
        LockMode mode = acquire.lock().mode();
        AcquireTerms terms = acquire.lock().terms();
        out.writeByte(mode.kind().code());
        out.writeInt(mode.permits());
        out.writeInt(mode.limit());
        out.writeLong(terms.minHoldMillis());
        FieldCodec.writeCount(out, terms.others().size());
        terms.others().forEach(name -> writeName(out, name));
        write(out, acquire);
    }

    static Request.Acquire readAcquireWithOptions(ByteBuf in) {
        LockMode mode = readMode(in);
        long minHoldMillis = in.readLong();
        return readAcquire(
                in,
                mode,
                minHoldMillis,
                FieldCodec.readList(in, Short.BYTES, FieldCodec::readName));
    }

    private static Request.Acquire readAcquire(
            ByteBuf in, LockMode mode, long minHoldMillis, List<LockName> others) {
        SessionId session = MessageCodec.readSession(in);
        long number = in.readLong();
        long answeredUpTo = in.readLong();
        LockName name = FieldCodec.readName(in);
        long owner = in.readLong();
        int flags = in.readUnsignedByte();
        if (flags > (QUEUE | UNTIMED)) {
            throw new ProtocolException("unknown flags of an acquire: " + flags);
        }
        long maxHoldMillis = in.readLong();
        String metadata = FieldCodec.readText(in, MAX_METADATA_BYTES);
        AcquireTerms terms = AcquireTerms.of(minHoldMillis, others, (flags & UNTIMED) != 0);
        return new Request.Acquire(
                session,
                number,
                answeredUpTo,
                (flags & QUEUE) != 0,
                new LockRequest(name, owner, maxHoldMillis, metadata, mode, terms));
    }

    private static LockMode readMode(ByteBuf in) {
        LockMode.Kind kind = LockMode.Kind.of(in.readUnsignedByte());
        try {
            return new LockMode(kind, in.readInt(), in.readInt());
        } catch (IllegalArgumentException invalid) {
            throw new ProtocolException("invalid lock mode", invalid);
        }
    }

    static void write(ByteBuf out, Request.ExtendHold extend) {
        writeNumbers(out, extend.session(), extend.number(), extend.answeredUpTo());
        writeName(out, extend.name());
        out.writeLong(extend.owner());
        out.writeLong(extend.token());
        out.writeLong(extend.holdMillis());
    }

    static Request.ExtendHold readExtendHold(ByteBuf in) {
        return new Request.ExtendHold(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }

    static void write(ByteBuf out, Request.DetachHold detach) {
        writeNumbers(out, detach.session(), detach.number(), detach.answeredUpTo());
        writeName(out, detach.name());
        out.writeLong(detach.owner());
        out.writeLong(detach.token());
        out.writeLong(detach.reservedMillis());
        out.writeLong(detach.secret());
    }

    static Request.DetachHold readDetachHold(ByteBuf in) {
        return new Request.DetachHold(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }

    static void write(ByteBuf out, Request.TakeUp takeUp) {
        out.writeLong(takeUp.token());
        out.writeLong(takeUp.secret());
        writeAll(
                out,
                new Request.Acquire(
                        takeUp.session(),
                        takeUp.number(),
                        takeUp.answeredUpTo(),
                        false,
                        takeUp.lock()));
    }

    static Request.TakeUp readTakeUp(ByteBuf in) {
        long token = in.readLong();
        long secret = in.readLong();
        Request.Acquire acquire = readAcquireWithOptions(in);
        return new Request.TakeUp(
                acquire.session(),
                acquire.number(),
                acquire.answeredUpTo(),
                acquire.lock(),
                token,
                secret);
    }

    static void write(ByteBuf out, Request.ResizeSemaphore resize) {
        writeNumbers(out, resize.session(), resize.number(), resize.answeredUpTo());
        writeName(out, resize.name());
        out.writeInt(resize.permits());
    }

    static Request.ResizeSemaphore readResizeSemaphore(ByteBuf in) {
        return new Request.ResizeSemaphore(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readInt());
    }

    static void write(ByteBuf out, Request.CountDown down) {
        writeNumbers(out, down.session(), down.number(), down.answeredUpTo());
        writeName(out, down.name());
        out.writeInt(down.count());
        out.writeInt(down.by());
    }

    static Request.CountDown readCountDown(ByteBuf in) {
        return new Request.CountDown(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readInt(),
                in.readInt());
    }

    static void write(ByteBuf out, Response.LockDetails details) {
        out.writeByte(details.lockKind().code());
        out.writeInt(details.limit());
        out.writeLong(details.clockMillis());
        FieldCodec.writeCount(out, details.holders().size());
        details.holders().forEach(holder -> write(out, holder));
        out.writeInt(details.holderCount());
        FieldCodec.writeCount(out, details.waiters().size());
        details.waiters().forEach(waiter -> write(out, waiter));
        out.writeInt(details.waiterCount());
    }

    static Response.LockDetails readDetails(ByteBuf in) {
        return new Response.LockDetails(
                LockMode.Kind.of(in.readUnsignedByte()),
                in.readInt(),
                in.readLong(),
                FieldCodec.readList(in, Long.BYTES, LockCodec::readParty),
                in.readInt(),
                FieldCodec.readList(in, Long.BYTES, LockCodec::readParty),
                in.readInt());
    }

    static void write(ByteBuf out, LockParty party) {
        out.writeLong(party.token());
        out.writeLong(party.session().value());
        MessageCodec.write(out, party.client());
        FieldCodec.writeText(out, party.metadata(), MAX_METADATA_BYTES);
        out.writeInt(party.permits());
        out.writeLong(party.sinceMillis());
        out.writeLong(party.untilMillis());
    }

    static LockParty readParty(ByteBuf in) {
        return new LockParty(
                in.readLong(),
                MessageCodec.readSession(in),
                MessageCodec.readMetadata(in),
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                in.readInt(),
                in.readLong(),
                in.readLong());
    }

    static void writeNumbers(ByteBuf out, SessionId session, long number, long answeredUpTo) {
        out.writeLong(session.value());
        out.writeLong(number);
        out.writeLong(answeredUpTo);
    }

    static void writeName(ByteBuf out, LockName name) {
        FieldCodec.writeText(out, name.value(), MAX_NAME_BYTES);
    }
}
