package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.calls.Calls;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.StoredSummary;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A handle to a semaphore in the cluster.
 *
 * @param permits the <i>declared</i> number of permits, which the caller gave when it created this
 *     handle. A resize overrides it
 */
record ClusterSemaphore(LockName lockName, int permits, Calls calls, Locks locks)
        implements DistributedSemaphore {

    /** Checks that the number of permits is within bounds. */
    static void checkPermits(int permits) {
        if (permits < 1 || permits > LockMode.MAX_PERMITS) {
            throw new IllegalArgumentException(
                    "a semaphore must have from 1 to %s permits, not %s"
                            .formatted(LockMode.MAX_PERMITS, permits));
        }
    }

    @Override
    public String name() {
        return lockName.value();
    }

    @Override
    public void resize(int newPermits) {
        sendResize(newPermits, 0);
    }

    @Override
    public void resize(int newPermits, Duration lifetime) {
        sendResize(newPermits, Durations.lifetimeMillis(lifetime));
    }

    private void sendResize(int newPermits, long lifetimeMillis) {
        checkPermits(newPermits);
        Response _ =
                calls.commands()
                        .run(
                                lockName,
                                (session, requestNumber, answeredUpTo) ->
                                        new Request.ResizeSemaphore(
                                                session,
                                                requestNumber,
                                                answeredUpTo,
                                                lockName,
                                                newPermits,
                                                lifetimeMillis));
    }

    @Override
    public boolean resetPermits() {
        return calls.commands().delete(lockName, LockMode.Kind.SEMAPHORE);
    }

    @Override
    public int permitsInForce() {
        return detailsIfInUse()
                .map(Response.LockDetails::limit)
                .orElseGet(this::permitsWhileUnused);
    }

    @Override
    public int availablePermits() {
        return detailsIfInUse()
                .map(ClusterSemaphore::available)
                .orElseGet(this::permitsWhileUnused);
    }

    private static int available(Response.LockDetails lock) {
        int listedPermits = lock.holders().stream().mapToInt(LockParty::permits).sum();
        // The list of holders may be truncated. Each omitted holder has at least one permit.
        int unlistedHolders = lock.holderCount() - lock.holders().size();
        return Math.max(0, lock.limit() - listedPermits - unlistedHolders);
    }

    private Optional<Response.LockDetails> detailsIfInUse() {
        Optional<Response.LockDetails> lock =
                calls.queries()
                        .inspect(
                                lockName,
                                new Request.DescribeLock(lockName),
                                Response.LockDetails.class);
        if (lock.isPresent() && lock.get().lockKind() != LockMode.Kind.SEMAPHORE) {
            throw ApiAccess.get()
                    .refused(
                            RefusalCode.WRONG_KIND,
                            "the name \"%s\" is in use by a lock that is not a semaphore"
                                    .formatted(lockName));
        }
        return lock;
    }

    /**
     * Returns the number of permits stored by a resize, or else the declared number. The cluster
     * lists stored entries by prefix, in name order. An exact match sorts first, so the first page
     * is enough.
     */
    private int permitsWhileUnused() {
        Request request = new Request.ListStored("", lockName.value(), "", 1);
        return calls.queries().inspect(lockName, request, Response.Stored.class).stream()
                .flatMap(page -> page.entries().stream())
                .filter(
                        entry ->
                                entry.name().equals(lockName)
                                        && entry.kind() == StoredSummary.Kind.SEMAPHORE)
                .mapToInt(StoredSummary::count)
                .findFirst()
                .orElse(permits);
    }

    /**
     * Returns a lock that takes the given number of permits. The request may exceed the declared
     * size of the semaphore, since only the cluster knows whether it was resized.
     */
    private DistributedLock lock(int requestedPermits) {
        if (requestedPermits < 1 || requestedPermits > LockMode.MAX_PERMITS) {
            throw Errors.impossiblePermits(lockName, permits, requestedPermits);
        }
        return locks.lock(lockName, LockMode.semaphore(requestedPermits, permits));
    }

    @Override
    public LockGrant acquire(int requestedPermits, AcquireOptions options) {
        return lock(requestedPermits).acquire(options);
    }

    @Override
    public Optional<LockGrant> tryAcquire(
            int requestedPermits, Duration maxWait, AcquireOptions options) {
        return lock(requestedPermits).tryAcquire(maxWait, options);
    }

    @Override
    public CompletableFuture<LockGrant> acquireAsync(int requestedPermits, AcquireOptions options) {
        return lock(requestedPermits).acquireAsync(options);
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            int requestedPermits, Duration maxWait, AcquireOptions options) {
        return lock(requestedPermits).tryAcquireAsync(maxWait, options);
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[%s, %s permits]".formatted(lockName, permits);
    }
}
