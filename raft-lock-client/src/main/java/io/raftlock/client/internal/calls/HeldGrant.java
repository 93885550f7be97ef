package io.raftlock.client.internal.calls;

import io.raftlock.client.DetachedHold;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Revocable;
import io.raftlock.client.internal.base.ThreadBound;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Holder;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/** The {@link LockGrant} through which an application uses a hold. */
public final class HeldGrant implements LockGrant, Revocable, ThreadBound {
    private static final ClientLog LOG = new ClientLog(HeldGrant.class);

    /** Preallocated, so that a release does not fail for lack of memory before it has begun. */
    private static final CompletableFuture<Void> RELEASED = CompletableFuture.completedFuture(null);

    private final Hold hold;
    private final HoldCalls calls;
    private final Holder holder = Holder.of(this);
    private final ReentrantLock extendLock = new ReentrantLock();
    private final AtomicReference<@Nullable CompletableFuture<Void>> releaseResult =
            new AtomicReference<>();

    public HeldGrant(Hold hold, HoldCalls calls) {
        this.hold = hold;
        this.calls = calls;
        hold.setHolder(holder);
    }

    @Override
    public String lockName() {
        return hold.label();
    }

    @Override
    public List<String> lockNames() {
        return hold.names().stream().map(LockName::value).toList();
    }

    @Override
    public FencingToken token() {
        return hold.issueToken();
    }

    @Override
    public boolean isHeld() {
        return hold.isHeld();
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(hold.leftNanos());
    }

    /**
     * Treats the lease as expired now, which ends the session as lost. This is for a holder that
     * stops its work when the lease is about to expire, rather than waiting for the expiry.
     */
    public void giveUpLease() {
        calls.giveUpLease();
    }

    /** Like {@link #remaining}, but allocates nothing. */
    public long leftNanos() {
        return hold.peekLeftNanos();
    }

    @Override
    public void extend(Duration time) {
        Objects.requireNonNull(time, "time");
        extendLock.lock();
        try {
            calls.extend(hold, time);
        } finally {
            extendLock.unlock();
        }
    }

    @Override
    public DetachedHold detach(Duration maxDuration) {
        // Checked first: a call that is refused here has detached nothing, and the grant can still
        // be released.
        long reservedMillis = HoldCalls.reservedMillis(hold, maxDuration);
        calls.requireOffLoop();
        if (!releaseResult.compareAndSet(null, RELEASED)) {
            throw Errors.released(hold.name());
        }
        return calls.detach(hold, reservedMillis);
    }

    @Override
    public CompletionStage<LossReason> lost() {
        return calls.lost(hold);
    }

    @Override
    public CompletionStage<String> releaseRequested() {
        return hold.releaseRequested();
    }

    /**
     * Sets a task to run when the hold is lost or a forced release begins; see {@link
     * Hold#whenRevoked}.
     */
    public void whenRevoked(Runnable watcher) {
        hold.whenRevoked(watcher);
    }

    @Override
    public void release() {
        // Checked first: a call that is refused here has released nothing, and can be repeated on
        // another thread.
        calls.requireOffLoop();
        if (releaseResult.compareAndSet(null, RELEASED)) {
            calls.release(hold);
        }
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<Void> earlierRelease = releaseResult.compareAndExchange(null, result);
        if (earlierRelease != null) {
            return earlierRelease.copy();
        }
        calls.releaseAsync(hold, result);
        return result.copy();
    }

    @Override
    public void close() {
        try {
            release();
        } catch (LockLostException lost) {
            if (!isOnlyUnconfirmed(lost.reason())) {
                throw lost;
            }
            warnUnconfirmed();
        } catch (OutcomeUnknownException unknown) {
            warnUnconfirmed();
        }
    }

    /**
     * Whether the hold lasted until its release, and the client then stopped waiting for the
     * confirmation. Any other reason comes from the cluster, which may have ended the hold earlier.
     */
    private boolean isOnlyUnconfirmed(LossReason reason) {
        return hold.wasReleased()
                && (reason == LossReason.LEASE_RAN_OUT || reason == LossReason.CLIENT_CLOSED);
    }

    private void warnUnconfirmed() {
        LOG.warn(
                "the cluster has not confirmed the release of the lock \"{}\"; it is freed at the latest when the session ends",
                lockName());
    }

    /**
     * Releases a grant that nobody has received. Anybody who still gets hold of it and releases it
     * is told that it was lost.
     */
    void discard() {
        calls.releaseAsync(hold, new CompletableFuture<>());
    }

    @Override
    public Runnable beginWork(Runnable stop) {
        return hold.work().beginInterruptible(stop);
    }

    @Override
    public void setWorker(@Nullable Thread thread) {
        holder.setWorker(thread);
    }

    @Override
    public String toString() {
        return "LockGrant[%s, token %s, %s]"
                .formatted(lockName(), token().value(), isHeld() ? "held" : "over");
    }
}
