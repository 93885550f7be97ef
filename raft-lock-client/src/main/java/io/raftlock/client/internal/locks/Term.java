package io.raftlock.client.internal.locks;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderTask;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.LossWatcher;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.calls.HeldGrant;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * One period in which a candidate is the leader, unrelated to a Raft term. Owned by the candidate's
 * thread; any thread may end it or ask for its token.
 */
final class Term implements LossWatcher.Watch {
    private final Loop loop;
    private final HeldGrant grant;
    private final Executor backgroundExecutor;
    private final CallPromise<Boolean> endSignal;

    /**
     * The thread that is running user code, or null if there is none or it has already been
     * interrupted. Writes are guarded by this.
     */
    private volatile @Nullable Thread worker;

    private volatile boolean hasHoldExpired;
    private volatile boolean isInterruptDue;

    private Term(HeldGrant grant, Platform platform) {
        this.grant = grant;
        this.loop = platform.loop();
        this.backgroundExecutor = platform.background();
        this.endSignal = CallPromise.forThisThread(platform.loop());
    }

    /** Begins a term that ends when the grant is lost or a forced release begins. */
    static Term begin(HeldGrant grant, Platform platform) {
        Term term = new Term(grant, platform);
        grant.whenRevoked(term::end);
        return term;
    }

    boolean isOver() {
        return endSignal.isSettled() || hasHoldExpired || !grant.isHeld();
    }

    /** Returns the token, or empty if the term is over. */
    Optional<FencingToken> token() {
        return isOver() ? Optional.empty() : Optional.of(grant.token());
    }

    /** Ends the term, and interrupts the worker thread unless that is the caller. Never blocks. */
    void end() {
        endSignal.complete(true);
        Thread thread = worker;
        if (thread != null && thread != Thread.currentThread()) {
            isInterruptDue = true;
            // Interrupt in the background, because Thread.interrupt() can be slow: it closes any
            // I/O channel on which the worker is blocked.
            boolean _ = ClientThreads.tryExecute(backgroundExecutor, this::interruptWorker);
        }
    }

    /**
     * Interrupts the worker once the term has ended or the hold has expired. This is a fallback for
     * {@link #end}, which may fail to interrupt if the loop is stuck or dead, or threads or memory
     * have run out.
     */
    @Override
    public long check() {
        long remainingNanos = grant.leftNanos();
        if (remainingNanos > 0 && !isInterruptDue) {
            return remainingNanos;
        }
        if (remainingNanos <= 0) {
            hasHoldExpired = true;
        }
        if (worker != null) {
            interruptWorker();
        }
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isUrgent() {
        return true;
    }

    private synchronized void interruptWorker() {
        Thread thread = worker;
        worker = null;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /**
     * Runs the task on the calling thread. If the term ends meanwhile, the thread receives a single
     * interrupt. The interrupt flag is cleared before this method returns.
     */
    void run(LeaderTask task) throws Exception {
        setWorker(Thread.currentThread());
        try {
            loop.watch(this);
            if (isOver()) {
                interruptWorker();
            }
            task.run(grant.token());
        } finally {
            setWorker(null);
            boolean _ = Thread.interrupted();
            loop.unwatch(this);
        }
    }

    private synchronized void setWorker(@Nullable Thread thread) {
        worker = thread;
    }

    /**
     * Waits until the term is over. The waiting thread checks the hold's remaining time on its own,
     * so that a stuck event loop cannot prolong the wait.
     */
    void awaitEnd() {
        while (!isOver()) {
            // Keep-alives may extend the remaining time during the wait, so check again.
            endSignal.await(loop, loop.nanoTime() + grant.leftNanos());
        }
    }
}
