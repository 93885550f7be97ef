package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

/**
 * A claim that holds its lock, or a reservation, which keeps the lock from others.
 *
 * @param token the fencing token: the position of the grant in the log
 * @param sinceMillis when the hold began on the cluster clock; 0 if it is unknown
 * @param deadlineMillis from when the leader may end the hold, on the cluster clock; 0 for never
 * @param spare the newest that its client has got
 */
public record Grant(
        Claim claim, long token, long sinceMillis, long deadlineMillis, SpareTokens spare) {
    /** Makes a hold that is not cached. */
    public Grant(Claim claim, long token, long sinceMillis, long deadlineMillis) {
        this(claim, token, sinceMillis, deadlineMillis, SpareTokens.NONE);
    }

    /** Makes a hold of which is unknown when it began. */
    public Grant(Claim claim, long token, long deadlineMillis) {
        this(claim, token, 0, deadlineMillis);
    }

    /** Whether nobody has the lock, and it is kept from others. */
    public boolean isReservation() {
        return claim.isReservation();
    }

    /** Whether the lock stays with its client, which alone knows whether it is in use. */
    public boolean isCached() {
        return !spare.isEmpty() && !hasDeadline();
    }

    /** Returns the highest token that the holder can have. */
    public long lastToken() {
        return spare.isEmpty() ? token : spare.first() + spare.count() - 1;
    }

    Grant with(SpareTokens next) {
        return new Grant(claim, token, sinceMillis, deadlineMillis, next);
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
        return minHoldMillis == 0 ? 0 : sinceMillis + minHoldMillis;
    }

    /** Returns what remains if the hold's session ends now: a reservation, or null. */
    public @Nullable Grant withoutSession(long clockMillis) {
        if (isReservation()) {
            return this;
        }
        return minEndMillis() > clockMillis ? reserved(minEndMillis(), 0) : null;
    }

    /** Returns the same hold with another end. */
    Grant until(long endMillis) {
        return new Grant(claim, token, sinceMillis, endMillis, spare);
    }

    /** Returns the reservation that follows this hold. */
    Grant reserved(long untilMillis, long secret) {
        return new Grant(Claim.reservation(claim.lock(), secret), token, sinceMillis, untilMillis);
    }
}
