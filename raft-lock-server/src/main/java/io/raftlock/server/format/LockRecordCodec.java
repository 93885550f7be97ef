package io.raftlock.server.format;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Handover;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.SpareTokens;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes the locks of one snapshot. An instance makes a single pass over them, in
 * order.
 *
 * <p>A {@link Claim} is an acquire that holds or waits for a lock. The claim of a lock set appears
 * in the record of each lock in the set. Since format 6 ({@link Snapshot#LIFETIMES_FORMAT}), only
 * the first of these records contains the full claim. In every format the claim is decoded into a
 * single object, so that the set's names are not duplicated in memory for each lock.
 *
 * <p>A {@link Handover} is the extra state of a reservation (a hold without a session), or of a
 * hold that has replaced a reservation.
 *
 * <p>Each format constant in {@link Snapshot} is named after one of the features that the format
 * added, so a field may depend on a format whose name seems unrelated to it.
 */
final class LockRecordCodec {
    /** Written instead of a claim's options to refer to a set in an earlier record. */
    private static final int SET_BACK_REFERENCE = 0xFF;

    /** Since format 9, this and the floor may precede the number of waiters. Few locks have one. */
    private static final int FLOOR_FOLLOWS = Integer.MAX_VALUE;

    private static final int NO_HANDOVER = 0;
    private static final int HANDOVER = 1;
    private static final int HANDOVER_WITH_RESERVATION = 2;
    private static final int HANDOVER_WITH_VALUE = 3;
    private static final int HANDOVER_WITH_COUNT = 4;

    private record ClaimId(SessionId session, long number) implements Comparable<ClaimId> {
        @Override
        public int compareTo(ClaimId other) {
            int bySession = session.compareTo(other.session);
            return bySession == 0 ? Long.compare(number, other.number) : bySession;
        }
    }

    /** The claim of a lock set, and the number of later records in which the claim appears. */
    private record PendingSet(Claim claim, int recordsLeft) {}

    private final int format;
    private final Map<ClaimId, PendingSet> pendingSets = new HashMap<>();

    LockRecordCodec(int format) {
        this.format = format;
    }

    private boolean isFormatAtLeast(int minFormat) {
        return format >= minFormat;
    }

    /**
     * Counts an occurrence of a lock set, and returns the claim from its first record; null if no
     * earlier record contains the set.
     */
    private @Nullable Claim trackSet(ClaimId claimId) {
        PendingSet known = pendingSets.remove(claimId);
        if (known != null && known.recordsLeft() > 1) {
            pendingSets.put(claimId, new PendingSet(known.claim(), known.recordsLeft() - 1));
        }
        return known == null ? null : known.claim();
    }

    /**
     * Counts an occurrence of a claim, and returns the earlier instance if the claim is a lock set
     * from an earlier record; otherwise null.
     */
    private @Nullable Claim trackSet(Claim claim) {
        if (!claim.lock().isSet()) {
            return null;
        }
        ClaimId claimId = new ClaimId(claim.session(), claim.number());
        Claim known = trackSet(claimId);
        if (known == null) {
            int otherLockCount = claim.lock().terms().others().size();
            pendingSets.put(claimId, new PendingSet(claim, otherLockCount));
        }
        return known;
    }

    // -- writing

    void write(FieldWriter out, LockRecord lock) throws IOException {
        out.writeName(lock.name());
        if (isFormatAtLeast(Snapshot.KINDS_FORMAT)) {
            out.writeInt(lock.holds().size());
        } else {
            Invariant.check(lock.holds().size() == 1, "shared holds require a newer format");
        }
        for (Grant hold : lock.holds()) {
            writeHold(out, lock.name(), hold);
        }
        if (lock.floor() != 0) {
            out.writeInt(FLOOR_FOLLOWS);
            out.writeLong(lock.floor());
        }
        out.writeList(lock.waiters(), waiter -> writeClaim(out, lock.name(), waiter));
        if (isFormatAtLeast(Snapshot.LIFETIMES_FORMAT)
                && lock.mode().kind() == LockMode.Kind.SEMAPHORE) {
            out.writeInt(lock.inheritedLimit());
        }
    }

    private void writeHold(FieldWriter out, LockName lock, Grant hold) throws IOException {
        writeClaim(out, lock, hold.claim());
        out.writeLong(hold.token());
        if (isFormatAtLeast(Snapshot.KINDS_FORMAT)) {
            out.writeLong(hold.sinceMillis());
        } else {
            Invariant.check(hold.sinceMillis() == 0, "grant times require a newer format");
        }
        out.writeLong(hold.deadlineMillis());
        if (hold.claim().lock().terms().isCached()) {
            // The range of spare tokens, with which the client reacquires its cached lock locally.
            out.writeLong(hold.spare().first());
            out.writeInt(hold.spare().count());
        }
        if (isFormatAtLeast(Snapshot.LIFETIMES_FORMAT)) {
            writeHandover(out, lock, hold.handover());
        } else {
            Invariant.check(hold.handover() == null, "handovers require a newer format");
        }
    }

    private void writeHandover(FieldWriter out, LockName lock, @Nullable Handover handover)
            throws IOException {
        if (handover == null) {
            out.writeByte(NO_HANDOVER);
            return;
        }
        // Only a Redis key has a value.
        if (handover.value() != null) {
            out.writeByte(handover.count() == 0 ? HANDOVER_WITH_VALUE : HANDOVER_WITH_COUNT);
            out.writeText(handover.client());
            out.writeValue(handover.value());
            if (handover.count() > 0) {
                Invariant.check(
                        isFormatAtLeast(Snapshot.DISCARDS_FORMAT), "counts require a newer format");
                out.writeInt(handover.count());
            }
            return;
        }
        Grant replacedReservation = handover.takenUp();
        out.writeByte(replacedReservation == null ? HANDOVER : HANDOVER_WITH_RESERVATION);
        out.writeText(handover.client());
        out.writeLong(handover.minEndMillis());
        if (replacedReservation != null) {
            writeHold(out, lock, replacedReservation);
        }
    }

    private void writeClaim(FieldWriter out, LockName lock, Claim claim) throws IOException {
        LockRequest request = claim.lock();
        Invariant.check(request.names().contains(lock), "a claim must name its lock");
        Invariant.check(
                isFormatAtLeast(Snapshot.RECALLS_FORMAT) || !request.terms().hasCaching(),
                "cached locks require a newer format");
        boolean isAlreadyWritten =
                isFormatAtLeast(Snapshot.LIFETIMES_FORMAT) && trackSet(claim) != null;
        if (isAlreadyWritten) {
            out.writeByte(SET_BACK_REFERENCE);
        } else if (isFormatAtLeast(Snapshot.KINDS_FORMAT)) {
            OptionsCodec.write(out, request, claim.extras());
            if (request.isSet()) {
                out.writeName(request.name());
            }
        } else {
            Invariant.check(
                    request.mode().equals(LockMode.MUTEX)
                            && request.terms().equals(AcquireTerms.NONE),
                    "acquire options require a newer format");
        }
        out.writeLong(claim.session().value());
        out.writeLong(claim.number());
        if (!isAlreadyWritten) {
            out.writeLong(request.owner());
            out.writeLong(request.maxHoldMillis());
            out.writeText(request.metadata());
        }
    }

    // -- reading

    LockRecord read(FieldReader in) throws IOException {
        LockName name = in.readName();
        List<Grant> holds =
                SnapshotCodec.readList(
                        isFormatAtLeast(Snapshot.KINDS_FORMAT) ? in.readCount() : 1,
                        () -> readHold(in, name, /* isReplacedReservation= */ false));
        int waiterCount = in.readCount();
        long floor = 0;
        if (waiterCount == FLOOR_FOLLOWS && isFormatAtLeast(Snapshot.SAFE_DEFAULTS_FORMAT)) {
            floor = in.readLong();
            waiterCount = in.readCount();
        }

        List<Claim> waiters = SnapshotCodec.readList(waiterCount, () -> readClaim(in, name));
        if (holds.isEmpty() && waiters.isEmpty()) {
            throw new UnreadableException("a lock that nobody holds or waits for");
        }
        LockRequest firstRequest = (holds.isEmpty() ? waiters.get(0) : holds.get(0).claim()).lock();
        // Reuse the claim's instance, to avoid a second copy of each name in a set.
        LockName sharedName =
                firstRequest.names().stream()
                        .filter(name::equals)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new UnreadableException(
                                                "a lock's record contains another lock's claim"));
        boolean hasLimit =
                isFormatAtLeast(Snapshot.LIFETIMES_FORMAT)
                        && firstRequest.mode().kind() == LockMode.Kind.SEMAPHORE;
        return new LockRecord(sharedName, holds, waiters, hasLimit ? in.readCount() : 0, floor);
    }

    private Grant readHold(FieldReader in, LockName lock, boolean isReplacedReservation)
            throws IOException {
        Claim claim = readClaim(in, lock);
        return new Grant(
                claim,
                in.readLong(),
                isFormatAtLeast(Snapshot.KINDS_FORMAT) ? in.readLong() : 0,
                in.readLong(),
                claim.lock().terms().isCached()
                        ? new SpareTokens(in.readLong(), in.readCount())
                        : SpareTokens.NONE,
                isFormatAtLeast(Snapshot.LIFETIMES_FORMAT)
                        ? readHandover(in, lock, isReplacedReservation)
                        : null);
    }

    private @Nullable Handover readHandover(
            FieldReader in, LockName lock, boolean isReplacedReservation) throws IOException {
        int kind = in.readByte();
        if (kind == HANDOVER_WITH_VALUE && !isReplacedReservation) {
            return Handover.ofKey(in.readSharedText(), in.readValue());
        }
        if (kind == HANDOVER_WITH_COUNT
                && !isReplacedReservation
                && isFormatAtLeast(Snapshot.DISCARDS_FORMAT)) {
            return Handover.ofKey(in.readSharedText(), in.readValue()).withCount(in.readCount());
        }
        if (kind > (isReplacedReservation ? HANDOVER : HANDOVER_WITH_RESERVATION)) {
            throw new UnreadableException("unknown kind of handover " + kind);
        }
        return kind == NO_HANDOVER
                ? null
                : new Handover(
                        in.readSharedText(),
                        in.readLong(),
                        kind == HANDOVER
                                ? null
                                : readHold(in, lock, /* isReplacedReservation= */ true));
    }

    private Claim readClaim(FieldReader in, LockName lock) throws IOException {
        int flags = isFormatAtLeast(Snapshot.KINDS_FORMAT) ? in.readByte() : 0;
        if (flags == SET_BACK_REFERENCE && isFormatAtLeast(Snapshot.LIFETIMES_FORMAT)) {
            Claim known = trackSet(new ClaimId(in.readSession(), in.readLong()));
            if (known == null) {
                throw new UnreadableException("back reference to an unknown lock set");
            }
            return known;
        }
        OptionsCodec.Options options = OptionsCodec.readWithCaching(in, flags);
        boolean isLockSet = !options.terms().others().isEmpty();
        LockName name = isLockSet ? in.readName() : lock;
        Claim claim =
                new Claim(
                        in.readSession(),
                        in.readLong(),
                        new LockRequest(
                                name,
                                in.readLong(),
                                in.readLong(),
                                in.readText(),
                                options.mode(),
                                options.terms()),
                        options.extras());
        Claim known = trackSet(claim);
        return known == null ? claim : known;
    }
}
