package io.raftlock.server.format;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Deferred;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.SetPass;
import io.raftlock.server.lock.Snapshot;

import java.io.IOException;

/** Latches, resized semaphores and deferred work as bytes, and the commands for the first two. */
final class StoredCodec {
    private StoredCodec() {}

    // -- commands

    static void write(FieldWriter out, Request.ResizeWithLifetime resize) throws IOException {
        CommandCodec.writeNumbered(out, resize);
        out.writeName(resize.name());
        out.writeInt(resize.permits());
        if (resize.lifetimeMillis() != 0) {
            out.writeLong(resize.lifetimeMillis());
        }
    }

    static Command readResize(FieldReader in, boolean hasLifetime) throws IOException {
        return Command.of(
                new Request.ResizeWithLifetime(
                        CommandCodec.readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readCount(),
                        hasLifetime ? in.readLong() : 0));
    }

    static void write(FieldWriter out, Request.CountDownWithLifetime down) throws IOException {
        CommandCodec.writeNumbered(out, down);
        out.writeName(down.name());
        out.writeInt(down.count());
        out.writeInt(down.by());
        if (down.lifetimeMillis() != 0) {
            out.writeLong(down.lifetimeMillis());
        }
    }

    static Command readCountDown(FieldReader in, boolean hasLifetime) throws IOException {
        return Command.of(
                new Request.CountDownWithLifetime(
                        CommandCodec.readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readCount(),
                        in.readCount(),
                        hasLifetime ? in.readLong() : 0));
    }

    static void write(FieldWriter out, Request.Delete delete) throws IOException {
        CommandCodec.writeNumbered(out, delete);
        out.writeName(delete.name());
        out.writeByte(delete.of().code());
    }

    static Command readDelete(FieldReader in) throws IOException {
        try {
            return Command.of(
                    new Request.Delete(
                            CommandCodec.readSession(in),
                            in.readLong(),
                            in.readLong(),
                            in.readName(),
                            LockMode.Kind.of(in.readByte())));
        } catch (ProtocolException unknown) {
            throw new UnreadableException("unknown kind of lock", unknown);
        }
    }

    // -- snapshots

    private static boolean hasLifetimes(int format) {
        return format >= Snapshot.LIFETIMES_FORMAT;
    }

    static void write(FieldWriter out, int format, SemaphoreLimit limit) throws IOException {
        out.writeName(limit.name());
        out.writeInt(limit.permits());
        writeClientAndEnd(out, format, limit.client(), limit.deadlineMillis());
    }

    static SemaphoreLimit readLimit(FieldReader in, int format) throws IOException {
        return hasLifetimes(format)
                ? new SemaphoreLimit(
                        in.readName(), in.readCount(), in.readSharedText(), in.readLong())
                : new SemaphoreLimit(in.readName(), in.readCount());
    }

    static void write(FieldWriter out, int format, LatchRecord latch) throws IOException {
        out.writeName(latch.name());
        out.writeInt(latch.count());
        out.writeInt(latch.remaining());
        writeClientAndEnd(out, format, latch.client(), latch.deadlineMillis());
    }

    static LatchRecord readLatch(FieldReader in, int format) throws IOException {
        return hasLifetimes(format)
                ? new LatchRecord(
                        in.readName(),
                        in.readCount(),
                        in.readCount(),
                        in.readSharedText(),
                        in.readLong())
                : new LatchRecord(in.readName(), in.readCount(), in.readCount());
    }

    private static void writeClientAndEnd(
            FieldWriter out, int format, String client, long deadlineMillis) throws IOException {
        if (hasLifetimes(format)) {
            out.writeText(client);
            out.writeLong(deadlineMillis);
        } else {
            Invariant.check(
                    client.isEmpty() && deadlineMillis == 0, "lifetimes come with later formats");
        }
    }

    static void write(FieldWriter out, int format, Deferred deferred) throws IOException {
        if (!hasLifetimes(format)) {
            Invariant.check(
                    deferred.equals(Deferred.NONE), "deferred work comes with later formats");
            return;
        }
        out.writeInt(deferred.admissions().size());
        for (LockName name : deferred.admissions()) {
            out.writeName(name);
        }
        out.writeInt(deferred.passes().size());
        for (SetPass pass : deferred.passes()) {
            out.writeLong(pass.session().value());
            out.writeLong(pass.number());
            out.writeLong(pass.roundToken());
            out.writeLong(pass.passedLocks());
            out.writeLong(pass.pauseMillis());
            out.writeLong(pass.lastPassMillis());
        }
        out.writeLong(deferred.reviewMillis());
        out.writeText(deferred.reviewedUpTo());
    }

    static Deferred readDeferred(FieldReader in, int format) throws IOException {
        return hasLifetimes(format)
                ? new Deferred(
                        SnapshotCodec.readList(in.readCount(), in::readName),
                        SnapshotCodec.readList(in.readCount(), () -> readPass(in)),
                        in.readLong(),
                        in.readText())
                : Deferred.NONE;
    }

    private static SetPass readPass(FieldReader in) throws IOException {
        return new SetPass(
                CommandCodec.readSession(in),
                in.readLong(),
                in.readLong(),
                (int) in.readLong(),
                in.readLong(),
                in.readLong());
    }
}
