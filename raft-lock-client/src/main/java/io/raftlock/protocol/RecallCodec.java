package io.raftlock.protocol;

import static io.raftlock.protocol.FieldCodec.readText;
import static io.raftlock.protocol.FieldCodec.writeText;

import io.netty.buffer.ByteBuf;

import java.util.List;

/**
 * Encodes and decodes what concerns cached locks and recalls: their own messages, and optional
 * field 3 of others.
 */
final class RecallCodec {
    static final int FIELD = 3;

    private RecallCodec() {}

    static void write(ByteBuf out, Request.RenewTokens request) {
        out.writeLong(request.session().value());
        out.writeLong(request.number());
        out.writeLong(request.answeredUpTo());
        LockCodec.writeName(out, request.name());
        out.writeLong(request.owner());
        out.writeLong(request.token());
    }

    static Request.RenewTokens readRenewTokens(ByteBuf in) {
        return new Request.RenewTokens(
                MessageCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                FieldCodec.readName(in),
                in.readLong(),
                in.readLong());
    }

    static void write(ByteBuf out, Request.InUse request) {
        out.writeLong(request.session().value());
        LockCodec.writeName(out, request.name());
    }

    static Request.InUse readInUse(ByteBuf in) {
        return new Request.InUse(MessageCodec.readSession(in), FieldCodec.readName(in));
    }

    static void write(ByteBuf out, Response.Recall recall) {
        out.writeLong(recall.number());
        out.writeLong(recall.token());
        out.writeLong(recall.graceMillis());
        writeText(out, recall.reason());
    }

    static Response.Recall readRecall(ByteBuf in) {
        return new Response.Recall(in.readLong(), in.readLong(), in.readLong(), readText(in));
    }

    /** Appends the field if the request has anything for it. */
    static void writeField(ByteBuf out, Request request) {
        if (request instanceof Request.Acquire acquire && acquire.lock().terms().hasCaching()) {
            AcquireTerms terms = acquire.lock().terms();
            OptionalFields.append(
                    out,
                    FIELD,
                    () -> FieldCodec.writeLongs(out.writeBoolean(terms.isCached()), terms.inUse()));
        }
    }

    /** Returns the request with what the field says. */
    static Request readField(ByteBuf in, Request request) {
        if (!(request instanceof Request.Acquire acquire)) {
            return request;
        }
        boolean isCached = in.readBoolean();
        List<Long> inUse = FieldCodec.readList(in, Long.BYTES, ByteBuf::readLong);
        if (inUse.size() > ProtocolLimits.MAX_HOLDS_IN_USE) {
            throw new ProtocolException(inUse.size() + " holds in use");
        }
        return new Request.Acquire(
                acquire.session(),
                acquire.number(),
                acquire.answeredUpTo(),
                acquire.queue(),
                acquire.lock().withCaching(isCached, inUse));
    }

    /** Appends the field if the response has anything for it. */
    static void writeField(ByteBuf out, Response response) {
        if (response instanceof Response.Granted granted && granted.grant().spareTokens() != 0) {
            Response.Grant grant = granted.grant();
            OptionalFields.append(
                    out,
                    FIELD,
                    () -> out.writeLong(grant.firstSpare()).writeInt(grant.spareTokens()));
        } else if (response instanceof Response.KeptAlive kept && !kept.recalled().isEmpty()) {
            OptionalFields.append(
                    out,
                    FIELD,
                    () -> FieldCodec.writeList(out, kept.recalled(), recall -> write(out, recall)));
        } else if (response instanceof Response.LockHeld held && held.isCached()) {
            OptionalFields.append(out, FIELD, () -> out.writeLong(held.lastToken()));
        } else if (response instanceof Response.LockDetails lock
                && lock.holders().size() == 1
                && lock.holders().get(0).isCached()) {
            OptionalFields.append(
                    out, FIELD, () -> out.writeLong(lock.holders().get(0).lastToken()));
        }
    }

    /** Returns the response with what the field says. */
    static Response readField(ByteBuf in, Response response) {
        if (response instanceof Response.Granted granted) {
            Response.Grant grant = granted.grant();
            return new Response.Granted(
                    new Response.Grant(
                            grant.number(),
                            grant.token(),
                            grant.deadlineMillis(),
                            in.readLong(),
                            in.readInt()),
                    granted.clockMillis());
        }
        if (response instanceof Response.KeptAlive kept) {
            return new Response.KeptAlive(
                    kept.clockMillis(),
                    kept.grants(),
                    kept.gone(),
                    FieldCodec.readList(in, Long.BYTES, RecallCodec::readRecall));
        }
        if (response instanceof Response.LockHeld held) {
            return new Response.LockHeld(
                    held.token(),
                    held.session(),
                    held.client(),
                    held.metadata(),
                    held.waiters(),
                    in.readLong());
        }
        if (response instanceof Response.LockDetails lock && lock.holders().size() == 1) {
            return new Response.LockDetails(
                    lock.lockKind(),
                    lock.limit(),
                    lock.clockMillis(),
                    List.of(lock.holders().get(0).upTo(in.readLong())),
                    lock.holderCount(),
                    lock.waiters(),
                    lock.waiterCount());
        }
        return response;
    }
}
