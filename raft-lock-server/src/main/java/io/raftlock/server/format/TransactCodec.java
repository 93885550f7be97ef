package io.raftlock.server.format;

import static io.raftlock.server.format.DiskCodec.DISK;

import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;
import io.raftlock.protocol.KeyTransaction.Test;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.Request;

import java.io.IOException;

/**
 * Encodes and decodes the log form of a {@link KeyTransaction}, which contains the lock operations
 * of one Redis command or script. The record components are written one by one, without reflection.
 */
final class TransactCodec {
    private TransactCodec() {}

    static void write(FieldWriter out, Request.Transact request) throws IOException {
        KeyTransaction transaction = request.transaction();
        CommandCodec.writeSessionHeader(out, request);
        DISK.writeList(out, transaction.keys(), FieldWriter::writeName);
        DISK.writeList(out, transaction.tests(), TransactCodec::writeTest);
        DISK.writeList(out, transaction.steps(), TransactCodec::writeStep);
        out.writeBoolean(transaction.readsValues());
    }

    static Request.Transact read(FieldReader in) throws IOException {
        try {
            return new Request.Transact(
                    in.readSession(),
                    in.readLong(),
                    in.readLong(),
                    new KeyTransaction(
                            DISK.readList(in, FieldReader::readName),
                            DISK.readList(in, TransactCodec::readTest),
                            DISK.readList(in, TransactCodec::readStep),
                            in.readBoolean()));
        } catch (IllegalArgumentException | ProtocolException invalid) {
            throw new UnreadableException("invalid KeyTransaction", invalid);
        }
    }

    private static void writeTest(FieldWriter out, Test test) throws IOException {
        out.writeInt(test.key());
        out.writeByte(test.check().code());
        out.writeValue(test.value());
        out.writeLong(test.millis());
    }

    private static Test readTest(FieldReader in) throws IOException {
        return new Test(in.readCount(), DISK.read(in, Check.class), in.readValue(), in.readLong());
    }

    private static void writeStep(FieldWriter out, Step step) throws IOException {
        Change change = step.change();
        out.writeLong(step.guard().ifTrue());
        out.writeLong(step.guard().ifFalse());
        out.writeInt(change.key());
        out.writeByte(change.action().code());
        out.writeValue(change.value());
        out.writeLong(change.millis());
    }

    private static Step readStep(FieldReader in) throws IOException {
        return new Step(
                new Guard(in.readLong(), in.readLong()),
                new Change(
                        in.readCount(),
                        DISK.read(in, Action.class),
                        in.readValue(),
                        in.readLong()));
    }
}
