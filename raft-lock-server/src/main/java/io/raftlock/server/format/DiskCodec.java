package io.raftlock.server.format;

import io.raftlock.codec.RecordCodec;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.MembershipStep;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;

/**
 * Encodes and decodes the records in log entries and snapshots. A record is written as its
 * components unless this class defines another encoding. An {@code int} is never negative, and a
 * list has a one-byte size prefix.
 */
final class DiskCodec extends RecordCodec<FieldReader, FieldWriter, IOException> {
    static final DiskCodec DISK = new DiskCodec();

    private static final int MAX_LIST_SIZE = 255;

    private DiskCodec() {
        define(boolean.class, FieldReader::readBoolean, FieldWriter::writeBoolean);
        define(int.class, FieldReader::readCount, FieldWriter::writeInt);
        define(long.class, FieldReader::readLong, FieldWriter::writeLong);
        define(String.class, FieldReader::readText, FieldWriter::writeText);
        define(LockName.class, FieldReader::readName, FieldWriter::writeName);
        define(Bytes.class, FieldReader::readValue, FieldWriter::writeValue);
        defineEnum(KeyTransaction.Action.class, KeyTransaction.Action::code);
        defineEnum(KeyTransaction.Check.class, KeyTransaction.Check::code);
        defineEnum(LockMode.Kind.class, LockMode.Kind::code);
        defineEnum(Quota.Resource.class, Quota.Resource::code);
        defineEnum(Quota.Scope.class, Quota.Scope::code);
        defineEnum(Right.Action.class, Right.Action::code);
        defineVariants(
                MembershipStep.class,
                Map.of(1, MembershipStep.Add.class, 2, MembershipStep.Remove.class));
        defineVariants(
                UserChange.class,
                Map.of(
                        1, UserChange.Add.class,
                        2, UserChange.Renew.class,
                        3, UserChange.Remove.class,
                        4, UserChange.Grant.class,
                        5, UserChange.Revoke.class));
        define(Quota.class, this::readQuota, this::writeQuota);
        define(
                Command.RaiseFormat.class,
                in -> new Command.RaiseFormat(in.readByte()),
                (out, raise) -> out.writeByte(raise.format()));
        define(Request.TakeUp.class, CommandCodec::readTakeUp, CommandCodec::writeTakeUp);
    }

    @Override
    protected int readCode(FieldReader in) throws IOException {
        return in.readByte();
    }

    @Override
    protected void writeCode(FieldWriter out, int code) throws IOException {
        out.writeByte(code);
    }

    @Override
    protected int readSize(FieldReader in) throws IOException {
        return in.readByte();
    }

    @Override
    protected void writeSize(FieldWriter out, int size) throws IOException {
        if (size > MAX_LIST_SIZE) {
            throw new IllegalArgumentException("list of " + size + " values");
        }
        out.writeByte(size);
    }

    @Override
    protected IOException invalid(String message, @Nullable Throwable cause) {
        return new UnreadableException(message, cause);
    }

    private void writeQuota(FieldWriter out, Quota quota) throws IOException {
        // Write the scope, name and resource as usual. The limit is an int, but is stored as a
        // long.
        writeFirst(out, quota, 3);
        out.writeLong(quota.most());
    }

    private Quota readQuota(FieldReader in) throws IOException {
        try {
            return new Quota(
                    read(in, Quota.Scope.class),
                    in.readText(),
                    read(in, Quota.Resource.class),
                    Math.toIntExact(in.readLong()));
        } catch (ArithmeticException invalid) {
            throw new UnreadableException("invalid quota", invalid);
        }
    }
}
