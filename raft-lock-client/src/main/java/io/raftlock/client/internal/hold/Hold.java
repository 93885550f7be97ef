package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * One hold of a lock by one owner, bound to the session that acquired it. Any thread may query it.
 */
public final class Hold {
    private static final ClientLog LOG = new ClientLog(Hold.class);

    /**
     * The maximum number of warnings per call of {@link #warnOfAbandoned}. Any further abandoned
     * holds are reported by later calls.
     */
    private static final int MAX_WARNINGS = 10;

    private static final State.Held UNLIMITED = new State.Held(null, LossReason.MAX_HOLD_REACHED);
    private static final State.Ended RELEASED = new State.Ended(null);

    // Preallocated, so that a hold can expire even when the heap is exhausted.
    private static final State.Ended TIMED_OUT = new State.Ended(LossReason.MAX_HOLD_REACHED);
    private static final State.Ended FORCE_RELEASED = new State.Ended(LossReason.FORCED);

    private final LockRequest lock;
    private final long number;

    /** Null for a local hold, which the client granted itself during an outage. */
    private final @Nullable FencingToken token;

    /** The cached lock that this hold uses, or null if the acquire did not ask for caching. */
    private final @Nullable CachedLock cached;

    private final Loop loop;

    /** The source of this hold: a session or, for a local hold, the client itself. */
    private final Lender lender;

    private final AtomicReference<State> state;
    private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
    private final CompletableFuture<String> releaseRequested = new CompletableFuture<>();
    private final HoldWork work = new HoldWork();
    private Loop.Timer deadlineTimer = Loop.Timer.NONE;

    /**
     * The end of the revocation grace period, or null if there is no forced release. Written by the
     * loop.
     */
    private volatile @Nullable Long forcedEndNanos;

    /** Whether an operator has told the holder to stop at once. Owned by the loop. */
    private boolean mustStopAtOnce;

    /** Whether {@link IssuedTokens} has this hold. */
    private volatile boolean isListed;

    /** Whether a guard has stored this hold's token. */
    private volatile boolean hasRaisedFence;

    /** Whether the hold has ever had a deadline. */
    private volatile boolean wasLimited;

    private volatile Runnable revocationWatcher = () -> {};

    // Set before the hold is handed to its owner.
    private ClientMetrics metrics = ClientMetrics.NONE;
    private long heldSinceNanos;
    private boolean asyncRelease;

    /**
     * Who can release the hold. Null until an owner receives the hold, and again once the hold is
     * reported as lost or abandoned.
     */
    private volatile @Nullable Holder holder;

    /** Whether a caller has received the hold and has not abandoned it. */
    private volatile boolean isClaimed;

    /** The state of a hold. Once ended, it is never held again. */
    private sealed interface State {
        /**
         * The hold is in effect.
         *
         * @param deadlineNanos when the hold expires, or null if it has no limit
         * @param expiryReason the loss reason to report at the deadline
         */
        record Held(@Nullable Long deadlineNanos, LossReason expiryReason) implements State {
            boolean isExpired(long nowNanos) {
                return deadlineNanos != null && nowNanos - deadlineNanos >= 0;
            }
        }

        /**
         * The hold was released or lost.
         *
         * @param lossReason why the hold was lost, or null if its owner released it
         */
        record Ended(@Nullable LossReason lossReason) implements State {}
    }

    /**
     * Creates a hold that is not a use of a cached lock.
     *
     * @param number the request number of the acquire that was granted
     * @param token null if only this client knows of the hold
     * @param deadlineNanos when its time limit is reached, or null if it has none
     */
    public Hold(
            LockRequest lock,
            long number,
            @Nullable FencingToken token,
            Loop loop,
            Lender lender,
            @Nullable Long deadlineNanos) {
        this.lock = lock;
        this.number = number;
        this.token = token;
        this.cached = null;
        this.loop = loop;
        this.lender = lender;
        this.state =
                new AtomicReference<>(
                        deadlineNanos == null
                                ? UNLIMITED
                                : new State.Held(deadlineNanos, LossReason.MAX_HOLD_REACHED));
        this.wasLimited = deadlineNanos != null;
    }

    /** Creates a hold for one use of a cached lock. */
    Hold(CachedLock cached, FencingToken token) {
        Hold clusterHold = cached.granted();
        this.lock = clusterHold.lock;
        this.number = clusterHold.number;
        this.token = token;
        this.cached = cached;
        this.loop = clusterHold.loop;
        this.lender = clusterHold.lender;
        this.state = new AtomicReference<>(UNLIMITED);
    }

    /** Returns the cached lock that this hold uses, or null. It may have been evicted since. */
    public @Nullable CachedLock cached() {
        return cached;
    }

    /** Returns the token by which the cluster knows the hold. */
    public FencingToken grantedToken() {
        return cached == null ? token() : cached.granted().token();
    }

    String metadata() {
        return lock.metadata();
    }

    public LockName name() {
        return lock.name();
    }

    /** Returns the display name of the lock or lock set. */
    public String label() {
        return LockKey.labelOf(lock.name(), lock.terms().others());
    }

    /** Whether this is a hold of a mutex and not of a lock set. */
    public boolean isSingleMutex() {
        return lock.isSingleMutex();
    }

    public LockMode mode() {
        return lock.mode();
    }

    /** Starts recording metrics. Must be called before the owner receives the hold. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    public void measure(ClientMetrics newMetrics) {
        if (metrics != newMetrics) {
            metrics = newMetrics;
            heldSinceNanos = loop.nanoTime();
            metrics.held(1);
        }
    }

    /**
     * Sets whether the release is asynchronous. Must be called before the owner receives the hold.
     */
    public void setAsyncRelease(boolean enabled) {
        asyncRelease = enabled;
    }

    /** Whether the release returns without waiting for the cluster. */
    public boolean isAsyncRelease() {
        return asyncRelease;
    }

    /**
     * Removes this hold from the metrics, undoing {@link #measure}. Used for a hold that was never
     * delivered to an owner.
     */
    public void forget() {
        metrics.held(-1);
        metrics = ClientMetrics.NONE;
    }

    /** Records a loss in the metrics. */
    public void countLoss(LossReason reason) {
        metrics.lost(lock, reason);
    }

    /**
     * Returns the owner known to the cluster: for a cached lock, the one that first acquired it.
     */
    public long owner() {
        return lock.owner();
    }

    /** Returns the request number of the acquire that was granted. */
    public long number() {
        return number;
    }

    /**
     * Returns the fencing token.
     *
     * @throws IllegalStateException if only this client knows of the hold
     */
    public FencingToken token() {
        if (token == null) {
            throw new IllegalStateException(
                    "the lock \"%s\" has no fencing token: it is held only within this client, because the cluster was unreachable"
                            .formatted(label()));
        }
        return token;
    }

    /** Returns the {@linkplain #token token} to the owner, who may pass it to a guard. */
    public FencingToken issueToken() {
        FencingToken issued = token();
        if (!isListed && !wasReleased()) {
            IssuedTokens.add(issued, this);
            isListed = true;
        }
        return issued;
    }

    /** Notes that a guard has stored the token, and returns whether that is the first time. */
    public boolean noteFence() {
        boolean isFirst = !hasRaisedFence;
        hasRaisedFence = true;
        return isFirst;
    }

    /** Returns the work that a loss of this hold stops. */
    public HoldWork work() {
        return work;
    }

    /** Whether nobody else can hold the lock at the same time. */
    public boolean isExclusive() {
        return mode().permits() >= mode().limit();
    }

    /** Returns the source of this hold, whose lease the hold depends on. */
    public Lender lender() {
        return lender;
    }

    /** Returns the names of all locks that are held. */
    public List<LockName> names() {
        return lock.names();
    }

    /**
     * Records that the holding thread has been told of the loss, and no longer relies on the hold.
     */
    public void markTold() {
        isClaimed = false;
        holder = null;
    }

    /**
     * Whether the holder is a live thread that has not been notified of a loss, and so may still be
     * working under the lock.
     */
    public boolean isReliedOn() {
        Holder currentHolder = holder;
        return currentHolder != null && currentHolder.isThread() && !currentHolder.isGone();
    }

    /**
     * Records that a caller is receiving the hold. The caller must check for a loss afterwards, and
     * a client that closes ends the hold before it asks {@link #isInUse}, so one of them sees the
     * other.
     */
    public void claim() {
        isClaimed = true;
    }

    /**
     * Whether somebody has received the hold, has not released it, and may still be working under
     * it.
     *
     * @param isWorking tests the holder's thread, if that is known
     */
    public boolean isInUse(Predicate<Thread> isWorking) {
        Holder currentHolder = holder;
        return isClaimed
                && !wasReleased()
                && (currentHolder == null || currentHolder.mayBeWorking(isWorking));
    }

    public void setHolder(Holder newHolder) {
        holder = newHolder;
    }

    /**
     * Warns once about each hold that nobody can release any more. The lock stays held, because the
     * work that it protects may be incomplete. Loop thread.
     */
    public static void warnOfAbandoned(Collection<Hold> holds) {
        holds.stream().filter(Hold::isAbandoned).limit(MAX_WARNINGS).forEach(Hold::warnAbandoned);
    }

    private boolean isAbandoned() {
        Holder currentHolder = holder;
        return currentHolder != null && currentHolder.isGone() && isHeld();
    }

    private void warnAbandoned() {
        Holder formerHolder = holder;
        isClaimed = false;
        holder = null;
        if (formerHolder != null) {
            LOG.warn(
                    "{}. It stays locked until {}",
                    formerHolder.describeAbandoned(this),
                    deadlineNanos() == null ? "its client is closed" : "its maxHold has elapsed");
        }
    }

    public boolean isHeld() {
        long now = loop.nanoTime();
        return stateAt(now) instanceof State.Held && lender.isLeaseLive(now);
    }

    /**
     * Returns the time left until the hold ends, assuming that the lease is not renewed, or 0 if
     * the hold has ended.
     */
    public long leftNanos() {
        long now = loop.nanoTime();
        return leftNanos(stateAt(now), now);
    }

    /** Like {@link #leftNanos()}, but never ends the hold, and so allocates nothing. */
    public long peekLeftNanos() {
        return Math.max(0, leftNanos(currentState(), loop.nanoTime()));
    }

    private long leftNanos(State snapshot, long now) {
        if (!(snapshot instanceof State.Held held)) {
            return 0;
        }
        long leaseLeftNanos = lender.leaseLeftNanos(now);
        return held.deadlineNanos == null
                ? leaseLeftNanos
                : Math.min(leaseLeftNanos, held.deadlineNanos - now);
    }

    /** Returns why the hold was lost, or null if it is held or was released. */
    public @Nullable LossReason lossReason() {
        long now = loop.nanoTime();
        if (stateAt(now) instanceof State.Ended ended) {
            return ended.lossReason;
        }
        return lender.isLeaseLive(now) ? null : lender.leaseEnd();
    }

    /** As {@link #lossReason}, for a caller that knows that the hold is over. */
    public LossReason endReason() {
        return Objects.requireNonNullElse(lossReason(), LossReason.NO_LONGER_HELD);
    }

    /** Whether its owner ended the hold before it was lost. */
    public boolean wasReleased() {
        return currentState() instanceof State.Ended ended && ended.lossReason == null;
    }

    /** Whether the hold is known to be over. Does not read the clock. */
    public boolean hasEnded() {
        return currentState() instanceof State.Ended;
    }

    private State currentState() {
        return Objects.requireNonNull(state.get());
    }

    /**
     * Returns the state. The first thread that finds the deadline passed makes the loss final, so
     * that no thread sees the lock held again, even if a pending extension succeeds.
     */
    private State stateAt(long nowNanos) {
        State current = currentState();
        while (current instanceof State.Held held && held.isExpired(nowNanos)) {
            boolean _ =
                    end(held, held.expiryReason == LossReason.FORCED ? FORCE_RELEASED : TIMED_OUT);
            current = currentState();
        }
        return current;
    }

    /** Returns the exception that tells an owner of the loss. */
    public LockLostException lostException(LossReason reason) {
        return Errors.lockLost(label(), reason, lender.explanation(reason));
    }

    /** Returns a stage that completes on the callback executor if the hold is lost. */
    public CompletionStage<LossReason> lost() {
        return lost.minimalCompletionStage();
    }

    /** Returns a stage that completes on the callback executor when a forced release begins. */
    public CompletionStage<String> releaseRequested() {
        return releaseRequested.minimalCompletionStage();
    }

    /**
     * Sets a task that runs at least once when the hold is lost or a forced release begins. The
     * task runs on the event loop, ahead of all callbacks, and must not block. If the hold is no
     * longer held, or a forced release has already begun, the task runs at once on the calling
     * thread.
     */
    public void whenRevoked(Runnable watcher) {
        revocationWatcher = watcher;
        if (forcedEndNanos != null || !isHeld()) {
            watcher.run();
        }
    }

    /** Begins a forced release, which ends the hold no later than the given time. Loop thread. */
    public void force(long endNanos, String reason, Callbacks callbacks) {
        if (forcedEndNanos != null && endNanos - forcedEndNanos >= 0) {
            return;
        }
        boolean isFirst = forcedEndNanos == null;
        forcedEndNanos = endNanos;
        revocationWatcher.run();
        if (setDeadline(deadlineNanos()) && isFirst) {
            LOG.warn(
                    "an operator is force-releasing the lock \"{}\"{}; release it within {} ms, or"
                            + " it will be lost",
                    label(),
                    reason.isEmpty() ? "" : " (" + reason + ")",
                    TimeUnit.NANOSECONDS.toMillis(Math.max(0, endNanos - loop.nanoTime())));
            callbacks.run(() -> releaseRequested.complete(reason));
        }
    }

    /** Records that a forced release gives the holder no time to finish. Loop thread. */
    public void stopAtOnce() {
        mustStopAtOnce = true;
    }

    public boolean mustStopAtOnce() {
        return mustStopAtOnce;
    }

    /** Ends the hold at its owner's request. Returns false if it was already lost or released. */
    public boolean startRelease() {
        while (isHeld()) {
            State previousState = currentState();
            if (previousState instanceof State.Held && end(previousState, RELEASED)) {
                if (isListed && token != null) {
                    IssuedTokens.remove(token);
                }
                return true;
            }
        }
        return false;
    }

    /**
     * Ends the hold as lost and reports the loss, unless the owner has already released it. Loop
     * thread.
     */
    public void lose(LossReason reason, Callbacks callbacks) {
        deadlineTimer.cancel();
        LossReason firstReason = end(new State.Ended(reason)).lossReason;
        if (firstReason != null) {
            revocationWatcher.run();
            reportLoss(firstReason, callbacks);
        }
    }

    /** Stops the hold's {@link #work}, and completes {@link #lost}. */
    public void reportLoss(LossReason reason, Callbacks callbacks) {
        work.stop(reason, callbacks.ownThreads());
        callbacks.run(() -> lost.complete(reason));
    }

    /**
     * Completes {@link #lost} if the hold was lost. Works even if the loop is stalled. Any thread.
     */
    void reportIfLost(Callbacks callbacks) {
        LossReason reason = lossReason();
        LossReason firstReason = reason == null ? null : end(new State.Ended(reason)).lossReason;
        if (firstReason != null && !lost.isDone()) {
            reportLoss(firstReason, callbacks);
        }
    }

    /** Ends the hold unless it has already ended, and returns how it ended. */
    private State.Ended end(State.Ended endState) {
        State current = currentState();
        while (current instanceof State.Held) {
            current = end(current, endState) ? endState : currentState();
        }
        return (State.Ended) current;
    }

    /**
     * Ends the hold if it is in the given state. Returns false if another thread has changed the
     * state.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    private boolean end(State expectedState, State.Ended endState) {
        boolean isFirst = state.compareAndSet(expectedState, endState);
        if (isFirst && metrics != ClientMetrics.NONE) {
            metrics.held(-1);
            metrics.heldFor(lock, loop.nanoTime() - heldSinceNanos);
            if (endState.lossReason != null) {
                countLoss(endState.lossReason);
            }
        }
        return isFirst;
    }

    /** Schedules the end of the hold for its deadline, if it has one. Loop thread. */
    public void startTimer() {
        deadlineTimer.cancel();
        long now = loop.nanoTime();
        // If another thread has already marked the hold as expired, the timer must fire at once to
        // clean up.
        State snapshot = currentState();
        Long deadline =
                snapshot instanceof State.Held held ? held.deadlineNanos : Long.valueOf(now);
        // The owner runs as soon as it is woken, and may have released the hold by now.
        if (deadline != null && !snapshot.equals(RELEASED)) {
            deadlineTimer =
                    loop.schedule(
                            () -> lender.holdEnded(this, heldUntil(deadline).expiryReason),
                            Math.max(0, deadline - now));
        }
    }

    /**
     * Returns a held state that expires at the given deadline or, if earlier, at the end of any
     * revocation grace period.
     */
    private State.Held heldUntil(@Nullable Long deadlineNanos) {
        Long forcedEnd = forcedEndNanos;
        return forcedEnd != null && (deadlineNanos == null || forcedEnd - deadlineNanos <= 0)
                ? new State.Held(forcedEnd, LossReason.FORCED)
                : new State.Held(deadlineNanos, LossReason.MAX_HOLD_REACHED);
    }

    /** Returns the deadline, or null if the hold has none or has ended. */
    public @Nullable Long deadlineNanos() {
        return currentState() instanceof State.Held held ? held.deadlineNanos : null;
    }

    /** Returns the time until the deadline, zero if the hold has ended, or null if it had none. */
    @Nullable Duration timeToDeadline() {
        if (!(currentState() instanceof State.Held held)) {
            return wasLimited ? Duration.ZERO : null;
        }
        return held.deadlineNanos == null
                ? null
                : Duration.ofNanos(Math.max(0, held.deadlineNanos - loop.nanoTime()));
    }

    /** Sets the deadline. Returns false if the hold has ended. Loop thread. */
    public boolean setDeadline(@Nullable Long deadlineNanos) {
        State current = stateAt(loop.nanoTime());
        // No retry is needed: the only change that another thread can make is to end the hold.
        boolean isUpdated =
                current instanceof State.Held
                        && state.compareAndSet(current, heldUntil(deadlineNanos));
        if (isUpdated) {
            wasLimited = true;
            startTimer();
        }
        return isUpdated;
    }

    /** Cancels the deadline timer after a release. Loop thread. */
    public void cancelTimer() {
        deadlineTimer.cancel();
    }
}
