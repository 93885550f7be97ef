package io.raftlock.server.history;

import io.raftlock.codec.RecordCodec;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;

/** Encodes and decodes the store's values: a format byte, then the components of a record. */
final class StoreCodec extends RecordCodec<DataInput, DataOutput, IOException> {
    private static final int FORMAT = 1;
    private static final StoreCodec CODEC = new StoreCodec();

    private StoreCodec() {
        define(boolean.class, DataInput::readBoolean, DataOutput::writeBoolean);
        define(int.class, DataInput::readInt, DataOutput::writeInt);
        define(long.class, DataInput::readLong, DataOutput::writeLong);
        define(String.class, DataInput::readUTF, DataOutput::writeUTF);
        defineEnum(HistoryGap.Kind.class, HistoryGap.Kind::code);
        defineEnum(HoldRecord.Kind.class, HoldRecord.Kind::code);
        defineEnum(HoldRecord.Outcome.class, HoldRecord.Outcome::code);
    }

    static byte[] encode(Object record) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        bytes.write(FORMAT);
        CODEC.write(new DataOutputStream(bytes), record);
        return bytes.toByteArray();
    }

    static <T> T decode(byte[] bytes, Class<T> type) throws DamagedStoreException {
        DataInput in = new DataInputStream(new ByteArrayInputStream(bytes));
        try {
            int format = in.readUnsignedByte();
            if (format != FORMAT) {
                throw new IOException("unknown format " + format);
            }
            return CODEC.read(in, type);
        } catch (IOException unreadable) {
            throw new DamagedStoreException(unreadable);
        }
    }

    @Override
    protected int readCode(DataInput in) throws IOException {
        return in.readUnsignedByte();
    }

    @Override
    protected void writeCode(DataOutput out, int code) throws IOException {
        out.writeByte(code);
    }

    @Override
    protected int readSize(DataInput in) throws IOException {
        return in.readUnsignedShort();
    }

    @Override
    protected void writeSize(DataOutput out, int size) throws IOException {
        out.writeShort(size);
    }

    @Override
    protected IOException invalid(String why, @Nullable Throwable cause) {
        return new IOException(why, cause);
    }
}
