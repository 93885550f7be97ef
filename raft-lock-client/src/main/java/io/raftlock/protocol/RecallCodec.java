package io.raftlock.protocol;

import static io.raftlock.protocol.WireCodec.WIRE;

import io.netty.buffer.ByteBuf;

import java.util.List;

/**
 * Encodes and decodes {@linkplain OptionalFields optional field} 3, which carries data about cached
 * locks and {@linkplain Response.Recall recalls}.
 */
final class RecallCodec {
    static final int FIELD_NUMBER = 3;

    /**
     * Stands in for the last token of a holder in doubt, so that no client finds a token current.
     */
    private static final long IN_DOUBT = 0;

    private RecallCodec() {}

    /** Appends the field if the request needs it. */
    static void writeField(ByteBuf out, Request request) {
        if (request instanceof Request.Acquire acquire && acquire.lock().terms().hasCaching()) {
            AcquireTerms options = acquire.lock().terms();
            OptionalFields.append(
                    out,
                    FIELD_NUMBER,
                    () ->
                            WIRE.writeList(
                                    out.writeBoolean(options.isCached()),
                                    options.inUse(),
                                    ByteBuf::writeLong));
        }
    }

    /** Returns the request with the field merged in. */
    static Request readField(ByteBuf in, Request request) {
        if (!(request instanceof Request.Acquire acquire)) {
            return request;
        }
        boolean isCached = in.readBoolean();
        List<Long> inUse = WIRE.readList(in, ByteBuf::readLong);
        if (inUse.size() > ProtocolLimits.MAX_HOLDS_IN_USE) {
            throw new ProtocolException("too many holds in use: " + inUse.size());
        }
        return new Request.Acquire(
                acquire.session(),
                acquire.number(),
                acquire.answeredUpTo(),
                acquire.queue(),
                acquire.lock().withCaching(isCached, inUse));
    }

    /** Appends the field if the response needs it. */
    static void writeField(ByteBuf out, Response response) {
        if (response instanceof Response.Granted granted && granted.grant().spareTokens() != 0) {
            Response.Grant grant = granted.grant();
            OptionalFields.append(
                    out,
                    FIELD_NUMBER,
                    () -> out.writeLong(grant.firstSpare()).writeInt(grant.spareTokens()));
        } else if (response instanceof Response.KeptAlive keptAlive
                && !keptAlive.recalled().isEmpty()) {
            OptionalFields.append(
                    out,
                    FIELD_NUMBER,
                    () -> WIRE.writeList(out, keptAlive.recalled(), WIRE::write));
        } else if (response instanceof Response.LockHeld lockHeld
                && (lockHeld.isCached() || lockHeld.isInDoubt())) {
            writeLastToken(out, lockHeld.lastToken(), lockHeld.isInDoubt());
        } else if (response instanceof Response.LockDetails lock
                && lock.holders().size() == 1
                && (lock.holders().get(0).isCached() || lock.isInDoubt())) {
            writeLastToken(out, lock.holders().get(0).lastToken(), lock.isInDoubt());
        }
    }

    private static void writeLastToken(ByteBuf out, long lastToken, boolean isInDoubt) {
        OptionalFields.append(
                out, FIELD_NUMBER, () -> out.writeLong(isInDoubt ? IN_DOUBT : lastToken));
    }

    /** Returns the response with the field merged in. */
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
        if (response instanceof Response.KeptAlive keptAlive) {
            return new Response.KeptAlive(
                    keptAlive.clockMillis(),
                    keptAlive.grants(),
                    keptAlive.gone(),
                    WIRE.readList(in, buffer -> WIRE.read(buffer, Response.Recall.class)));
        }
        if (response instanceof Response.LockHeld lockHeld) {
            long lastToken = in.readLong();
            return new Response.LockHeld(
                    lockHeld.token(),
                    lockHeld.session(),
                    lockHeld.client(),
                    lockHeld.metadata(),
                    lockHeld.waiters(),
                    Math.max(lockHeld.token(), lastToken),
                    lastToken == IN_DOUBT,
                    lockHeld.isBeingReleased());
        }
        if (response instanceof Response.LockDetails lock && lock.holders().size() == 1) {
            LockParty holder = lock.holders().get(0);
            long lastToken = in.readLong();
            return new Response.LockDetails(
                    lock.lockKind(),
                    lock.limit(),
                    lock.clockMillis(),
                    List.of(holder.withLastToken(Math.max(holder.token(), lastToken))),
                    lock.holderCount(),
                    lock.waiters(),
                    lock.waiterCount(),
                    lastToken == IN_DOUBT);
        }
        return response;
    }
}
