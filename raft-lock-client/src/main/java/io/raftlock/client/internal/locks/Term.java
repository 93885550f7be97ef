package io.raftlock.client.internal.locks;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderTask;
import io.raftlock.client.internal.base.CallPromise;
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
    private final Executor background;
    private final CallPromise<Boolean> over;

    /** The thread that runs user code and has yet to be interrupted. Written under the monitor. */
    private volatile @Nullable Thread worker;

    private volatile boolean hasRunOut;

    private Term(HeldGrant grant, Platform platform) {
        this.grant = grant;
        this.loop = platform.loop();
        this.background = platform.background();
        this.over = CallPromise.forThisThread(platform.loop());
    }

    /** Begins a term that ends when the grant is lost or a forced release begins. */
    static Term begin(HeldGrant grant, Platform platform) {
        Term term = new Term(grant, platform);
        grant.whenRevoked(term::end);
        return term;
    }

    boolean isOver() {
        return over.isSettled() || hasRunOut || !grant.isHeld();
    }

    /** Returns the token, or empty if the term is over. */
    Optional<FencingToken> token() {
        return isOver() ? Optional.empty() : Optional.of(grant.token());
    }

    /** Ends the term, and interrupts the worker thread unless that is the caller. Never blocks. */
    void end() {
        over.complete(true);
        Thread working = worker;
        if (working != null && working != Thread.currentThread()) {
            // An interrupt closes the channel that the thread is blocked on, which can be slow.
            background.execute(this::interruptWorker);
        }
    }

    /**
     * Interrupts the worker once the hold has run out, in case {@link #end} could not for lack of a
     * loop, a thread or memory.
     */
    @Override
    public long check() {
        long leftNanos = grant.leftNanos();
        if (leftNanos > 0) {
            return leftNanos;
        }
        hasRunOut = true;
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
        Thread working = worker;
        worker = null;
        if (working != null) {
            working.interrupt();
        }
    }

    /**
     * Runs the task, which is interrupted once if the term ends. The interrupt flag is cleared
     * afterwards.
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
            boolean unused = Thread.interrupted();
            loop.unwatch(this);
        }
    }

    private synchronized void setWorker(@Nullable Thread thread) {
        worker = thread;
    }

    /** Waits until the term is over. Watches the lease itself, so that the loop cannot delay it. */
    void awaitEnd() {
        while (!isOver()) {
            // Each confirmation of the session prolongs the lease.
            over.await(loop, loop.nanoTime() + grant.leftNanos());
        }
    }
}
