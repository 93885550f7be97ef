package io.raftlock.protocol;

import static io.raftlock.protocol.WireCodec.WIRE;

import io.netty.buffer.ByteBuf;

import java.util.List;

/**
 * Encodes and decodes {@link Request.Acquire} and {@link Request.TakeUp}. A <em>plain</em> acquire
 * is one of a single mutex without a minimum hold. Any other has its options before the fields of a
 * plain one.
 */
final class AcquireCodec {
    private static final int QUEUE_FLAG = 1;
    private static final int UNTIMED_FLAG = 2;

    private AcquireCodec() {}

    static void write(ByteBuf out, Request.Acquire acquire) {
        if (acquire.lock().isPlain()) {
            writePlain(out, acquire);
        } else {
            writeWithOptions(out, acquire);
        }
    }

    private static void writePlain(ByteBuf out, Request.Acquire acquire) {
        LockRequest lock = acquire.lock();
        WireCodec.writeSessionHeader(out, acquire);
        WireCodec.writeName(out, lock.name());
        out.writeLong(lock.owner());
        out.writeByte(
                (acquire.queue() ? QUEUE_FLAG : 0) | (lock.terms().isUntimed() ? UNTIMED_FLAG : 0));
        out.writeLong(lock.maxHoldMillis());
        WireCodec.writeText(out, lock.metadata());
    }

    static Request.Acquire read(ByteBuf in) {
        return readPlain(in, LockMode.MUTEX, 0, List.of());
    }

    private static void writeWithOptions(ByteBuf out, Request.Acquire acquire) {
        AcquireTerms options = acquire.lock().terms();
        WIRE.write(out, acquire.lock().mode());
        out.writeLong(options.minHoldMillis());
        WIRE.writeList(out, options.others(), WireCodec::writeName);
        writePlain(out, acquire);
    }

    static Request.Acquire readWithOptions(ByteBuf in) {
        LockMode mode = WIRE.read(in, LockMode.class);
        long minHoldMillis = in.readLong();
        return readPlain(in, mode, minHoldMillis, WIRE.readList(in, WireCodec::readName));
    }

    /** Reads the fields of a plain acquire, and combines them with the given options. */
    private static Request.Acquire readPlain(
            ByteBuf in, LockMode mode, long minHoldMillis, List<LockName> otherLocks) {
        SessionId session = new SessionId(in.readLong());
        long number = in.readLong();
        long answeredUpTo = in.readLong();
        LockName name = WireCodec.readName(in);
        long owner = in.readLong();
        int flags = in.readUnsignedByte();
        if (flags > (QUEUE_FLAG | UNTIMED_FLAG)) {
            throw new ProtocolException("unknown acquire flags: " + flags);
        }
        long maxHoldMillis = in.readLong();
        String metadata = WireCodec.readText(in);
        AcquireTerms options =
                AcquireTerms.of(minHoldMillis, otherLocks, (flags & UNTIMED_FLAG) != 0);
        return new Request.Acquire(
                session,
                number,
                answeredUpTo,
                (flags & QUEUE_FLAG) != 0,
                new LockRequest(name, owner, maxHoldMillis, metadata, mode, options));
    }

    /**
     * Writes a take-up, which acquires a detached lock: the token and secret of the detached hold,
     * followed by an acquire that does not queue.
     */
    static void writeTakeUp(ByteBuf out, Request.TakeUp takeUp) {
        out.writeLong(takeUp.token());
        out.writeLong(takeUp.secret());
        writeWithOptions(out, takeUp.acquire());
    }

    static Request.TakeUp readTakeUp(ByteBuf in) {
        long token = in.readLong();
        long secret = in.readLong();
        Request.Acquire acquire = readWithOptions(in);
        return Request.TakeUp.of(acquire, token, secret);
    }
}
