package io.raftlock.spring.boot;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * The kind of lock that a {@link Locked} method takes.
 *
 * @param permits the size of the semaphore, or 0 for a lock
 */
record LockKind(Locked.Mode mode, int permits) {

    /**
     * Parses the attributes that select the kind.
     *
     * @throws InvalidLockedException if they cannot be combined
     */
    static LockKind parse(
            Method method,
            int names,
            Locked.Mode mode,
            @Nullable String permits,
            boolean hasMinHold) {
        LockKind kind = new LockKind(mode, parsePermits(method, permits));
        if (names > ProtocolLimits.MAX_LOCKS_IN_SET) {
            throw new InvalidLockedException(
                    method,
                    "has %s names, but a set has at most %s"
                            .formatted(names, ProtocolLimits.MAX_LOCKS_IN_SET),
                    "Use fewer locks.");
        }
        List<String> used = new ArrayList<>();
        if (names > 1) {
            used.add("several names");
        }
        if (mode != Locked.Mode.EXCLUSIVE) {
            used.add("mode " + mode);
        }
        if (kind.isSemaphore()) {
            used.add("permits");
        }
        if (hasMinHold) {
            used.add("minHold");
        }
        if (used.size() > 1) {
            throw new InvalidLockedException(
                    method,
                    "has %s, which cannot be combined".formatted(String.join(" and ", used)),
                    "Keep only one of them.");
        }
        return kind;
    }

    private static int parsePermits(Method method, @Nullable String text) {
        if (text == null || !StringUtils.hasText(text)) {
            return 0;
        }
        int permits = text.strip().matches("[0-9]{1,9}") ? Integer.parseInt(text.strip()) : 0;
        if (permits < 1 || permits > LockMode.MAX_PERMITS) {
            throw new InvalidLockedException(
                    method,
                    "has permits = \"%s\", which is not a number from 1 to %s"
                            .formatted(text, LockMode.MAX_PERMITS),
                    "Specify how many calls may run at once, as in permits = \"3\".");
        }
        return permits;
    }

    boolean isSemaphore() {
        return permits > 0;
    }

    /** Returns whether a holder is the only one. */
    boolean isExclusive() {
        return mode != Locked.Mode.READ && permits <= 1;
    }

    /** Returns the lock of these names; not for a semaphore. */
    DistributedLock lock(RaftLockClient client, List<String> names) {
        String first = names.get(0);
        return switch (mode) {
            case READ -> client.readWriteLock(first).readLock();
            case WRITE -> client.readWriteLock(first).writeLock();
            case EXCLUSIVE ->
                    names.size() == 1
                            ? client.lock(first)
                            : client.lockSet(names.toArray(String[]::new));
        };
    }
}
