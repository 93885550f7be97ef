package io.raftlock.client.internal.calls;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Counts the <i>claims</i> on the grant of an asynchronous acquire: the stages and callers that
 * have received it or still may. When the last claim is withdrawn, nobody could ever release the
 * grant, so the acquire is undone. For use by any thread.
 */
final class GrantDelivery {
    private final CompletableFuture<?> acquire;
    private volatile @Nullable HeldGrant grant;

    // Guarded by this.
    private long claims;
    private boolean isUndone;

    GrantDelivery(CompletableFuture<?> acquire) {
        this.acquire = acquire;
    }

    synchronized void addClaims(int count) {
        claims += count;
    }

    /**
     * Called just before the acquire completes with the grant.
     *
     * @param dependents how many stages wait for it. Those without a claim belong to other futures,
     *     whose functions cannot be watched
     */
    synchronized void arrived(HeldGrant newGrant, int dependents) {
        grant = newGrant;
        claims = Math.max(claims, dependents);
    }

    /** Withdraws the claim of a stage that has ended without calling its function. */
    void withdraw() {
        synchronized (this) {
            if (--claims > 0 || isUndone) {
                return;
            }
            isUndone = true;
        }
        if (acquire.cancel(false)) {
            return;
        }
        HeldGrant unwanted = grant;
        if (unwanted != null) {
            acquire.obtrudeException(undone());
            unwanted.discard();
        }
    }

    /** Calls the function of a stage that has a claim with the acquire's value. */
    <R extends @Nullable Object> R receive(Supplier<R> function) {
        HeldGrant received = grant;
        if (received == null) {
            return function.get();
        }
        synchronized (this) {
            if (isUndone) {
                throw undone();
            }
        }
        received.setWorker(Thread.currentThread());
        try {
            return function.get();
        } finally {
            received.setWorker(null);
        }
    }

    static CancellationException undone() {
        return new CancellationException(
                "the lock was released, because the stages that were to receive its grant had ended");
    }
}
