package io.raftlock.server.format;

import static io.raftlock.server.format.DiskCodec.DISK;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.AnswerList;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Ending;
import io.raftlock.server.lock.ForcedRelease;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.Receipt;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.User;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes snapshots: a header, the sessions, the locks, and a CRC32C of all of it. Data
 * is streamed through a small buffer, so a snapshot of a million locks needs no memory beyond its
 * records.
 */
public final class SnapshotCodec {
    /** "RLOCKSNP" in ASCII. */
    private static final long MAGIC = 0x524C_4F43_4B53_4E50L;

    private static final int BUFFER_BYTES = 64 * 1024;

    /**
     * The largest initial capacity of a list, so that a corrupt count cannot cause a huge
     * allocation.
     */
    private static final int MAX_INITIAL_CAPACITY = 1_024;

    private SnapshotCodec() {}

    /**
     * Writes the snapshot to the stream, in the snapshot's own format. Neither flushes nor closes
     * the stream.
     */
    public static void write(Snapshot snapshot, OutputStream stream) throws IOException {
        FieldWriter out = new FieldWriter(stream, BUFFER_BYTES);
        out.writeLong(MAGIC);
        out.writeByte(snapshot.format());
        out.writeLong(snapshot.appliedIndex());
        out.writeLong(snapshot.clockMillis());
        out.writeLong(snapshot.epochBase());
        out.writeInt(snapshot.sessions().size());
        out.writeInt(snapshot.locks().size());
        if (hasMembership(snapshot.format())) {
            out.writeLong(snapshot.graceEndMillis());
            DISK.write(out, snapshot.membership());
        } else {
            Invariant.check(
                    !snapshot.membership().isKnown() && snapshot.graceEndMillis() == 0,
                    "the membership and the grace period require a newer format");
        }
        writeSessionlessState(out, snapshot);
        for (SessionRecord session : snapshot.sessions()) {
            writeSession(out, snapshot.format(), session);
        }
        LockRecordCodec locks = new LockRecordCodec(snapshot.format());
        for (LockRecord lock : snapshot.locks()) {
            locks.write(out, lock);
        }
        SnapshotPartsCodec.write(out, snapshot.format(), snapshot.deferred());
        if (hasRedisKeys(snapshot.format())) {
            DISK.writeFirst(out, snapshot.keyLimits(), keyLimitsComponentCount(snapshot.format()));
        }
        writeReceipts(out, snapshot);
        if (hasSafeDefaults(snapshot.format())) {
            out.writeLong(snapshot.longestLeaseMillis());
        }
        if (hasEndings(snapshot.format())) {
            out.writeList(snapshot.forcedReleases(), release -> DISK.write(out, release));
        }
        out.writeChecksum();
        out.flush();
    }

    /**
     * Reads a snapshot, after which the stream must end.
     *
     * @param newestFormat the newest format that may be read
     * @throws DamagedSnapshotException if the bytes are not a complete, unchanged snapshot, or the
     *     stream fails
     * @throws FutureFormatException if the snapshot has a later format
     */
    public static Snapshot read(InputStream stream, int newestFormat)
            throws DamagedSnapshotException {
        return read(stream, newestFormat, true);
    }

    /**
     * Checks a snapshot as {@link #read} does, and returns it without its sessions, locks and
     * receipts.
     *
     * @throws DamagedSnapshotException as {@link #read} does
     * @throws FutureFormatException as {@link #read} does
     */
    public static Snapshot check(InputStream stream, int newestFormat)
            throws DamagedSnapshotException {
        return read(stream, newestFormat, false);
    }

    private static Snapshot read(InputStream stream, int newestFormat, boolean keepRecords)
            throws DamagedSnapshotException {
        try {
            FieldReader in = new FieldReader(stream);
            if (in.readLong() != MAGIC) {
                throw new DamagedSnapshotException("it does not start like a snapshot");
            }
            int format = in.readByte();
            if (format > newestFormat) {
                throw new FutureFormatException("the snapshot", format, newestFormat);
            }
            Snapshot snapshot = readBody(in, format, keepRecords);
            in.checkChecksum();
            in.checkEnd();
            return snapshot;
        } catch (IOException unreadable) {
            throw new DamagedSnapshotException(String.valueOf(unreadable.getMessage()), unreadable);
        }
    }

    private static Snapshot readBody(FieldReader in, int format, boolean keepRecords)
            throws IOException {
        long appliedIndex = in.readLong();
        long clockMillis = in.readLong();
        long epochBase = in.readLong();
        int sessionCount = in.readCount();
        int lockCount = in.readCount();
        LockRecordCodec locks = new LockRecordCodec(format);
        return new Snapshot(
                appliedIndex,
                clockMillis,
                epochBase,
                hasMembership(format) ? in.readLong() : 0,
                format,
                hasMembership(format) ? DISK.read(in, Membership.class) : Membership.UNKNOWN,
                hasLockKindsAndUsers(format)
                        ? readList(
                                in.readCount(),
                                () -> DISK.readFirst(in, User.class, userComponentCount(format)))
                        : List.of(),
                hasRecallsAndQuotas(format)
                        ? readList(in.readCount(), () -> DISK.read(in, Quota.class))
                        : List.of(),
                hasLockKindsAndUsers(format)
                        ? readList(in.readCount(), () -> SnapshotPartsCodec.readLimit(in, format))
                        : List.of(),
                hasLockKindsAndUsers(format)
                        ? readList(in.readCount(), () -> SnapshotPartsCodec.readLatch(in, format))
                        : List.of(),
                readList(sessionCount, () -> readSession(in, format), keepRecords),
                readList(lockCount, () -> locks.read(in), keepRecords),
                SnapshotPartsCodec.readDeferred(in, format),
                hasRedisKeys(format)
                        ? DISK.readFirst(in, KeyLimits.class, keyLimitsComponentCount(format))
                        : KeyLimits.NONE,
                format >= Snapshot.DISCARDS_FORMAT
                        ? readList(
                                in.readCount(),
                                () -> new Receipt(in.readLong(), in.readCount(), in.readLong()),
                                keepRecords)
                        : List.of(),
                hasSafeDefaults(format) ? in.readLong() : 0,
                hasEndings(format)
                        ? readList(
                                in.readCount(),
                                () -> DISK.read(in, ForcedRelease.class),
                                keepRecords)
                        : List.of());
    }

    private static void writeReceipts(FieldWriter out, Snapshot snapshot) throws IOException {
        if (snapshot.format() < Snapshot.DISCARDS_FORMAT) {
            Invariant.check(snapshot.receipts().isEmpty(), "receipts require a newer format");
            return;
        }
        out.writeInt(snapshot.receipts().size());
        for (Receipt receipt : snapshot.receipts()) {
            out.writeLong(receipt.id());
            out.writeInt(receipt.sender());
            out.writeLong(receipt.deadlineMillis());
        }
    }

    /** Writes the users, quotas, resized semaphores and latches. */
    private static void writeSessionlessState(FieldWriter out, Snapshot snapshot)
            throws IOException {
        Invariant.check(
                hasRecallsAndQuotas(snapshot.format()) || snapshot.quotas().isEmpty(),
                "quotas require a newer format");
        if (hasLockKindsAndUsers(snapshot.format())) {
            out.writeList(
                    snapshot.users(),
                    user -> DISK.writeFirst(out, user, userComponentCount(snapshot.format())));
            if (hasRecallsAndQuotas(snapshot.format())) {
                out.writeList(snapshot.quotas(), quota -> DISK.write(out, quota));
            }
            out.writeList(
                    snapshot.limits(),
                    limit -> SnapshotPartsCodec.write(out, snapshot.format(), limit));
            out.writeList(
                    snapshot.latches(),
                    latch -> SnapshotPartsCodec.write(out, snapshot.format(), latch));
        } else {
            Invariant.check(
                    snapshot.users().isEmpty()
                            && snapshot.limits().isEmpty()
                            && snapshot.latches().isEmpty(),
                    "users, limits and latches require a newer format");
        }
    }

    private static void writeSession(FieldWriter out, int format, SessionRecord session)
            throws IOException {
        out.writeLong(session.id().value());
        DISK.write(out, session.secret());
        out.writeLong(session.ttlMillis());
        DISK.write(out, session.metadata());
        if (hasLockKindsAndUsers(format)) {
            out.writeLong(session.user());
        } else {
            Invariant.check(session.user() == User.ANYONE.id(), "users require a newer format");
        }
        out.writeLong(session.lastCommand());
        if (hasTtlCheckpoints(format)) {
            out.writeLong(session.deadlineMillis());
        } else {
            Invariant.check(
                    session.deadlineMillis() == 0, "TTL checkpoints require a newer format");
        }
        out.writeLong(session.answeredUpTo());
        out.writeInt(session.answers().size());
        for (SessionRecord.Answer answer : session.answers()) {
            out.writeLong(answer.number());
            OutcomeCodec.write(out, answer.outcome());
        }
        if (hasRecallsAndQuotas(format)) {
            out.writeList(
                    session.recalls(),
                    recall -> DISK.writeFirst(out, recall, recallComponentCount(format)));
        } else {
            Invariant.check(session.recalls().isEmpty(), "recalls require a newer format");
        }
        if (format >= Snapshot.DISCARDS_FORMAT) {
            out.writeValue(new Bytes(session.discardedIds().toByteArray()));
        } else {
            Invariant.check(
                    session.discardedIds().signum() == 0,
                    "discarded answers require a newer format");
        }

        Ending ending = session.ending();
        if (hasEndings(format)) {
            out.writeBoolean(ending != null);
            if (ending != null) {
                DISK.write(out, ending);
            }
        } else {
            Invariant.check(ending == null, "ending sessions require a newer format");
        }
    }

    /** Returns how many leading record components of {@link KeyLimits} the format stores. */
    private static int keyLimitsComponentCount(int format) {
        return format >= Snapshot.NESTING_FORMAT ? 4 : 2;
    }

    private static int userComponentCount(int format) {
        return hasSafeDefaults(format) ? 5 : 4;
    }

    private static int recallComponentCount(int format) {
        if (hasEndings(format)) {
            return 6;
        }
        return hasSafeDefaults(format) ? 5 : 4;
    }

    private static boolean hasEndings(int format) {
        return format >= Snapshot.ENDINGS_FORMAT;
    }

    private static boolean hasSafeDefaults(int format) {
        return format >= Snapshot.SAFE_DEFAULTS_FORMAT;
    }

    private static boolean hasRedisKeys(int format) {
        return format >= Snapshot.LIFETIMES_FORMAT;
    }

    private static boolean hasRecallsAndQuotas(int format) {
        return format >= Snapshot.RECALLS_FORMAT;
    }

    private static boolean hasMembership(int format) {
        return format >= Snapshot.MEMBERSHIP_FORMAT;
    }

    private static boolean hasTtlCheckpoints(int format) {
        return format >= Command.Kind.CHECKPOINT_TTL.format();
    }

    private static SessionRecord readSession(FieldReader in, int format) throws IOException {
        return new SessionRecord(
                in.readSession(),
                DISK.read(in, SessionSecret.class),
                in.readLong(),
                DISK.read(in, ClientMetadata.class),
                hasLockKindsAndUsers(format) ? in.readLong() : User.ANYONE.id(),
                in.readLong(),
                hasTtlCheckpoints(format) ? in.readLong() : 0,
                in.readLong(),
                readAnswers(in),
                hasRecallsAndQuotas(format)
                        ? readList(
                                in.readCount(),
                                () ->
                                        DISK.readFirst(
                                                in, Recall.class, recallComponentCount(format)))
                        : List.of(),
                format >= Snapshot.DISCARDS_FORMAT ? readBits(in) : BigInteger.ZERO,
                hasEndings(format) && in.readBoolean() ? DISK.read(in, Ending.class) : null);
    }

    private static AnswerList readAnswers(FieldReader in) throws IOException {
        AnswerList answers = new AnswerList();
        for (int left = in.readCount(); left > 0; left--) {
            answers.append(in.readLong(), OutcomeCodec.read(in));
        }
        return answers;
    }

    private static BigInteger readBits(FieldReader in) throws IOException {
        BigInteger bits = new BigInteger(1, in.readValue().toArray());
        // Nearly all sessions have none, and share one object.
        return bits.signum() == 0 ? BigInteger.ZERO : bits;
    }

    private static boolean hasLockKindsAndUsers(int format) {
        return format >= Snapshot.KINDS_FORMAT;
    }

    interface ElementReader<T> {
        T next() throws IOException;
    }

    static <T> List<T> readList(int count, ElementReader<T> reader) throws IOException {
        return readList(count, reader, true);
    }

    private static <T> List<T> readList(int count, ElementReader<T> reader, boolean keepRecords)
            throws IOException {
        List<T> values = new ArrayList<>(keepRecords ? Math.min(count, MAX_INITIAL_CAPACITY) : 0);
        for (int i = 0; i < count; i++) {
            T value = reader.next();
            if (keepRecords) {
                values.add(value);
            }
        }
        return List.copyOf(values);
    }
}
