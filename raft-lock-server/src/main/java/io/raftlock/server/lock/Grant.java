package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

/**
 * A claim that holds its lock, or a reservation, which keeps the lock from others.
 *
 * @param token the fencing token: the position of the grant in the log
 * @param sinceMillis when the hold began on the cluster clock; 0 if it is unknown
 * @param deadlineMillis from when the leader may end the hold, on the cluster clock; 0 for never
 * @param spare the newest that its client has got
 * @param handover of a reservation or a hold that took one up, since format 6; otherwise null
 */
public record Grant(
        Claim claim,
        long token,
        long sinceMillis,
        long deadlineMillis,
        SpareTokens spare,
        @Nullable Handover handover) {

    /** Makes a hold that has not passed through a reservation. */
    public Grant(
            Claim claim, long token, long sinceMillis, long deadlineMillis, SpareTokens spare) {
        this(claim, token, sinceMillis, deadlineMillis, spare, null);
    }

    /** Makes a hold that is not cached. */
    public Grant(Claim claim, long token, long sinceMillis, long deadlineMillis) {
        this(claim, token, sinceMillis, deadlineMillis, SpareTokens.NONE);
    }

    /** Makes a hold of which is unknown when it began. */
    public Grant(Claim claim, long token, long deadlineMillis) {
        this(claim, token, 0, deadlineMillis);
    }

    /**
     * Makes a key of the Redis port.
     *
     * @param client that is charged for it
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

    /** Returns the value of a key, or null for any other hold. */
    @Nullable Bytes value() {
        return handover == null ? null : handover.value();
    }

    /** Returns the client that has set a key, or null for any other hold. */
    @Nullable String keyOwner() {
        return handover == null || handover.value() == null ? null : handover.client();
    }

    /** Whether nobody has the lock, and it is kept from others. */
    public boolean isReservation() {
        return claim.isReservation();
    }

    /** Whether the lock stays with its client, which alone knows whether it is in use. */
    public boolean isCached() {
        return !spare.isEmpty() && !hasDeadline();
    }

    /** Whether the owner that the cluster knows need not be the one that uses the lock. */
    boolean hasUnknownUser() {
        return isCached() || claim.isProxy();
    }

    /** Returns the highest token that the holder can have. */
    public long lastToken() {
        return spare.isEmpty() ? token : spare.first() + spare.count() - 1;
    }

    Grant with(SpareTokens next) {
        return new Grant(claim, token, sinceMillis, deadlineMillis, next, handover);
    }

    boolean hasDeadline() {
        return deadlineMillis != 0;
    }

    boolean isExpired(long clockMillis) {
        return hasDeadline() && deadlineMillis <= clockMillis;
    }

    /** Returns until when the lock stays taken at least, or 0. */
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

    /** Returns the same hold with another end. */
    Grant until(long endMillis) {
        return new Grant(claim, token, sinceMillis, endMillis, spare, handover);
    }

    /**
     * Returns the reservation that follows this hold.
     *
     * @param client that is charged for it; null before format 6, which has no handovers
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

    /** Returns this reservation without its secret or value, and with that end at the latest. */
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

    /** Returns this hold as the one that replaces the reservation. */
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

    /** Returns this reservation as lists show it. */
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
