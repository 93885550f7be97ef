package io.raftlock.client;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One candidate, on a thread of its own: it waits for the lock of the election, calls the listener,
 * and watches the lease while it is the leader. So neither the loop nor another callback can delay
 * a revocation. Other threads may query its state and make it resign.
 */
final class Campaign implements Candidate, Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DistributedLock lock;
    private final AcquireOptions options;
    private final LeaderListener listener;
    private final Loop loop;
    private final Callbacks callbacks;

    /** Completes on the candidate's thread. Never handed out. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile @Nullable Thread thread;
    private volatile @Nullable LockGrant leading;

    // Guarded by this.
    private boolean hasResigned;

    /** Ends what the candidate's thread waits for. */
    private Runnable wake = () -> {};

    Campaign(
            DistributedLock lock,
            AcquireOptions options,
            LeaderListener listener,
            Loop loop,
            Callbacks callbacks) {
        this.lock = lock;
        this.options = options.whenUnavailable(UnavailablePolicy.WAIT).patient();
        this.listener = listener;
        this.loop = loop;
        this.callbacks = callbacks;
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            while (!hasResigned()) {
                campaign();
            }
        } finally {
            ended.complete(null);
        }
    }

    private void campaign() {
        try {
            LockGrant grant = acquire();
            try {
                lead(grant);
            } finally {
                grant.close();
            }
        } catch (CancellationException | SessionExpiredException | LockLostException lost) {
            LOG.debug("a candidate of \"{}\" has to campaign again", lock.name(), lost);
        } catch (RuntimeException failure) {
            if (!hasResigned()) {
                LOG.warn("a candidate of \"{}\" campaigns again in 1 s", lock.name(), failure);
                pause();
            }
        }
    }

    private LockGrant acquire() {
        if (!wakeBy(Thread.currentThread()::interrupt)) {
            throw new CancellationException("the candidate has resigned");
        }
        try {
            return lock.acquire(options);
        } finally {
            boolean unused = wakeBy(() -> {});
            // The interrupt was meant for the wait alone.
            unused = Thread.interrupted();
        }
    }

    private void lead(LockGrant grant) {
        CallPromise<Boolean> over = CallPromise.forThisThread();
        CompletionStage<Void> unused = grant.lost().thenRun(() -> over.complete(true));
        unused = grant.releaseRequested().thenRun(() -> over.complete(true));
        if (!wakeBy(() -> over.complete(true)) || !grant.isHeld()) {
            return;
        }
        leading = grant;
        notifyListener(() -> listener.onElected(grant.token()));
        while (!over.isSettled() && grant.isHeld()) {
            // Each confirmation of the session prolongs the lease.
            over.await(loop, loop.nanoTime() + grant.remaining().toNanos());
        }
        leading = null;
        notifyListener(listener::onRevoked);
    }

    private void pause() {
        CallPromise<Boolean> over = CallPromise.forThisThread();
        if (wakeBy(() -> over.complete(true))) {
            over.await(loop, loop.nanoTime() + PAUSE_NANOS);
        }
    }

    private void notifyListener(Runnable event) {
        try {
            event.run();
        } catch (Throwable thrown) {
            // Throwable, because some languages throw checked exceptions without declaring them.
            LOG.warn("the listener of a candidate of \"{}\" threw", lock.name(), thrown);
        }
    }

    private synchronized boolean hasResigned() {
        return hasResigned;
    }

    /**
     * Sets what a resignation does to the candidate's thread from now on.
     *
     * @return false if the candidate has resigned already
     */
    private synchronized boolean wakeBy(Runnable action) {
        wake = action;
        return !hasResigned;
    }

    /** Makes the candidate resign, without waiting for it. */
    synchronized void startResigning() {
        hasResigned = true;
        wake.run();
    }

    /**
     * Returns a future of the end of the candidacy, or nothing if this is the candidate's own
     * thread, which must not wait for itself.
     */
    Optional<CompletableFuture<Void>> end() {
        return Thread.currentThread() == thread ? Optional.empty() : Optional.of(ended);
    }

    @Override
    public Optional<FencingToken> token() {
        return Optional.ofNullable(leading).filter(LockGrant::isHeld).map(LockGrant::token);
    }

    @Override
    public void resign() {
        startResigning();
        end().ifPresent(CompletableFuture::join);
    }

    @Override
    public CompletableFuture<Void> resignAsync() {
        startResigning();
        return ended.thenRunAsync(() -> {}, callbacks::run);
    }

    @Override
    public String toString() {
        return "Candidate[%s, %s]".formatted(lock.name(), isLeader() ? "leader" : "not leader");
    }
}
