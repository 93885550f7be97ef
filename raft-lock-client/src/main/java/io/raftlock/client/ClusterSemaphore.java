package io.raftlock.client;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The users' view of a semaphore.
 *
 * @param commands through which the number of permits is changed
 * @param taking returns the lock of which each hold takes that many permits
 */
record ClusterSemaphore(
        LockName lockName, int permits, Commands commands, IntFunction<DistributedLock> taking)
        implements DistributedSemaphore {

    /** Checks a number of permits that a semaphore is to have. */
    static void require(int permits) {
        if (permits < 1 || permits > LockMode.MAX_PERMITS) {
            throw new IllegalArgumentException(
                    "a semaphore has from 1 to %d permits, not %d"
                            .formatted(LockMode.MAX_PERMITS, permits));
        }
    }

    @Override
    public String name() {
        return lockName.value();
    }

    @Override
    public void resize(int newPermits) {
        require(newPermits);
        Response unused =
                commands.run(
                        lockName,
                        (session, number, answeredUpTo) ->
                                new Request.ResizeSemaphore(
                                        session, number, answeredUpTo, lockName, newPermits));
    }

    @Override
    public void resize(int newPermits, Duration lifetime) {
        require(newPermits);
        long lifetimeMillis = AcquireOptions.lifetimeMillis(lifetime);
        Response unused =
                commands.runWithLifetime(
                        lockName,
                        (session, number, answeredUpTo) ->
                                new Request.ResizeWithLifetime(
                                        session,
                                        number,
                                        answeredUpTo,
                                        lockName,
                                        newPermits,
                                        lifetimeMillis));
    }

    @Override
    public boolean resetPermits() {
        return commands.delete(lockName, LockMode.Kind.SEMAPHORE);
    }

    /** Only the cluster knows the number in force, which a resize may have raised. */
    private DistributedLock lock(int wanted) {
        if (wanted < 1 || wanted > LockMode.MAX_PERMITS) {
            throw Messages.impossiblePermits(lockName, permits, wanted);
        }
        return taking.apply(wanted);
    }

    @Override
    public LockGrant acquire(int wanted, AcquireOptions options) {
        return lock(wanted).acquire(options);
    }

    @Override
    public Optional<LockGrant> tryAcquire(int wanted, Duration longest, AcquireOptions options) {
        return lock(wanted).tryAcquire(longest, options);
    }

    @Override
    public CompletableFuture<LockGrant> acquireAsync(int wanted, AcquireOptions options) {
        return lock(wanted).acquireAsync(options);
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            int wanted, Duration longest, AcquireOptions options) {
        return lock(wanted).tryAcquireAsync(longest, options);
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[%s, %d permits]".formatted(lockName, permits);
    }
}
