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
 * One call that acquires a lock. Owned by the loop, but any thread may give it up. Its promise gets
 * the hold, or nothing if the lock was not available.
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

    /** Set before any other thread has the call. */
    private @Nullable Supplier<RuntimeException> unavailable;

    /** Set before any other thread has the call. */
    private long begunNanos;

    /** Set before any other thread has the call. */
    private @Nullable Hold outer;

    /**
     * A timeout that the loop watches, for a caller that does not block.
     *
     * @param failure with which the call fails, or null if it then completes without the lock
     */
    public record Timeout(long deadlineNanos, @Nullable Supplier<RuntimeException> failure) {}

    /**
     * A recall that has overtaken its grant.
     *
     * @param sinceNanos from when its grace period counts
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
     * @param timeout if the loop watches it, or null if the caller does
     * @param openCalls of the client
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

    /** Begins the acquire that waits in the cluster for the local queue of this call. */
    public AcquireCall proxy(long owner, CallPromise<Optional<Hold>> result) {
        AcquireCall proxy =
                new AcquireCall(
                        spec.proxy(owner), WaitMode.LIMITED, result, null, roundTrip, openCalls);
        // Each proxy has a caller that is within the limit.
        boolean unused = openCalls.add(proxy);
        return proxy;
    }

    public AcquireSpec spec() {
        return spec;
    }

    public LockName name() {
        return spec.lock().name();
    }

    /** Returns what was asked for. */
    public LockRequest lock() {
        return spec.lock();
    }

    public long owner() {
        return spec.lock().owner();
    }

    /** Whether the call is by that owner, for one of these locks. */
    public boolean overlaps(long owner, List<LockName> names) {
        return owner == owner() && !Collections.disjoint(names, lock().names());
    }

    public boolean isTakeUp() {
        return spec.detached() != null;
    }

    /** Returns the read hold that the call upgrades, or null if it is no upgrade. */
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
     * Sets how the acquire follows releases that were not awaited, before it gets a number.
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

    /** Keeps a recall for the grant. Of several, the one that ends the hold first counts. */
    public void recalledEarly(EarlyRecall next) {
        EarlyRecall kept = earlyRecall();
        if (kept == null || next.endsHoldBefore(kept)) {
            earlyRecall = next;
        }
    }

    /** Returns null if the acquire was not recalled under its present number. */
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
     * Starts the timeout if the loop watches it.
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
     * The caller's time is up. A try gets a grace period while its first answer may still arrive:
     * the time limits the wait in the queue, and a free lock has none.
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

    /** The lock is taken, and the acquire waits in its queue. */
    public void queued() {
        if (inGracePeriod && !isBehindRelease()) {
            end();
        }
    }

    /** The lock is taken, and the acquire waits in this client. */
    public void queuedLocally(long nowNanos) {
        stage = Stage.QUEUED;
        queuedLocallyNanos = nowNanos;
        queued();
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
        if (failure == null && !isKnownToBeTaken()) {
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

    /** Sets how the call fails if its time is up and the cluster has not said why. */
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
     * Any thread.
     *
     * @param why as the caller sees it
     */
    public boolean giveUp(ClientMetrics.Outcome why) {
        boolean isFirst = promise.giveUp();
        if (isFirst) {
            openCalls.settled(this, why);
        }
        return isFirst;
    }

    /** Gives up a proxy; false if it was settled before. */
    public boolean abandon() {
        return giveUp(ClientMetrics.Outcome.CANCELLED);
    }

    /** The caller begins to wait. */
    void begin(long nowNanos) {
        begunNanos = nowNanos;
    }

    long begunNanos() {
        return begunNanos;
    }

    /** Whether long waits are the rule: for a latch, or as a candidate of an election. */
    boolean isPatient() {
        return options().isPatient || spec.lock().mode().kind() == LockMode.Kind.LATCH;
    }

    /** Whether the call has waited in the queue for that long, and nobody was warned of it. */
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
     * The caller no longer wants the lock. Loop thread.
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

    /** Returns how often the acquire was sent again under a new number before. */
    public int countResubmission() {
        return resubmissions++;
    }

    public void cancelTimer() {
        timer.cancel();
    }

    /**
     * While the cancel waits for a free slot, this acquire may be what occupies it, so it is still
     * sent again.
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
