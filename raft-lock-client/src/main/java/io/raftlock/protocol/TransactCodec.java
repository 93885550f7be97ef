package io.raftlock.protocol;

import static io.raftlock.protocol.WireCodec.WIRE;

import io.netty.buffer.ByteBuf;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;
import io.raftlock.protocol.KeyTransaction.Test;

/**
 * Encodes and decodes a {@link KeyTransaction} and its result. The record components are written in
 * order, as for other messages, but without reflection, because transactions are on the hot path.
 */
final class TransactCodec {
    private TransactCodec() {}

    static void write(ByteBuf out, Request.Transact request) {
        KeyTransaction transaction = request.transaction();
        WireCodec.writeSessionHeader(out, request);
        WIRE.writeList(out, transaction.keys(), WireCodec::writeName);
        WIRE.writeList(out, transaction.tests(), TransactCodec::writeTest);
        WIRE.writeList(out, transaction.steps(), TransactCodec::writeStep);
        out.writeBoolean(transaction.readsValues());
    }

    static Request.Transact read(ByteBuf in) {
        try {
            return new Request.Transact(
                    new SessionId(in.readLong()),
                    in.readLong(),
                    in.readLong(),
                    new KeyTransaction(
                            WIRE.readList(in, WireCodec::readName),
                            WIRE.readList(in, TransactCodec::readTest),
                            WIRE.readList(in, TransactCodec::readStep),
                            in.readBoolean()));
        } catch (IllegalArgumentException invalid) {
            throw new ProtocolException("invalid KeyTransaction", invalid);
        }
    }

    private static void writeTest(ByteBuf out, Test test) {
        out.writeInt(test.key()).writeByte(test.check().code());
        WireCodec.writeValue(out, test.value());
        out.writeLong(test.millis());
    }

    private static Test readTest(ByteBuf in) {
        return new Test(
                in.readInt(), WIRE.read(in, Check.class), WireCodec.readValue(in), in.readLong());
    }

    private static void writeStep(ByteBuf out, Step step) {
        Change change = step.change();
        out.writeLong(step.guard().ifTrue()).writeLong(step.guard().ifFalse());
        out.writeInt(change.key()).writeByte(change.action().code());
        WireCodec.writeValue(out, change.value());
        out.writeLong(change.millis());
    }

    private static Step readStep(ByteBuf in) {
        return new Step(
                new Guard(in.readLong(), in.readLong()),
                new Change(
                        in.readInt(),
                        WIRE.read(in, Action.class),
                        WireCodec.readValue(in),
                        in.readLong()));
    }

    static void writeResult(ByteBuf out, KeyResult result) {
        out.writeLong(result.trueTests()).writeBoolean(result.hasTaken());
        WIRE.writeList(out, result.keys(), TransactCodec::writeKey);
    }

    static KeyResult readResult(ByteBuf in) {
        try {
            return new KeyResult(
                    in.readLong(), in.readBoolean(), WIRE.readList(in, TransactCodec::readKey));
        } catch (IllegalArgumentException invalid) {
            throw new ProtocolException("invalid KeyResult", invalid);
        }
    }

    private static void writeKey(ByteBuf out, KeyResult.Key key) {
        WireCodec.writeValue(out, key.value());
        out.writeLong(key.ttlMillis()).writeLong(key.token());
    }

    private static KeyResult.Key readKey(ByteBuf in) {
        return new KeyResult.Key(WireCodec.readValue(in), in.readLong(), in.readLong());
    }
}
