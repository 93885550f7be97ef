package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Candidate;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.SessionExpiredException;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.calls.HeldGrant;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A candidate that waits for the election's lock, and leads for one {@link Term} each time it
 * acquires the lock. The candidate has its own thread, so that no other callback can delay an
 * election or a revocation. Other threads may query its state and make it resign.
 */
final class Campaign implements Candidate, Runnable {
    private static final ClientLog LOG = new ClientLog(Campaign.class);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterLock lock;
    private final AcquireOptions options;
    private final Role role;
    private final SupervisedLoop loop;
    private final ClientContext context;

    /** Completes on the candidate's thread when the candidacy ends. Never exposed to user code. */
    private final CompletableFuture<Void> termination = new CompletableFuture<>();

    private volatile @Nullable Thread thread;
    private volatile @Nullable Term currentTerm;

    // Guarded by this.
    private boolean hasResigned;

    /** Wakes the candidate's thread from its current wait. */
    private Runnable wakeAction = () -> {};

    Campaign(ClusterLock lock, AcquireOptions options, Role role, ClientContext context) {
        this.lock = lock;
        this.options = options.whenUnavailable(UnavailablePolicy.WAIT);
        this.role = role;
        this.loop = context.loop();
        this.context = context;
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            while (!hasResigned()) {
                try {
                    campaign();
                } catch (VirtualMachineError | LinkageError failure) {
                    // The lock may be held with nobody left to release it. Restart the client, so
                    // that its session expires and frees the lock.
                    loop.generation().fail(failure);
                    loop.park(this, RETRY_DELAY_NANOS);
                }
            }
        } finally {
            termination.complete(null);
        }
    }

    private void campaign() {
        try {
            long pauseNanos;
            HeldGrant grant = acquire();
            grant.setWorker(Thread.currentThread());
            // Try-with-resources is avoided here. The body and close() may throw the same
            // preallocated OutOfMemoryError, and addSuppressed() rejects self-suppression.
            try {
                pauseNanos = lead(grant);
            } finally {
                release(grant);
            }
            pause(pauseNanos);
        } catch (CancellationException | SessionExpiredException | LockLostException lost) {
            LOG.debug("a candidate for \"{}\" has to campaign again", lock.name(), lost);
        } catch (RuntimeException failure) {
            if (!hasResigned()) {
                LOG.warn("the campaign for \"{}\" failed; retrying in 1 s", lock.name(), failure);
                pause(RETRY_DELAY_NANOS);
            }
        }
    }

    private void release(HeldGrant grant) {
        try {
            grant.close();
        } catch (LockLostException lost) {
            // The end of the term has told the listener or the task.
            LOG.warn("the leader of \"{}\" has lost its lock: {}", lock.name(), lost.reason());
        }
    }

    private HeldGrant acquire() {
        if (!setWakeAction(Thread.currentThread()::interrupt)) {
            throw new CancellationException("the candidate has resigned");
        }
        try {
            return lock.acquireAsCandidate(options);
        } finally {
            boolean unused = setWakeAction(() -> {});
            // Clear any interrupt from a resignation, which was only meant to end the acquire.
            unused = Thread.interrupted();
        }
    }

    /** Serves one term, and returns the pause before the next campaign, in nanoseconds. */
    private long lead(HeldGrant grant) {
        Term term = Term.begin(grant, context.platform());
        if (!setWakeAction(term::end) || term.isOver()) {
            return 0;
        }
        currentTerm = term;
        try {
            return role.serve(term, lock.name(), loop);
        } finally {
            currentTerm = null;
        }
    }

    private void pause(long nanos) {
        CallPromise<Boolean> wakeUp = CallPromise.forThisThread(loop);
        if (setWakeAction(() -> wakeUp.complete(true))) {
            wakeUp.await(loop, loop.nanoTime() + nanos);
        }
    }

    private synchronized boolean hasResigned() {
        return hasResigned;
    }

    /**
     * Sets the action that wakes the candidate's thread on resignation.
     *
     * @return false if the candidate has resigned already
     */
    private synchronized boolean setWakeAction(Runnable action) {
        wakeAction = action;
        return !hasResigned;
    }

    /** Makes the candidate resign, without waiting for it. */
    synchronized void startResigning() {
        hasResigned = true;
        wakeAction.run();
    }

    /**
     * Returns a future that completes when the candidacy ends, or empty if this is the candidate's
     * own thread, which must not wait for itself.
     */
    Optional<CompletableFuture<Void>> awaitableTermination() {
        return Thread.currentThread() == thread ? Optional.empty() : Optional.of(termination);
    }

    @Override
    public Optional<FencingToken> token() {
        return Optional.ofNullable(currentTerm).flatMap(Term::token);
    }

    @Override
    public void resign() {
        startResigning();
        if (Thread.currentThread() != thread && !JvmExit.await(termination, loop)) {
            LOG.warn(
                    "the JVM is shutting down and a candidate for \"{}\" has not"
                            + " stopped; no longer waiting for it",
                    lock.name());
        }
    }

    @Override
    public CompletableFuture<Void> resignAsync() {
        startResigning();
        return termination.thenRunAsync(() -> {}, context.callbacks()::runEvent);
    }

    @Override
    public String toString() {
        return "Candidate[%s, %s]".formatted(lock.name(), isLeader() ? "leader" : "not leader");
    }
}
