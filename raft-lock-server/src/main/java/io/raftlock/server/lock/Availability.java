package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

/** Decides whether a new claim can be granted or queued in the current state. */
final class Availability {
    private final Locks locks;

    Availability(Locks locks) {
        this.locks = locks;
    }

    /** Returns why the claim can neither hold its locks nor wait for them, or null if it can. */
    @Nullable ErrorCode refusalFor(Claim claim) {
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (locks.latches().has(name) && claim.lock().mode().kind() != LockMode.Kind.LATCH) {
                return ErrorCode.WRONG_KIND;
            }
            ErrorCode refusal =
                    lock == null ? null : lock.refusalFor(claim, locks.limits().has(name));
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /**
     * Whether the request is for a single mutex, not a lock set, and its name is not in use. This
     * is the common case.
     */
    boolean isUncontended(LockRequest request) {
        return request.mode().kind() == LockMode.Kind.MUTEX
                && !request.isSet()
                && locks.find(request.name()) == null
                && !locks.latches().has(request.name());
    }

    /** Whether the claim can hold all its locks now. */
    boolean admits(Claim claim) {
        LockMode mode = claim.lock().mode();
        for (LockName name : claim.names()) {
            Lock lock = locks.find(name);
            if (lock == null ? mode.permits() > locks.limitOf(name, mode) : !lock.admits(claim)) {
                return false;
            }
        }
        return true;
    }

    /** Whether any of the claim's locks has a full queue. */
    boolean isFull(Claim claim) {
        return claim.names().stream()
                .map(locks::find)
                .anyMatch(lock -> lock != null && lock.isFull());
    }
}
