package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

/**
 * A hold: a granted claim, or a reservation that keeps the lock unavailable.
 *
 * @param token the fencing token: the position of the grant in the log
 * @param sinceMillis when the hold began on the cluster clock; 0 if it is unknown
 * @param deadlineMillis the cluster time from which the leader may end the hold; 0 for never
 * @param spare the spare tokens most recently issued to the client
 * @param handover set since format 6 for a reservation or a hold that took one up; otherwise null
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
     * Creates a Redis key.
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

    /** Returns the client that set this Redis key, or null for any other hold. */
    @Nullable String keyOwner() {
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
    boolean hasUnknownUser() {
        return isCached() || claim.isProxy();
    }

    /** Returns the highest token that the holder can have. */
    public long lastToken() {
        return spare.isEmpty() ? token : spare.first() + spare.count() - 1;
    }

    Grant with(SpareTokens spareTokens) {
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
     * Returns what remains if the hold's session ends now: a reservation, or null.
     *
     * @param client as for {@link #reserved}
     */
    @Nullable Grant withoutSession(long clockMillis, @Nullable String client) {
        if (isReservation()) {
            return this;
        }
        return minEndMillis() > clockMillis ? reserved(minEndMillis(), 0, client) : null;
    }

    /** Returns a copy with the given deadline. */
    Grant until(long endMillis) {
        return new Grant(claim, token, sinceMillis, endMillis, spare, handover);
    }

    /**
     * Returns the reservation that follows this hold.
     *
     * @param client the client to charge; null before format 6, which has no handovers
     */
    Grant reserved(long untilMillis, long secret, @Nullable String client) {
        return new Grant(
                Claim.reservation(claim.lock(), secret),
                token,
                sinceMillis,
                untilMillis,
                SpareTokens.NONE,
                client == null ? null : new Handover(client, minEndMillis(), null));
    }

    /**
     * Returns a copy of this reservation that has no secret or value, and ends no later than the
     * given time.
     */
    Grant revoked(long latestMillis) {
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
    Grant takingUp(Grant reservation) {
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
    @Nullable Grant takenUp() {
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
