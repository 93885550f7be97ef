package io.raftlock.cli.run;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.server.ExitCode;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Acquires a lock and runs a command under it. The caller frees the lock by closing its client.
 *
 * @param ttl of the client's session
 */
public record LockedRun(
        DistributedLock lock, AcquireOptions options, Duration ttl, RunListener listener) {
    /** What shells add to the number of a signal. */
    private static final int SIGNALLED = 128;

    /**
     * Returns the exit code for this process.
     *
     * @param wait for the lock; null for no limit
     * @throws IOException if this machine cannot start or watch processes
     */
    public int run(List<String> command, @Nullable Duration wait)
            throws IOException, InterruptedException {
        try (Signals signals = new Signals();
                Watchdog watchdog = Watchdog.start()) {
            CompletableFuture<Optional<LockGrant>> acquire = acquire(wait);
            do {
                Optional<Signals.Caught> signal = signals.await(Supervisor.TICK);
                if (signal.isPresent()) {
                    return SIGNALLED + signal.get().number();
                }
            } while (!acquire.isDone() || acquire.join().filter(this::awaitsRenewal).isPresent());
            Optional<LockGrant> grant = acquire.join().filter(LockGrant::isHeld);
            if (grant.isEmpty()) {
                listener.notAcquired();
                return ExitCode.NOT_ACQUIRED;
            }
            return new Supervisor(grant.get(), ttl, watchdog, listener).run(command, signals);
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /** Tries first, so that a cluster that does not answer is not taken for a lock that is held. */
    private CompletableFuture<Optional<LockGrant>> acquire(@Nullable Duration wait) {
        return lock.tryAcquireAsync(Duration.ZERO, options)
                .thenCompose(
                        grant -> {
                            if (grant.isPresent() || Duration.ZERO.equals(wait)) {
                                return CompletableFuture.completedFuture(grant);
                            }
                            listener.waiting();
                            return wait == null
                                    ? lock.acquireAsync(options).thenApply(Optional::of)
                                    : lock.tryAcquireAsync(wait, options);
                        });
    }

    /** After a failover, so little of the lease may be left that the job would be ended at once. */
    private boolean awaitsRenewal(LockGrant grant) {
        return grant.isHeld() && grant.remaining().compareTo(ttl.dividedBy(2)) < 0;
    }
}
