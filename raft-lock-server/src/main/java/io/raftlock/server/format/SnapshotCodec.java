package io.raftlock.server.format;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.lock.User;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Snapshots as bytes: a header, the sessions, the locks, and a CRC32C of all of it. Reads and
 * writes through a small buffer, so a snapshot of a million locks needs no memory beyond its
 * records.
 */
public final class SnapshotCodec {
    /** "RLOCKSNP" in ASCII. */
    private static final long MAGIC = 0x524C_4F43_4B53_4E50L;

    private static final int BUFFER_BYTES = 64 * 1024;

    /** The largest initial capacity of a list: a damaged count must not reserve memory. */
    private static final int MAX_CAPACITY = 1_024;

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
            MembershipCodec.write(out, snapshot.membership());
        } else {
            Invariant.check(
                    !snapshot.membership().isKnown() && snapshot.graceEndMillis() == 0,
                    "the membership and the grace period come with later formats");
        }
        writeSessionless(out, snapshot);
        for (SessionRecord session : snapshot.sessions()) {
            writeSession(out, snapshot.format(), session);
        }
        for (LockRecord lock : snapshot.locks()) {
            writeLock(out, snapshot.format(), lock);
        }
        out.writeChecksum();
        out.flush();
    }

    /**
     * Reads a snapshot, after which the stream must end.
     *
     * @param newest the newest format that may be read
     * @throws DamagedSnapshotException if the bytes are not a complete, unchanged snapshot, or the
     *     stream fails
     * @throws FutureFormatException if it has a later format
     */
    public static Snapshot read(InputStream stream, int newest) throws DamagedSnapshotException {
        return read(stream, newest, true);
    }

    /**
     * Checks a snapshot as {@link #read} does, but without keeping it in memory.
     *
     * @throws DamagedSnapshotException as {@link #read} does
     * @throws FutureFormatException as {@link #read} does
     */
    public static void check(InputStream stream, int newest) throws DamagedSnapshotException {
        Snapshot unused = read(stream, newest, false);
    }

    private static Snapshot read(InputStream stream, int newest, boolean isKept)
            throws DamagedSnapshotException {
        try {
            FieldReader in = new FieldReader(stream);
            if (in.readLong() != MAGIC) {
                throw new DamagedSnapshotException("it does not start like a snapshot");
            }
            int format = in.readByte();
            if (format > newest) {
                throw new FutureFormatException("the snapshot", format, newest);
            }
            Snapshot snapshot = readBody(in, format, isKept);
            in.checkChecksum();
            in.checkEnd();
            return snapshot;
        } catch (IOException unreadable) {
            throw new DamagedSnapshotException(String.valueOf(unreadable.getMessage()), unreadable);
        }
    }

    private static Snapshot readBody(FieldReader in, int format, boolean isKept)
            throws IOException {
        long appliedIndex = in.readLong();
        long clockMillis = in.readLong();
        long epochBase = in.readLong();
        int sessionCount = in.readCount();
        int lockCount = in.readCount();
        return new Snapshot(
                appliedIndex,
                clockMillis,
                epochBase,
                hasMembership(format) ? in.readLong() : 0,
                format,
                hasMembership(format) ? MembershipCodec.read(in) : Membership.UNKNOWN,
                hasKinds(format)
                        ? readList(in.readCount(), () -> UserCodec.readUser(in))
                        : List.of(),
                hasRecalls(format)
                        ? readList(in.readCount(), () -> QuotaCodec.read(in))
                        : List.of(),
                hasKinds(format)
                        ? readList(
                                in.readCount(),
                                () -> new SemaphoreLimit(in.readName(), in.readCount()))
                        : List.of(),
                hasKinds(format)
                        ? readList(
                                in.readCount(),
                                () ->
                                        new LatchRecord(
                                                in.readName(), in.readCount(), in.readCount()))
                        : List.of(),
                readList(sessionCount, () -> readSession(in, format), isKept),
                readList(lockCount, () -> readLock(in, format), isKept));
    }

    private static void writeSessionless(FieldWriter out, Snapshot snapshot) throws IOException {
        Invariant.check(
                hasRecalls(snapshot.format()) || snapshot.quotas().isEmpty(),
                "quotas come with later formats");
        if (hasKinds(snapshot.format())) {
            out.writeInt(snapshot.users().size());
            for (User user : snapshot.users()) {
                UserCodec.write(out, user);
            }
            if (hasRecalls(snapshot.format())) {
                out.writeInt(snapshot.quotas().size());
                for (Quota quota : snapshot.quotas()) {
                    QuotaCodec.write(out, quota);
                }
            }
            out.writeInt(snapshot.limits().size());
            for (SemaphoreLimit limit : snapshot.limits()) {
                out.writeName(limit.name());
                out.writeInt(limit.permits());
            }
            out.writeInt(snapshot.latches().size());
            for (LatchRecord latch : snapshot.latches()) {
                out.writeName(latch.name());
                out.writeInt(latch.count());
                out.writeInt(latch.remaining());
            }
        } else {
            Invariant.check(
                    snapshot.users().isEmpty()
                            && snapshot.limits().isEmpty()
                            && snapshot.latches().isEmpty(),
                    "users, limits and latches come with later formats");
        }
    }

    private static void writeSession(FieldWriter out, int format, SessionRecord session)
            throws IOException {
        out.writeLong(session.id().value());
        CommandCodec.writeSecret(out, session.secret());
        out.writeLong(session.ttlMillis());
        CommandCodec.writeMetadata(out, session.metadata());
        if (hasKinds(format)) {
            out.writeLong(session.user());
        } else {
            Invariant.check(session.user() == User.ANYONE.id(), "users come with later formats");
        }
        out.writeLong(session.lastCommand());
        if (hasCheckpoints(format)) {
            out.writeLong(session.deadlineMillis());
        } else {
            Invariant.check(
                    session.deadlineMillis() == 0, "TTL checkpoints come with later formats");
        }
        out.writeLong(session.answeredUpTo());
        out.writeInt(session.answers().size());
        for (SessionRecord.Answer answer : session.answers()) {
            out.writeLong(answer.number());
            OutcomeCodec.write(out, answer.outcome());
        }
        if (hasRecalls(format)) {
            out.writeInt(session.recalls().size());
            for (Recall recall : session.recalls()) {
                RecallCodec.write(out, recall);
            }
        } else {
            Invariant.check(session.recalls().isEmpty(), "recalls come with later formats");
        }
    }

    private static boolean hasRecalls(int format) {
        return format >= Snapshot.RECALLS_FORMAT;
    }

    private static boolean hasMembership(int format) {
        return format >= Snapshot.MEMBERSHIP_FORMAT;
    }

    private static boolean hasCheckpoints(int format) {
        return format >= Command.Kind.CHECKPOINT_TTL.format();
    }

    private static SessionRecord readSession(FieldReader in, int format) throws IOException {
        return new SessionRecord(
                CommandCodec.readSession(in),
                CommandCodec.readSecret(in),
                in.readLong(),
                CommandCodec.readMetadata(in),
                hasKinds(format) ? in.readLong() : User.ANYONE.id(),
                in.readLong(),
                hasCheckpoints(format) ? in.readLong() : 0,
                in.readLong(),
                readList(in.readCount(), () -> readAnswer(in)),
                hasRecalls(format)
                        ? readList(in.readCount(), () -> RecallCodec.readRecall(in))
                        : List.of());
    }

    private static SessionRecord.Answer readAnswer(FieldReader in) throws IOException {
        return new SessionRecord.Answer(in.readLong(), OutcomeCodec.read(in));
    }

    private static void writeLock(FieldWriter out, int format, LockRecord lock) throws IOException {
        out.writeName(lock.name());
        if (hasKinds(format)) {
            out.writeInt(lock.holds().size());
        } else {
            Invariant.check(lock.holds().size() == 1, "shared holds come with later formats");
        }
        for (Grant hold : lock.holds()) {
            writeClaim(out, format, lock, hold.claim());
            out.writeLong(hold.token());
            if (hasKinds(format)) {
                out.writeLong(hold.sinceMillis());
            } else {
                Invariant.check(hold.sinceMillis() == 0, "times of grants come with later formats");
            }
            out.writeLong(hold.deadlineMillis());
            if (hold.claim().lock().terms().isCached()) {
                out.writeLong(hold.spare().first());
                out.writeInt(hold.spare().count());
            }
        }
        out.writeInt(lock.waiters().size());
        for (Claim waiter : lock.waiters()) {
            writeClaim(out, format, lock, waiter);
        }
    }

    private static boolean hasKinds(int format) {
        return format >= Snapshot.KINDS_FORMAT;
    }

    private static LockRecord readLock(FieldReader in, int format) throws IOException {
        LockName name = in.readName();
        List<Grant> holds =
                readList(hasKinds(format) ? in.readCount() : 1, () -> readHold(in, format, name));
        List<Claim> waiters = readList(in.readCount(), () -> readClaim(in, format, name));
        if (holds.isEmpty() && waiters.isEmpty()) {
            throw new UnreadableException("a lock that nobody holds or waits for");
        }
        return new LockRecord(name, holds, waiters);
    }

    private static Grant readHold(FieldReader in, int format, LockName name) throws IOException {
        Claim claim = readClaim(in, format, name);
        return new Grant(
                claim,
                in.readLong(),
                hasKinds(format) ? in.readLong() : 0,
                in.readLong(),
                claim.lock().terms().isCached()
                        ? new SpareTokens(in.readLong(), in.readCount())
                        : SpareTokens.NONE);
    }

    private static void writeClaim(FieldWriter out, int format, LockRecord lock, Claim claim)
            throws IOException {
        LockRequest request = claim.lock();
        Invariant.check(request.names().contains(lock.name()), "a claim is for its lock");
        Invariant.check(
                hasRecalls(format) || !request.terms().hasCaching(),
                "cached locks come with later formats");
        if (hasKinds(format)) {
            OptionsCodec.write(out, request);
            if (request.isSet()) {
                out.writeName(request.name());
            }
        } else {
            Invariant.check(
                    request.mode().equals(LockMode.MUTEX)
                            && request.terms().equals(AcquireTerms.NONE),
                    "options of an acquire come with later formats");
        }
        out.writeLong(claim.session().value());
        out.writeLong(claim.number());
        out.writeLong(request.owner());
        out.writeLong(request.maxHoldMillis());
        out.writeText(request.metadata());
    }

    private static Claim readClaim(FieldReader in, int format, LockName lock) throws IOException {
        OptionsCodec.Options options =
                hasKinds(format) ? OptionsCodec.readWithCaching(in) : OptionsCodec.Options.NONE;
        LockName name = options.terms().others().isEmpty() ? lock : in.readName();
        return new Claim(
                CommandCodec.readSession(in),
                in.readLong(),
                new LockRequest(
                        name,
                        in.readLong(),
                        in.readLong(),
                        in.readText(),
                        options.mode(),
                        options.terms()));
    }

    private interface Read<T> {
        T next() throws IOException;
    }

    private static <T> List<T> readList(int count, Read<T> read) throws IOException {
        return readList(count, read, true);
    }

    private static <T> List<T> readList(int count, Read<T> read, boolean isKept)
            throws IOException {
        List<T> values = new ArrayList<>(isKept ? Math.min(count, MAX_CAPACITY) : 0);
        for (int at = 0; at < count; at++) {
            T value = read.next();
            if (isKept) {
                values.add(value);
            }
        }
        return List.copyOf(values);
    }
}
