package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Acquires a lock without ever waiting for the current thread itself. The client makes a thread's
 * holds reentrant, but methods that return a future hold a grant, which is not.
 */
final class Reentrancy {
    private Reentrancy() {}

    /**
     * Returns the hold for a call, or null if the call is to be skipped.
     *
     * @throws IllegalStateException if the call would wait for its own caller
     */
    static @Nullable Hold acquire(LockedMethod method, LockRequest request) {
        boolean needsGrant = method.result() == ResultKind.FUTURE;
        Hold running = Hold.blocking(request, Hold.running());
        Hold own = running != null ? running : Hold.blocking(request, Hold.retained());
        if (own != null && (own.isGrant() || needsGrant)) {
            // The caller's transaction keeps the grant of an earlier call: later calls take turns.
            if (own.isGrant()
                    && covers(own.request(), request)
                    && (running == null || own.work().isDone())) {
                return awaitWork(own, method, request) ? own.share() : null;
            }
            if (!method.skipIfTaken()) {
                throw deadlock(request);
            }
        }
        Hold permit = needsGrant ? null : idlePermit(request);
        if (permit != null) {
            return permit.share();
        }
        HeldLock lock = needsGrant ? request.acquireGrant() : request.acquireForThread();
        return lock == null ? null : new Hold(request, lock, needsGrant);
    }

    /** Returns a permit that only a transaction of this thread still keeps, or null. */
    private static @Nullable Hold idlePermit(LockRequest request) {
        return Hold.retained().stream()
                .filter(hold -> request.wantsSamePermit(hold.request()))
                .filter(hold -> !hold.isGrant() && !Hold.running().contains(hold))
                .findFirst()
                .orElse(null);
    }

    static IllegalStateException deadlock(LockRequest request) {
        return new IllegalStateException(
                ("the call would wait forever for the lock \"%s\", which its caller holds and"
                                + " cannot share with an asynchronous method; lock only the outer"
                                + " method, or make the call after the lock is released")
                        .formatted(String.join(",", request.names())));
    }

    /** Returns whether the held lock is exclusive and includes the wanted one. */
    private static boolean covers(LockRequest held, LockRequest wanted) {
        return held.isBlockedBy(held) && held.names().containsAll(wanted.names());
    }

    private static boolean awaitWork(Hold own, LockedMethod method, LockRequest request) {
        String name = String.join(",", request.names());
        Duration maxWait = method.maxWait();
        Duration wait = maxWait == null ? Duration.ofNanos(Long.MAX_VALUE) : maxWait;
        try {
            own.work().get(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException busy) {
            if (method.skipIfTaken()) {
                return false;
            }
            throw new LockNotAcquiredException(name, wait);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException(
                    "interrupted while waiting for the lock \"%s\"".formatted(name));
        } catch (ExecutionException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
