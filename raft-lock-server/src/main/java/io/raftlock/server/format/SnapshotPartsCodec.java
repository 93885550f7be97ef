package io.raftlock.server.format;

import io.raftlock.server.lock.Deferred;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.SetPass;
import io.raftlock.server.lock.Snapshot;

import java.io.IOException;

/**
 * Encodes and decodes the latches, resized semaphores and {@linkplain Deferred deferred work} in
 * snapshots.
 */
final class SnapshotPartsCodec {
    private SnapshotPartsCodec() {}

    private static boolean hasLifetimes(int format) {
        return format >= Snapshot.LIFETIMES_FORMAT;
    }

    static void write(FieldWriter out, int format, SemaphoreLimit limit) throws IOException {
        out.writeName(limit.name());
        out.writeInt(limit.permits());
        writeClientAndDeadline(out, format, limit.client(), limit.deadlineMillis());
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
        writeClientAndDeadline(out, format, latch.client(), latch.deadlineMillis());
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

    private static void writeClientAndDeadline(
            FieldWriter out, int format, String client, long deadlineMillis) throws IOException {
        if (hasLifetimes(format)) {
            out.writeText(client);
            out.writeLong(deadlineMillis);
        } else {
            Invariant.check(
                    client.isEmpty() && deadlineMillis == 0, "lifetimes require a newer format");
        }
    }

    /**
     * Writes the work that is carried over to later entries:
     *
     * <ul>
     *   <li>the locks that still have waiters to admit;
     *   <li>the state of lock sets that other acquires have bypassed;
     *   <li>the progress of the <i>review</i>, a scan for locks that are free but blocked by a
     *       waiting set.
     * </ul>
     */
    static void write(FieldWriter out, int format, Deferred deferred) throws IOException {
        if (!hasLifetimes(format)) {
            Invariant.check(
                    deferred.equals(Deferred.NONE), "deferred work requires a newer format");
            return;
        }
        out.writeList(deferred.admissions(), out::writeName);
        out.writeInt(deferred.passes().size());
        for (SetPass bypassState : deferred.passes()) {
            out.writeLong(bypassState.session().value());
            out.writeLong(bypassState.number());
            out.writeLong(bypassState.roundToken());
            out.writeLong(bypassState.passedLocks());
            out.writeLong(bypassState.pauseMillis());
            out.writeLong(bypassState.lastPassMillis());
        }
        out.writeLong(deferred.reviewMillis());
        out.writeText(deferred.reviewedUpTo());
    }

    static Deferred readDeferred(FieldReader in, int format) throws IOException {
        return hasLifetimes(format)
                ? new Deferred(
                        SnapshotCodec.readList(in.readCount(), in::readName),
                        SnapshotCodec.readList(in.readCount(), () -> readBypassState(in)),
                        in.readLong(),
                        in.readText())
                : Deferred.NONE;
    }

    private static SetPass readBypassState(FieldReader in) throws IOException {
        return new SetPass(
                in.readSession(),
                in.readLong(),
                in.readLong(),
                (int) in.readLong(),
                in.readLong(),
                in.readLong());
    }
}
