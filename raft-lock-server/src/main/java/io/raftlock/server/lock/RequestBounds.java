package io.raftlock.server.lock;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;

import java.util.LinkedHashSet;
import java.util.List;

/** Validates the arguments of lock requests. */
final class RequestBounds {
    private RequestBounds() {}

    /** Whether the request's durations, mode and names form a valid combination. */
    static boolean isValidRequest(LockRequest request) {
        long maxHoldMillis = request.maxHoldMillis();
        if (request.terms().isCached()) {
            return maxHoldMillis == 0
                    && isSingleLockWithoutMinHold(request)
                    && request.mode().equals(LockMode.MUTEX);
        }
        return isDuration(maxHoldMillis)
                && (isSingleLockWithoutMinHold(request) || hasValidOptions(request));
    }

    /** Whether the extra acquire options are valid for the request. */
    static boolean areValidExtras(LockRequest request, ExtraTerms extras) {
        // HAND_OFF is a flag. Passing a lock between a client's callers requires caching it.
        long handOff = extras.get(ExtraTerm.HAND_OFF);
        long mark = extras.earlyHandOver();
        return (handOff == 0 || (handOff == 1 && request.terms().isCached()))
                && (mark == 0 || (mark == ExtraTerms.NO_TICKET && request.allowsEarlyHandOver()));
    }

    private static boolean isSingleLockWithoutMinHold(LockRequest request) {
        return request.terms().minHoldMillis() == 0 && !request.isSet();
    }

    private static boolean hasValidOptions(LockRequest request) {
        long minHoldMillis = request.terms().minHoldMillis();
        boolean isMinHoldValid =
                minHoldMillis == 0
                        || (isDuration(minHoldMillis)
                                && canBeReserved(request)
                                && (request.maxHoldMillis() == 0
                                        || minHoldMillis <= request.maxHoldMillis()));
        return isMinHoldValid && (!request.isSet() || isValidLockSet(request));
    }

    /** Whether this is a valid number of semaphore permits or a valid latch count. */
    static boolean isCount(int count) {
        return count > 0 && count <= LockMode.MAX_PERMITS;
    }

    static boolean isDuration(long millis) {
        return millis >= 0 && millis <= ProtocolLimits.MAX_HOLD_MILLIS;
    }

    private static boolean isValidLockSet(LockRequest request) {
        List<LockName> names = request.names();
        return request.mode().equals(LockMode.MUTEX)
                && names.size() <= ProtocolLimits.MAX_LOCKS_IN_SET
                && new LinkedHashSet<>(names).size() == names.size();
    }

    /**
     * Whether the hold can become a reservation, which outlives its session. Only a hold of a
     * single mutex can.
     */
    static boolean canBeReserved(LockRequest request) {
        return request.mode().equals(LockMode.MUTEX) && !request.isSet();
    }

    /** Whether this is an operator's grace period, or stands for none. */
    static boolean isGracePeriod(long millis) {
        return millis == Request.ForceRelease.UNTIL_HEARD || isDuration(millis);
    }
}
