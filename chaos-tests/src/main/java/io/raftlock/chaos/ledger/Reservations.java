package io.raftlock.chaos.ledger;

import io.raftlock.server.lock.Claim;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Works out for how long a lock stays taken without a holder: after a detach, for the rest of a
 * minimum hold, or after a cancelled take-up. Independent of the state machine, which sends no
 * notices about reservations.
 */
final class Reservations {
    /**
     * A lock that is kept from others. Times are on the cluster clock.
     *
     * @param minEndMillis end of the minimum hold, which a take-up inherits; or 0
     */
    record Reservation(long token, long endMillis, long minEndMillis) {}

    private final Map<String, Reservation> byLock = new HashMap<>();
    private final Map<Claim, Long> minEnds = new HashMap<>();
    private final Map<Claim, Reservation> takenUp = new HashMap<>();

    @Nullable Reservation of(String lock) {
        return byLock.get(lock);
    }

    void put(String lock, long token, long endMillis) {
        byLock.put(lock, new Reservation(token, endMillis, 0));
    }

    void remove(String lock) {
        byLock.remove(lock);
    }

    void granted(Claim claim, long clockMillis) {
        long minHoldMillis = claim.lock().terms().minHoldMillis();
        if (minHoldMillis != 0) {
            minEnds.merge(claim, clockMillis + minHoldMillis, Math::max);
        }
    }

    /**
     * Lets a claim inherit the minimum hold of a reservation, and restore it if it is cancelled.
     */
    void takenUp(Claim claim, Reservation reservation) {
        takenUp.put(claim, reservation);
        if (claim.lock().keepsMinHold()) {
            minEnds.merge(claim, reservation.minEndMillis(), Math::max);
        }
    }

    /**
     * Reserves the lock of a hold until that time, or to the end of its minimum hold.
     *
     * @param recordsMinEnd whether the log format passes the minimum hold on to a take-up
     */
    Reservation detached(LoggedHold hold, long untilMillis, boolean recordsMinEnd) {
        takenUp.remove(hold.claim());
        long minEndMillis = removeMinEnd(hold);
        Reservation next =
                new Reservation(
                        hold.token(),
                        Math.max(untilMillis, minEndMillis),
                        recordsMinEnd ? minEndMillis : 0);
        byLock.put(hold.lock(), next);
        return next;
    }

    /** Returns the reservation that follows a hold, or null if its lock is free. */
    @Nullable Reservation ended(LoggedHold hold, EndReason how, long clockMillis) {
        Reservation before = takenUp.remove(hold.claim());
        long minEndMillis = removeMinEnd(hold);
        Reservation next =
                how == EndReason.CANCELLED
                        ? before
                        : new Reservation(hold.token(), minEndMillis, minEndMillis);
        if (next == null || next.endMillis() <= clockMillis) {
            return null;
        }
        byLock.put(hold.lock(), next);
        return next;
    }

    private long removeMinEnd(LoggedHold hold) {
        Long minEndMillis = minEnds.remove(hold.claim());
        return minEndMillis == null ? 0 : minEndMillis;
    }
}
