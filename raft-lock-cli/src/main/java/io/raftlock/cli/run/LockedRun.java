package io.raftlock.cli.run;

import io.raftlock.cli.ExitCode;
import io.raftlock.client.LockGrant;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Acquires a lock and runs a command under it. The caller must then close its client at once, which
 * frees anything that is left.
 *
 * @param lock the lock or permit to acquire
 * @param ping throws unless the cluster is available
 * @param ttl the TTL of the client's session
 * @param conflictCode the exit code to use if another owner holds the lock
 */
public record LockedRun(
        Wanted lock,
        Runnable ping,
        Duration ttl,
        int conflictCode,
        JobControl control,
        RunListener listener) {

    /**
     * Runs the command, and returns the exit code for this process.
     *
     * @param wait how long to wait for the lock; null for no limit
     * @throws IOException if this machine cannot start or watch processes
     */
    public int run(List<String> command, @Nullable Duration wait)
            throws IOException, InterruptedException {
        control.catchSignals();
        try (Watchdog watchdog = Watchdog.start()) {
            CompletableFuture<Void> queued = new CompletableFuture<>();
            CompletableFuture<Optional<LockGrant>> pendingGrant = lock.acquire(wait, queued);
            queued.thenRun(
                    () -> {
                        if (!pendingGrant.isDone()) {
                            listener.waiting();
                        }
                    });
            Thread.startVirtualThread(() -> failIfUnavailable(pendingGrant, queued));
            long lastRunningNanos = System.nanoTime();
            while (true) {
                Optional<ForwardedSignal> signal =
                        control.awaitSignal(Supervisor.POLL_INTERVAL)
                                .map(ReceivedSignal::signal)
                                .filter(ForwardedSignal::isFatal);
                JobControl.State state = control.state();
                if (signal.isPresent() || state == JobControl.State.GONE) {
                    return signal.map(ForwardedSignal::exitCode)
                            .orElse(ForwardedSignal.SIGKILL_EXIT_CODE);
                }
                if (state == JobControl.State.RUNNING) {
                    lastRunningNanos = System.nanoTime();
                    if (pendingGrant.isDone()
                            && pendingGrant.join().filter(this::needsRenewal).isEmpty()) {
                        return run(command, pendingGrant.join(), watchdog);
                    }
                } else if (System.nanoTime() - lastRunningNanos > ttl.toNanos()) {
                    return abandon("it was paused for longer than its TTL");
                }
            }
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    /** An acquire waits through outages, but one that has reached no queue yet should not. */
    private void failIfUnavailable(CompletableFuture<?> pendingGrant, CompletableFuture<?> queued) {
        try {
            ping.run();
        } catch (RuntimeException failure) {
            if (!queued.isDone()) {
                pendingGrant.completeExceptionally(failure);
            }
        }
    }

    private int run(List<String> command, Optional<LockGrant> grant, Watchdog watchdog)
            throws IOException, InterruptedException {
        if (grant.isEmpty()) {
            listener.notAcquired();
            return conflictCode;
        }
        return grant.get().isHeld()
                ? new Supervisor(grant.get(), ttl, watchdog, control, listener).run(command)
                : abandon("the lock was lost before it could begin");
    }

    private int abandon(String why) {
        listener.abandoned(why);
        return ExitCode.UNAVAILABLE;
    }

    /**
     * Whether to wait for a lease renewal before starting. After a failover, so little of the lease
     * may remain that the job would be terminated at once.
     */
    private boolean needsRenewal(LockGrant grant) {
        return grant.isHeld() && grant.remaining().toNanos() < ttl.toNanos() / 2;
    }
}
