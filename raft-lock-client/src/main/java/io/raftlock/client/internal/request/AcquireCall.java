package io.raftlock.client.internal.request;

import io.raftlock.client.DetachedHold;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.OptionValues;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.LocalDeadlines;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One call that acquires a lock. Owned by the loop, but any thread may {@linkplain #giveUp give up}
 * waiting for it. Its promise completes with the hold, or empty if the lock was not available.
 */
public final class AcquireCall extends NumberedRequest {
    /** Keeps any thread's name far below the limit on metadata. */
    private static final int MAX_THREAD_NAME_CHARS = 100;

    private final AcquireSpec spec;
    private final WaitMode waitMode;
    private final CallPromise<Optional<Hold>> promise;
    private final RoundTrip roundTrip;
    private final OpenCalls openCalls;
    private final @Nullable Timeout timeout;
    private Loop.Timer timer = Loop.Timer.NONE;
    private Runnable onTimeout = () -> {};

    /**
     * Whether the timeout has passed but the call still awaits a response; see {@link #timedOut}.
     */
    private boolean isInResponseGracePeriod;

    private Stage stage = Stage.REQUESTED;
    private @Nullable CancelCall cancel;
    private int resubmissions;
    private boolean hasWarned;
    private long queuedLocallyNanos;
    private @Nullable Hold readHold;
    private @Nullable EarlyRecall earlyRecall;
    private long precedingRelease;
    private boolean triesFirst;
    private boolean isBehindLocalHold;

    /** Set before the call is shared with other threads. */
    private OutageRule outageRule = OutageRule.NEVER;

    /** The request as the cluster gets it. Set before the call is shared with other threads. */
    private LockRequest sentLock;

    /** When the caller began to wait. Set before the call is shared with other threads. */
    private long waitStartNanos;

    /** The enclosing hold, if any. Set before the call is shared with other threads. */
    private @Nullable Hold enclosingHold;

    /**
     * A timeout that the loop enforces for a caller that does not block.
     *
     * @param failure creates the exception for a timeout; if null, the call completes without the
     *     lock instead
     */
    public record Timeout(long deadlineNanos, @Nullable Supplier<RuntimeException> failure) {}

    /**
     * A recall (the cluster's request to give up a hold) that arrived before the hold's grant.
     *
     * @param sinceNanos the start of the revocation grace period
     */
    public record EarlyRecall(Response.Recall recall, long sinceNanos) {
        private boolean endsHoldBefore(EarlyRecall other) {
            return recall.graceMillis() > 0
                    && (other.recall.graceMillis() == 0 || endNanos() - other.endNanos() < 0);
        }

        private long endNanos() {
            return LocalDeadlines.earliestEnd(sinceNanos, recall.graceMillis());
        }
    }

    /**
     * Decides whether a timeout means that the cluster is unavailable, and not that the lock is
     * taken.
     */
    public interface OutageRule {
        OutageRule NEVER = (isAnswered, isKnownToBeTaken) -> null;

        /**
         * Returns the failure of a call that has timed out, or null if it just ends without the
         * lock.
         *
         * @param isAnswered whether the acquire has reached a queue
         * @param isKnownToBeTaken whether it has, and a leader would have reported a grant since
         */
        @Nullable Supplier<RuntimeException> failure(boolean isAnswered, boolean isKnownToBeTaken);
    }

    /** How long to wait in the queue if the lock is taken. */
    public enum WaitMode {
        NONE,
        LIMITED,
        UNLIMITED
    }

    /**
     * The state of the acquire in the cluster, which may differ from the result that the caller
     * got.
     */
    public enum Stage {
        REQUESTED,
        QUEUED,
        HELD,
        ENDED
    }

    /**
     * Creates a call that has not been submitted yet.
     *
     * @param timeout the timeout for the loop to enforce, or null if the caller enforces it
     * @param openCalls the client's open calls
     */
    public AcquireCall(
            AcquireSpec spec,
            WaitMode waitMode,
            CallPromise<Optional<Hold>> promise,
            @Nullable Timeout timeout,
            RoundTrip roundTrip,
            OpenCalls openCalls) {
        this.spec = spec;
        this.sentLock = spec.lock();
        this.readHold = spec.readHold();
        this.waitMode = waitMode;
        this.promise = promise;
        this.timeout = timeout;
        this.roundTrip = roundTrip;
        this.openCalls = openCalls;
    }

    /**
     * Creates a <i>proxy</i>: a single acquire that waits in the cluster on behalf of all callers
     * in this call's local queue.
     */
    public AcquireCall proxy(long owner, CallPromise<Optional<Hold>> result) {
        AcquireCall proxy =
                new AcquireCall(
                        spec.proxy(owner), WaitMode.LIMITED, result, null, roundTrip, openCalls);
        // The limit on open calls does not apply, because each proxy represents a caller that has
        // already been admitted.
        boolean _ = openCalls.add(proxy);
        return proxy;
    }

    public AcquireSpec spec() {
        return spec;
    }

    public LockName name() {
        return spec.lock().name();
    }

    /** Returns the lock request. */
    public LockRequest lock() {
        return spec.lock();
    }

    public long owner() {
        return spec.lock().owner();
    }

    /** Whether the call has the given owner and requests any of the given locks. */
    public boolean overlaps(long owner, List<LockName> names) {
        return owner == owner() && !Collections.disjoint(names, lock().names());
    }

    /** Whether the call is a <i>take-up</i>: one that takes over a {@link DetachedHold}. */
    public boolean isTakeUp() {
        return spec.detached() != null;
    }

    /** Returns the read hold that the call upgrades, or null if it is not an upgrade. */
    public @Nullable Hold readHold() {
        return readHold;
    }

    /**
     * Records the hold under which the caller makes this acquire; see {@link ExtraTerm#NESTED_IN}.
     */
    public void nestIn(Hold hold) {
        enclosingHold = hold;
    }

    /**
     * Names the caller's thread in the metadata, unless there is some. A cached hold serves many
     * threads, and a candidate's metadata is its address.
     */
    public void nameThread(Thread caller) {
        if (lock().metadata().isEmpty() && spec.cacheNanos() == 0 && !options().isPatient) {
            String name = caller.getName().isEmpty() ? "#" + caller.threadId() : caller.getName();
            sentLock =
                    lock().withMetadata(
                                    "thread "
                                            + name.substring(
                                                    0,
                                                    Math.min(
                                                            name.length(), MAX_THREAD_NAME_CHARS)));
        }
    }

    /** Marks this call as an upgrade of the given read hold to a write hold. */
    public void upgrade(Hold hold) {
        readHold = hold;
    }

    /**
     * Whether the call is a <i>try</i>: one that may return without the lock, as {@code tryLock}
     * does.
     */
    public boolean isTry() {
        return waitMode != WaitMode.UNLIMITED;
    }

    /**
     * Whether the call takes part in early hand-over. One that expects a long wait would gain
     * nothing.
     */
    public boolean isMarked() {
        return lock().allowsEarlyHandOver()
                && spec.cacheNanos() == 0
                && !isTakeUp()
                && !options().isPatient;
    }

    public boolean mayQueue() {
        return waitMode != WaitMode.NONE;
    }

    /**
     * Records that this acquire is ordered after the given async release and all earlier ones.
     * Called before the acquire gets its request number.
     *
     * @param release the sequence number of the latest async release, or 0 if none is outstanding
     * @param asTry whether the acquire is first sent without queueing, although its caller is
     *     willing to wait
     */
    public void follow(long release, boolean asTry) {
        precedingRelease = release;
        triesFirst = asTry;
    }

    /**
     * Returns the sequence number of the latest async release before this acquire, or 0 if none was
     * outstanding.
     */
    public long precedingRelease() {
        return precedingRelease;
    }

    /**
     * Whether the acquire is first sent without queueing, although its caller is willing to wait.
     * This is done while the owner is still releasing another lock, because the cluster could
     * detect a false deadlock if the owner waited while it still appeared to hold that lock. It is
     * also done while the owner has a provisional hold.
     */
    public boolean triesFirst() {
        return triesFirst;
    }

    public ClientMetrics metrics() {
        return openCalls.metrics();
    }

    /**
     * Stores a recall until the grant arrives. If there are several, keeps the one that ends the
     * hold first.
     */
    public void recalledEarly(EarlyRecall newRecall) {
        EarlyRecall storedRecall = earlyRecall();
        if (storedRecall == null || newRecall.endsHoldBefore(storedRecall)) {
            earlyRecall = newRecall;
        }
    }

    /** Returns the stored recall, or null if there is none for the current request number. */
    public @Nullable EarlyRecall earlyRecall() {
        return earlyRecall != null && earlyRecall.recall.number() == number() ? earlyRecall : null;
    }

    public OptionValues options() {
        return spec.options();
    }

    public CallPromise<Optional<Hold>> promise() {
        return promise;
    }

    /**
     * Moves to the given stage, and samples the round trip time if this is the first response to a
     * request that was sent once.
     */
    public void stage(Stage next) {
        if (stage == Stage.REQUESTED && wasSentOnce()) {
            roundTrip.recordResponse(lastSentNanos());
        }
        stage = next;
    }

    /**
     * Starts the timeout if the loop enforces it.
     *
     * @param afterTimeout cancels the acquire, which the cluster may have granted or may yet grant
     */
    public void startTimer(Loop loop, Runnable afterTimeout) {
        roundTrip.recordAcquire();
        onTimeout = afterTimeout;
        if (timeout != null) {
            timer =
                    loop.schedule(
                            () -> timedOut(loop),
                            Math.max(0, timeout.deadlineNanos - loop.nanoTime()));
        }
    }

    /**
     * Handles the caller's timeout. If a {@linkplain #isTry try} still expects its first response,
     * it waits a little longer, for the <i>response grace period</i>. The timeout only limits
     * queueing, so a free lock should still be acquired. The period is repeated while a new client
     * is still connecting.
     */
    public void timedOut(Loop loop) {
        Session session = session();
        if (promise.isSettled()
                || timeoutFailure() != null
                || stage != Stage.REQUESTED
                || session == null) {
            endAfterTimeout();
        } else if (roundTrip.startupLeftNanos() > 0 && !session.isClusterUnavailable()) {
            isInResponseGracePeriod = true;
            timer = loop.schedule(() -> timedOut(loop), roundTrip.graceNanos());
        } else if (session.hasLeader()) {
            isInResponseGracePeriod = true;
            timer = loop.schedule(this::endAfterTimeout, roundTrip.graceNanos());
        } else {
            endAfterTimeout();
        }
    }

    /** Called when the acquire is queued because the lock is held. */
    public void queued() {
        if (isInResponseGracePeriod && !isBehindRelease()) {
            endAfterTimeout();
        }
    }

    /** Called when the acquire waits in a local queue because the lock is held. */
    public void queuedLocally(long nowNanos) {
        stage = Stage.QUEUED;
        queuedLocallyNanos = nowNanos;
        queued();
    }

    /**
     * Sets whether the call waits behind a hold that this client granted locally while the cluster
     * was unavailable.
     */
    public void setBehindLocalHold(boolean isBehind) {
        isBehindLocalHold = isBehind;
    }

    /** Whether the cluster or a local queue has found the lock taken. */
    public boolean isQueued() {
        return stage == Stage.QUEUED;
    }

    /** Returns when the wait in a queue began. */
    public long queuedNanos() {
        return wasSent() ? firstSentNanos() : queuedLocallyNanos;
    }

    private void endAfterTimeout() {
        Supplier<RuntimeException> failure = timeoutFailure();
        if (failure == null && !isBehindLocalHold) {
            failure = outageRule.failure(stage != Stage.REQUESTED, isKnownToBeTaken());
        }
        if (failure == null ? complete(Optional.empty()) : fail(failure)) {
            onTimeout.run();
        }
    }

    private boolean isKnownToBeTaken() {
        Session session = session();
        return stage == Stage.QUEUED
                && session != null
                && session.hasLeader()
                && !isBehindRelease();
    }

    /**
     * Whether the call may be queued behind this client's own hold, whose async release the cluster
     * has not yet confirmed.
     */
    private boolean isBehindRelease() {
        Session session = session();
        return session != null && session.isBehindRelease(this);
    }

    public void setOutageRule(OutageRule rule) {
        outageRule = rule;
    }

    private @Nullable Supplier<RuntimeException> timeoutFailure() {
        return timeout == null ? null : timeout.failure;
    }

    /**
     * Delivers the result. Returns false if the call had already completed, failed or been given
     * up.
     */
    public boolean complete(Optional<Hold> hold) {
        timer.cancel();
        if (hold.isPresent()) {
            hold.get().setAsyncRelease(spec.asyncRelease());
            openCalls.measure(hold.get());
        }
        boolean didSettle = promise.complete(hold);
        if (didSettle) {
            openCalls.recordOutcome(
                    this,
                    hold.isPresent()
                            ? ClientMetrics.Outcome.ACQUIRED
                            : ClientMetrics.Outcome.TIMEOUT);
        } else {
            // Nobody receives the hold, so remove it from the metrics.
            hold.ifPresent(Hold::forget);
        }
        return didSettle;
    }

    public boolean fail(Supplier<? extends RuntimeException> exception) {
        timer.cancel();
        boolean didSettle = promise.fail(exception);
        if (didSettle) {
            openCalls.recordFailure(this, exception);
        }
        return didSettle;
    }

    /**
     * Records that the caller has stopped waiting. Returns false if the call had already completed,
     * failed or been given up. May be called from any thread.
     *
     * @param outcome the outcome as the caller sees it
     */
    public boolean giveUp(ClientMetrics.Outcome outcome) {
        boolean didSettle = promise.giveUp();
        if (didSettle) {
            openCalls.recordOutcome(this, outcome);
        }
        return didSettle;
    }

    /**
     * Gives up a {@linkplain #proxy proxy} that no caller needs any more. Returns false if the
     * proxy had already completed, failed or been given up.
     */
    public boolean abandon() {
        return giveUp(ClientMetrics.Outcome.CANCELLED);
    }

    /** Records when the caller began to wait. */
    void markWaitStart(long nowNanos) {
        waitStartNanos = nowNanos;
    }

    long waitStartNanos() {
        return waitStartNanos;
    }

    /** Whether a long wait is expected, as for a latch or an election candidate. */
    boolean expectsLongWait() {
        return options().isPatient || spec.lock().mode().kind() == LockMode.Kind.LATCH;
    }

    /**
     * Whether the call has been queued for at least the threshold, and no warning was logged yet.
     */
    public boolean isLongWait(long nowNanos, long thresholdNanos) {
        return !hasWarned
                && stage == Stage.QUEUED
                && !expectsLongWait()
                && nowNanos - queuedNanos() >= thresholdNanos;
    }

    public void markWarned() {
        hasWarned = true;
    }

    /** Whether the other call waits for the same lock, and was sent earlier. */
    public boolean isBehind(AcquireCall other) {
        return other.stage == Stage.QUEUED
                && other.wasSent()
                && other.name().equals(name())
                && other.number() < number();
    }

    /**
     * Starts cancelling an acquire that its caller no longer wants. Must be called on the loop.
     *
     * @return the cancel request to send, or null if cancellation has already started or nothing is
     *     left to cancel
     */
    public @Nullable CancelCall startCancel() {
        if (cancel != null || stage == Stage.ENDED) {
            return null;
        }
        cancel = new CancelCall(this);
        return cancel;
    }

    /** Counts a resubmission under a new number, and returns the previous count. */
    public int countResubmission() {
        return resubmissions++;
    }

    public void cancelTimer() {
        timer.cancel();
    }

    /**
     * Whether the cancel request has been sent. Until then the acquire is still resent, because
     * {@link RequestSender} limits the requests in flight, and the cancel request may have to wait
     * until the acquire is answered.
     */
    @Override
    boolean isSuperseded() {
        return cancel != null && cancel.wasSent();
    }

    @Override
    Request toRequest(SessionId session, long answeredUpTo) {
        DetachedHold detached = spec.detached();
        if (detached != null) {
            return new Request.TakeUp(
                    session,
                    number(),
                    answeredUpTo,
                    options().replacesMinHold ? lock() : lock().keepingMinHold(),
                    detached.token().value(),
                    ApiAccess.get().secretOf(detached));
        }
        boolean isCached = spec.cacheNanos() > 0;
        LockRequest lock =
                isTry() || triesFirst
                        ? sentLock.withCaching(isCached, List.of())
                        : sentLock.untimed().withCaching(isCached, spec.inUse());
        boolean shouldQueue = mayQueue() && !triesFirst;
        ExtraTerms extras =
                enclosingHold == null || enclosingHold.hasEnded()
                        ? options().extras
                        : options().extras.with(ExtraTerm.NESTED_IN, enclosingHold.number());
        return new Request.Acquire(
                session,
                number(),
                answeredUpTo,
                shouldQueue,
                lock,
                isMarked() ? extras.with(ExtraTerm.EARLY_HAND_OVER, ExtraTerms.NO_TICKET) : extras);
    }
}
