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
 * One call that acquires a lock. Owned by the loop, but any thread may give it up. Its promise
 * completes with the hold, or empty if the lock was not available.
 */
public final class AcquireCall extends NumberedRequest {
    private final AcquireSpec spec;
    private final WaitMode waitMode;
    private final CallPromise<Optional<Hold>> promise;
    private final RoundTrip roundTrip;
    private final OpenCalls openCalls;
    private final @Nullable Timeout timeout;
    private Loop.Timer timer = Loop.Timer.NONE;
    private Runnable onTimeout = () -> {};
    private boolean inGracePeriod;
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
    private @Nullable Supplier<RuntimeException> unavailable;

    /** Set before the call is shared with other threads. */
    private long begunNanos;

    /** The enclosing hold, if any. Set before the call is shared with other threads. */
    private @Nullable Hold outer;

    /**
     * A timeout that the loop enforces for a caller that does not block.
     *
     * @param failure creates the exception for a timeout, or null to complete without the lock
     *     instead
     */
    public record Timeout(long deadlineNanos, @Nullable Supplier<RuntimeException> failure) {}

    /**
     * A recall that has overtaken its grant.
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

    /** How long to wait in the queue if the lock is taken. */
    public enum WaitMode {
        NONE,
        LIMITED,
        UNLIMITED
    }

    /** State of the acquire in the cluster, whatever its caller has been told. */
    public enum Stage {
        REQUESTED,
        QUEUED,
        HELD,
        ENDED
    }

    /**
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
        this.readHold = spec.readHold();
        this.waitMode = waitMode;
        this.promise = promise;
        this.timeout = timeout;
        this.roundTrip = roundTrip;
        this.openCalls = openCalls;
    }

    /** Creates the proxy that waits in the cluster on behalf of this call's local queue. */
    public AcquireCall proxy(long owner, CallPromise<Optional<Hold>> result) {
        AcquireCall proxy =
                new AcquireCall(
                        spec.proxy(owner), WaitMode.LIMITED, result, null, roundTrip, openCalls);
        // The limit is ignored, because each proxy stands for a caller that was admitted.
        boolean unused = openCalls.add(proxy);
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

    public boolean isTakeUp() {
        return spec.detached() != null;
    }

    /** Returns the read hold that the call upgrades, or null if it is not an upgrade. */
    public @Nullable Hold readHold() {
        return readHold;
    }

    /** See {@link ExtraTerm#NESTED_IN}. */
    public void nestIn(Hold held) {
        outer = held;
    }

    public void upgrade(Hold read) {
        readHold = read;
    }

    /** Whether the call may return without the lock. */
    public boolean isTry() {
        return waitMode != WaitMode.UNLIMITED;
    }

    public boolean mayQueue() {
        return waitMode != WaitMode.NONE;
    }

    /**
     * Records which async releases precede this acquire. Called before it is numbered.
     *
     * @param release the sequence number of the latest one, or 0 if none is outstanding
     * @param asTry whether it is sent as a try, although its caller waits
     */
    public void follow(long release, boolean asTry) {
        precedingRelease = release;
        triesFirst = asTry;
    }

    /** See {@link #follow}. */
    public long precedingRelease() {
        return precedingRelease;
    }

    /** See {@link #follow}. */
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
    public void recalledEarly(EarlyRecall next) {
        EarlyRecall kept = earlyRecall();
        if (kept == null || next.endsHoldBefore(kept)) {
            earlyRecall = next;
        }
    }

    /** Returns null if the acquire was not recalled under its current number. */
    public @Nullable EarlyRecall earlyRecall() {
        return earlyRecall != null && earlyRecall.recall.number() == number() ? earlyRecall : null;
    }

    public OptionValues options() {
        return spec.options();
    }

    public CallPromise<Optional<Hold>> promise() {
        return promise;
    }

    Stage stage() {
        return stage;
    }

    public void stage(Stage next) {
        if (stage == Stage.REQUESTED && wasSentOnce()) {
            roundTrip.answered(lastSentNanos());
        }
        stage = next;
    }

    /**
     * Starts the timeout if the loop enforces it.
     *
     * @param afterTimeout cancels the acquire, which may have been granted or may still be
     */
    public void startTimer(Loop loop, Runnable afterTimeout) {
        onTimeout = afterTimeout;
        if (timeout != null) {
            timer =
                    loop.schedule(
                            () -> timedOut(loop),
                            Math.max(0, timeout.deadlineNanos - loop.nanoTime()));
        }
    }

    /**
     * Handles the caller's timeout. A try gets a <i>response grace period</i> while its first
     * response may still arrive, because the timeout only limits queueing and a free lock should
     * still be acquired.
     */
    public void timedOut(Loop loop) {
        if (!inGracePeriod && failure() == null && isFirstAnswerDue()) {
            inGracePeriod = true;
            timer = loop.schedule(this::end, roundTrip.graceNanos());
        } else {
            end();
        }
    }

    private boolean isFirstAnswerDue() {
        Session in = session();
        return stage == Stage.REQUESTED && in != null && in.hasLeader();
    }

    /** Called when the acquire is queued because the lock is held. */
    public void queued() {
        if (inGracePeriod && !isBehindRelease()) {
            end();
        }
    }

    /** Called when the acquire waits in a local queue because the lock is held. */
    public void queuedLocally(long nowNanos) {
        stage = Stage.QUEUED;
        queuedLocallyNanos = nowNanos;
        queued();
    }

    /** Sets whether the call waits for a hold that this client granted during an outage. */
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

    private void end() {
        Supplier<RuntimeException> failure = failure();
        if (failure == null && !isBehindLocalHold && !isKnownToBeTaken()) {
            failure = unavailable;
        }
        if (failure == null ? complete(Optional.empty()) : fail(failure)) {
            onTimeout.run();
        }
    }

    private boolean isKnownToBeTaken() {
        Session in = session();
        return stage == Stage.QUEUED && in != null && in.hasLeader() && !isBehindRelease();
    }

    /** Whether the call may be queued behind a hold that this client has released. */
    private boolean isBehindRelease() {
        Session in = session();
        return in != null && in.isBehindRelease(this);
    }

    /** Sets the exception for a timeout at which the lock is not known to be held. */
    public void failIfUnavailable(Supplier<RuntimeException> exception) {
        unavailable = exception;
    }

    private @Nullable Supplier<RuntimeException> failure() {
        return timeout == null ? null : timeout.failure;
    }

    public boolean complete(Optional<Hold> hold) {
        timer.cancel();
        if (hold.isPresent()) {
            hold.get().setAsyncRelease(spec.asyncRelease());
            openCalls.measure(hold.get());
        }
        boolean isFirst = promise.complete(hold);
        if (isFirst) {
            openCalls.settled(
                    this,
                    hold.isPresent()
                            ? ClientMetrics.Outcome.ACQUIRED
                            : ClientMetrics.Outcome.TIMEOUT);
        } else {
            hold.ifPresent(Hold::forget);
        }
        return isFirst;
    }

    public boolean fail(Supplier<? extends RuntimeException> exception) {
        timer.cancel();
        boolean isFirst = promise.fail(exception);
        if (isFirst) {
            openCalls.failed(this, exception);
        }
        return isFirst;
    }

    /**
     * Gives up the call. Returns false if it was already settled. Any thread.
     *
     * @param why the outcome as the caller sees it
     */
    public boolean giveUp(ClientMetrics.Outcome why) {
        boolean isFirst = promise.giveUp();
        if (isFirst) {
            openCalls.settled(this, why);
        }
        return isFirst;
    }

    /** Gives up a proxy. Returns false if it was already settled. */
    public boolean abandon() {
        return giveUp(ClientMetrics.Outcome.CANCELLED);
    }

    /** Records when the caller began to wait. */
    void begin(long nowNanos) {
        begunNanos = nowNanos;
    }

    long begunNanos() {
        return begunNanos;
    }

    /** Whether a long wait is expected, as for a latch or an election candidate. */
    boolean isPatient() {
        return options().isPatient || spec.lock().mode().kind() == LockMode.Kind.LATCH;
    }

    /**
     * Whether the call has been queued for at least the threshold, and no warning was logged yet.
     */
    public boolean isLongWait(long nowNanos, long thresholdNanos) {
        return !hasWarned
                && stage == Stage.QUEUED
                && !isPatient()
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
     * Starts cancelling an acquire that its caller no longer wants. Loop thread.
     *
     * @return the cancel to send, or null if it was returned before or nothing is left to cancel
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
     * Whether the cancel has been sent. Until then the acquire is still resent, because it may
     * occupy the slot that the cancel is waiting for.
     */
    @Override
    boolean isSuperseded() {
        return cancel != null && cancel.wasSent();
    }

    @Override
    Request toRequest(SessionId in, long answeredUpTo) {
        DetachedHold detached = spec.detached();
        if (detached != null) {
            return new Request.TakeUp(
                    in,
                    number(),
                    answeredUpTo,
                    options().replacesMinHold ? lock() : lock().keepingMinHold(),
                    detached.token().value(),
                    ApiAccess.get().secretOf(detached));
        }
        boolean isCached = spec.cacheNanos() > 0;
        LockRequest lock =
                isTry() || triesFirst
                        ? lock().withCaching(isCached, List.of())
                        : lock().untimed().withCaching(isCached, spec.inUse());
        boolean queue = mayQueue() && !triesFirst;
        ExtraTerms extras =
                outer == null || outer.hasEnded()
                        ? options().extras
                        : options().extras.with(ExtraTerm.NESTED_IN, outer.number());
        return extras.addTo(new Request.Acquire(in, number(), answeredUpTo, queue, lock));
    }
}
