package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * A hold on a lock: either a granted {@link Claim} or a <i>reservation</i>, which keeps the lock
 * unavailable without a session. A session <i>takes up</i> a reservation by replacing it with a
 * hold of its own.
 *
 * @param token the fencing token, derived from the position of the grant in the log, or from the
 *     claim's {@linkplain Tickets ticket}
 * @param sinceMillis when the hold began on the cluster clock; 0 if it is unknown
 * @param deadlineMillis the cluster time from which the leader may end the hold; 0 for never
 * @param spare the range of fencing tokens most recently issued to the client for reacquiring a
 *     cached lock
 * @param handover the extra state of a reservation, or of a hold that replaced one; null for other
 *     holds, and if the cluster's log format is older than version 6
 */
public record Grant(
        Claim claim,
        long token,
        long sinceMillis,
        long deadlineMillis,
        SpareTokens spare,
        @Nullable Handover handover) {

    /** Creates a hold without a {@link Handover}. */
    public Grant(
            Claim claim, long token, long sinceMillis, long deadlineMillis, SpareTokens spare) {
        this(claim, token, sinceMillis, deadlineMillis, spare, null);
    }

    /** Creates a hold that is not cached. */
    public Grant(Claim claim, long token, long sinceMillis, long deadlineMillis) {
        this(claim, token, sinceMillis, deadlineMillis, SpareTokens.NONE);
    }

    /** Creates a hold whose start time is unknown. */
    public Grant(Claim claim, long token, long deadlineMillis) {
        this(claim, token, 0, deadlineMillis);
    }

    /**
     * Creates the reservation that represents a Redis key.
     *
     * @param client the client whose quota it counts against
     */
    static Grant key(
            LockName name,
            long token,
            long sinceMillis,
            long endMillis,
            String client,
            Bytes value) {
        return new Grant(
                Claim.key(name),
                token,
                sinceMillis,
                endMillis,
                SpareTokens.NONE,
                Handover.ofKey(client, value));
    }

    /** Returns the value of a Redis key, or null for any other hold. */
    @Nullable Bytes value() {
        return handover == null ? null : handover.value();
    }

    /** Returns the count of a reentrant Redis key, or 0 for any other hold. */
    int count() {
        return handover == null ? 0 : handover.count();
    }

    /** Returns a copy of this Redis key with another count. */
    Grant withCount(int count) {
        return new Grant(
                claim,
                token,
                sinceMillis,
                deadlineMillis,
                spare,
                Objects.requireNonNull(handover).withCount(count));
    }

    /** Returns the client that created this Redis key, or null for any other hold. */
    @Nullable String keyCreator() {
        return handover == null || handover.value() == null ? null : handover.client();
    }

    /** Whether this is a reservation: a hold without a session. */
    public boolean isReservation() {
        return claim.isReservation();
    }

    /** Whether the client caches the lock. If so, only the client knows whether it is in use. */
    public boolean isCached() {
        return !spare.isEmpty() && !hasDeadline();
    }

    /** Whether the lock may be in use by an owner other than the one in the claim. */
    boolean mayBeUsedByOtherOwner() {
        return isCached() || claim.isProxy();
    }

    /** Returns the highest token that the holder can have. */
    public long lastToken() {
        return spare.isEmpty() ? token : spare.first() + spare.count() - 1;
    }

    Grant withSpareTokens(SpareTokens spareTokens) {
        return new Grant(claim, token, sinceMillis, deadlineMillis, spareTokens, handover);
    }

    boolean hasDeadline() {
        return deadlineMillis != 0;
    }

    boolean isExpired(long clockMillis) {
        return hasDeadline() && deadlineMillis <= clockMillis;
    }

    /**
     * Returns the cluster time until which the lock stays unavailable even if it is released, or 0
     * if there is no such minimum hold.
     */
    long minEndMillis() {
        long minHoldMillis = claim.lock().terms().minHoldMillis();
        return Math.max(
                minHoldMillis == 0 ? 0 : sinceMillis + minHoldMillis,
                handover == null ? 0 : handover.minEndMillis());
    }

    /**
     * Returns the reservation that would remain if the hold's session ended now, or null if none
     * would.
     *
     * @param client as for {@link #toReservation}
     */
    @Nullable Grant remainingReservation(long clockMillis, @Nullable String client) {
        if (isReservation()) {
            return this;
        }
        return minEndMillis() > clockMillis ? toReservation(minEndMillis(), 0, client) : null;
    }

    /**
     * Returns an upper bound on the time for which this hold, or the reservation that it has taken
     * up, was given the lock without a session. Returns 0 for a Redis key.
     */
    long reservedMillis() {
        if (isReservation()) {
            return value() == null ? Math.max(0, deadlineMillis - sinceMillis) : 0;
        }
        Grant replaced = replacedReservation();
        return Math.max(
                claim.lock().terms().minHoldMillis(),
                replaced == null ? 0 : replaced.reservedMillis());
    }

    /** Returns a copy with the given deadline. */
    Grant withDeadline(long endMillis) {
        return new Grant(claim, token, sinceMillis, endMillis, spare, handover);
    }

    /**
     * Returns a reservation that replaces this hold and keeps its fencing token.
     *
     * @param client the client whose quota the reservation counts against; null before log format
     *     6, which does not record it
     */
    Grant toReservation(long untilMillis, long secret, @Nullable String client) {
        return new Grant(
                Claim.reservation(claim.lock(), secret),
                token,
                sinceMillis,
                untilMillis,
                SpareTokens.NONE,
                client == null ? null : new Handover(client, minEndMillis(), null));
    }

    /**
     * Returns this reservation as it is after a forced release: it has no secret or value, and ends
     * no later than the given time.
     */
    Grant asRevoked(long latestMillis) {
        return new Grant(
                Claim.reservation(claim.lock(), 0),
                token,
                sinceMillis,
                hasDeadline() ? Math.min(deadlineMillis, latestMillis) : latestMillis,
                spare,
                handover == null
                        ? null
                        : new Handover(handover.client(), handover.minEndMillis(), null));
    }

    /** Returns a copy of this hold that records the reservation it takes up. */
    Grant withReplacedReservation(Grant reservation) {
        return new Grant(
                claim,
                token,
                sinceMillis,
                deadlineMillis,
                spare,
                new Handover(
                        "",
                        claim.lock().keepsMinHold() ? reservation.minEndMillis() : 0,
                        reservation));
    }

    /** Returns the reservation that this hold has replaced, or null. */
    @Nullable Grant replacedReservation() {
        return handover == null ? null : handover.takenUp();
    }

    /** Returns this reservation as a stored entry. */
    StoredEntry toEntry() {
        return new StoredEntry(
                claim.name(),
                StoredEntry.Kind.RESERVATION,
                handover == null ? "" : handover.client(),
                1,
                0,
                deadlineMillis);
    }
}
