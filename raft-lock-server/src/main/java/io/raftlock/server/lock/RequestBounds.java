package io.raftlock.server.lock;

import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;

import java.util.LinkedHashSet;
import java.util.List;

/** What an acquire can ask for. */
final class RequestBounds {
    private RequestBounds() {}

    /** Whether there are holds like the one that is asked for. */
    static boolean hold(LockRequest lock) {
        long maxHoldMillis = lock.maxHoldMillis();
        if (lock.terms().isCached()) {
            return maxHoldMillis == 0 && isUsual(lock) && lock.mode().equals(LockMode.MUTEX);
        }
        return isDuration(maxHoldMillis) && (isUsual(lock) || hasValidTerms(lock));
    }

    /** Whether the extra terms suit the lock. */
    static boolean extras(LockRequest lock, ExtraTerms extras) {
        long handOff = extras.get(ExtraTerm.HAND_OFF);
        return handOff == 0 || (handOff == 1 && lock.terms().isCached());
    }

    private static boolean isUsual(LockRequest lock) {
        return lock.terms().minHoldMillis() == 0 && !lock.isSet();
    }

    private static boolean hasValidTerms(LockRequest lock) {
        long minHoldMillis = lock.terms().minHoldMillis();
        boolean isMinValid =
                minHoldMillis == 0
                        || (isDuration(minHoldMillis)
                                && canBeReserved(lock)
                                && (lock.maxHoldMillis() == 0
                                        || minHoldMillis <= lock.maxHoldMillis()));
        return isMinValid && (!lock.isSet() || isValidSet(lock));
    }

    /** Whether a semaphore can have so many permits, or a latch such a count. */
    static boolean isCount(int count) {
        return count > 0 && count <= LockMode.MAX_PERMITS;
    }

    static boolean isDuration(long millis) {
        return millis >= 0 && millis <= ProtocolLimits.MAX_HOLD_MILLIS;
    }

    private static boolean isValidSet(LockRequest lock) {
        List<LockName> names = lock.names();
        return lock.mode().equals(LockMode.MUTEX)
                && names.size() <= ProtocolLimits.MAX_LOCKS_IN_SET
                && new LinkedHashSet<>(names).size() == names.size();
    }

    /** Whether the lock can stay taken when its hold has ended. Only a single mutex can. */
    static boolean canBeReserved(LockRequest lock) {
        return lock.mode().equals(LockMode.MUTEX) && !lock.isSet();
    }
}
