package io.raftlock.server.lock;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;

import java.util.LinkedHashSet;
import java.util.List;

/** Validates the arguments of lock requests. */
final class RequestBounds {
    private RequestBounds() {}

    /** Whether the request's durations, mode and names form a valid combination. */
    static boolean isValidRequest(LockRequest lock) {
        long maxHoldMillis = lock.maxHoldMillis();
        if (lock.terms().isCached()) {
            return maxHoldMillis == 0
                    && isSingleLockWithoutMinHold(lock)
                    && lock.mode().equals(LockMode.MUTEX);
        }
        return isDuration(maxHoldMillis)
                && (isSingleLockWithoutMinHold(lock) || hasValidOptions(lock));
    }

    /** Whether the extra acquire options are valid for the request. */
    static boolean areValidExtras(LockRequest lock, ExtraTerms extras) {
        long handOff = extras.get(ExtraTerm.HAND_OFF);
        return handOff == 0 || (handOff == 1 && lock.terms().isCached());
    }

    private static boolean isSingleLockWithoutMinHold(LockRequest lock) {
        return lock.terms().minHoldMillis() == 0 && !lock.isSet();
    }

    private static boolean hasValidOptions(LockRequest lock) {
        long minHoldMillis = lock.terms().minHoldMillis();
        boolean isMinHoldValid =
                minHoldMillis == 0
                        || (isDuration(minHoldMillis)
                                && canBeReserved(lock)
                                && (lock.maxHoldMillis() == 0
                                        || minHoldMillis <= lock.maxHoldMillis()));
        return isMinHoldValid && (!lock.isSet() || isValidLockSet(lock));
    }

    /** Whether this is a valid number of semaphore permits or a valid latch count. */
    static boolean isCount(int count) {
        return count > 0 && count <= LockMode.MAX_PERMITS;
    }

    static boolean isDuration(long millis) {
        return millis >= 0 && millis <= ProtocolLimits.MAX_HOLD_MILLIS;
    }

    private static boolean isValidLockSet(LockRequest lock) {
        List<LockName> names = lock.names();
        return lock.mode().equals(LockMode.MUTEX)
                && names.size() <= ProtocolLimits.MAX_LOCKS_IN_SET
                && new LinkedHashSet<>(names).size() == names.size();
    }

    /**
     * Whether the hold can become a reservation, which outlives its session. Only a hold of a
     * single mutex can.
     */
    static boolean canBeReserved(LockRequest lock) {
        return lock.mode().equals(LockMode.MUTEX) && !lock.isSet();
    }
}
