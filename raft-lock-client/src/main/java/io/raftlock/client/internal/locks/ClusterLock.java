package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.UnavailablePolicy;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.base.Revocable;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientMetrics.Outcome;
import io.raftlock.client.internal.bridge.ClientTracing;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.calls.Calls;
import io.raftlock.client.internal.calls.HeldGrant;
import io.raftlock.client.internal.hold.AcquireSpec;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A handle to a lock in the cluster. It is stateless, so all of a client's handles with the same
 * key are the same lock.
 */
final class ClusterLock implements DistributedLock, Revocable {
    private final LockKey key;
    private final Calls calls;
    private final ThreadLocal<ThreadOwner> threadOwners;
    private final AtomicLong ownerNumbers;

    /**
     * Creates a handle.
     *
     * @param threadOwners each thread's holds in this client
     * @param ownerNumbers the last owner number assigned to a thread or a grant
     */
    ClusterLock(
            LockKey key,
            Calls calls,
            ThreadLocal<ThreadOwner> threadOwners,
            AtomicLong ownerNumbers) {
        this.key = key;
        this.calls = calls;
        this.threadOwners = threadOwners;
        this.ownerNumbers = ownerNumbers;
    }

    @Override
    public String name() {
        return key.toString();
    }

    @Override
    public List<String> names() {
        return key.names().stream().map(LockName::value).toList();
    }

    @Override
    public void lock() {
        lockWith(AcquireOptions.defaults());
    }

    @Override
    public void lockWith(AcquireOptions options) {
        boolean _ = acquireForThread(options, spec -> Optional.of(calls.blocking().acquire(spec)));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        boolean _ =
                acquireInterruptibly(
                        AcquireOptions.defaults(),
                        spec -> Optional.of(calls.blocking().acquireInterruptibly(spec)));
    }

    @Override
    public boolean tryLock() {
        return acquireForThread(AcquireOptions.defaults(), calls.blocking()::tryOnce);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = Objects.requireNonNull(unit, "unit").toNanos(time);
        return acquireInterruptibly(
                AcquireOptions.defaults(), spec -> calls.blocking().tryFor(spec, nanos));
    }

    @Override
    public boolean tryLock(Duration maxWait, AcquireOptions options) throws InterruptedException {
        long nanos = Durations.nanos(Objects.requireNonNull(maxWait, "maxWait"));
        return acquireInterruptibly(options, spec -> calls.blocking().tryFor(spec, nanos));
    }

    @Override
    public void unlock() {
        Hold holdToRelease = withThreadOwner(owner -> owner.decrementHoldCount(key));
        if (holdToRelease != null) {
            calls.holds().release(holdToRelease);
        }
    }

    @Override
    public FencingToken fencingToken() {
        return withThreadOwner(owner -> owner.requireHold(key)).issueToken();
    }

    @Override
    public CompletionStage<LossReason> lost() {
        try {
            return calls.holds().lost(withThreadOwner(owner -> owner.latestHold(key)));
        } catch (LockLostException reported) {
            return CompletableFuture.completedStage(reported.reason());
        }
    }

    @Override
    public CompletionStage<String> releaseRequested() {
        try {
            return withThreadOwner(owner -> owner.latestHold(key)).releaseRequested();
        } catch (LockLostException reported) {
            return reported.reason() == LossReason.FORCED
                    ? CompletableFuture.completedStage("")
                    : new CompletableFuture<String>().minimalCompletionStage();
        }
    }

    @Override
    public Runnable beginWork(Runnable stop) {
        return withThreadOwner(owner -> owner.latestHold(key)).work().beginInterruptible(stop);
    }

    @Override
    public void extend(Duration time) {
        Objects.requireNonNull(time, "time");
        calls.holds().extend(withThreadOwner(owner -> owner.requireHold(key)), time);
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(withThreadOwner(owner -> owner.remainingNanos(key)));
    }

    @Override
    public boolean isHeldByCurrentThread() {
        return holdCount() > 0;
    }

    @Override
    public int holdCount() {
        return withThreadOwner(owner -> owner.holdCount(key));
    }

    @Override
    public LockGrant acquire(AcquireOptions options) {
        return acquire(options, UnaryOperator.identity());
    }

    /**
     * Acquires the lock for an election candidate. Such an acquire {@linkplain AcquireSpec#patient
     * may wait} for as long as the application runs.
     */
    HeldGrant acquireAsCandidate(AcquireOptions options) {
        return acquire(options, AcquireSpec::patient);
    }

    private HeldGrant acquire(AcquireOptions options, UnaryOperator<AcquireSpec> adaptSpec) {
        try {
            requireNotInterrupted();
            Optional<Hold> hold =
                    acquireTraced(
                            adaptSpec.apply(specForGrant(options)),
                            spec -> Optional.of(calls.blocking().acquireInterruptibly(spec)));
            return new HeldGrant(hold.orElseThrow(), calls.holds());
        } catch (InterruptedException interrupted) {
            throw Errors.interrupted(interrupted);
        }
    }

    @Override
    public Optional<LockGrant> tryAcquire(Duration maxWait, AcquireOptions options) {
        Objects.requireNonNull(maxWait, "maxWait");
        try {
            requireNotInterrupted();
            return acquireTraced(
                            specForGrant(options),
                            spec -> calls.blocking().tryFor(spec, Durations.nanos(maxWait)))
                    .map(hold -> new HeldGrant(hold, calls.holds()));
        } catch (InterruptedException interrupted) {
            throw Errors.interrupted(interrupted);
        }
    }

    @Override
    public CompletableFuture<LockGrant> acquireAsync(AcquireOptions options) {
        return calls.async().acquireAsync(specForGrant(options));
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> tryAcquireAsync(
            Duration maxWait, AcquireOptions options) {
        Objects.requireNonNull(maxWait, "maxWait");
        return calls.async().tryAsync(specForGrant(options), Durations.nanos(maxWait));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return runAsync(AcquireOptions.defaults(), body);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        return ApiAccess.get().runAsync(this, null, options, body, tracing().captureContext());
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration maxWait,
            AcquireOptions options,
            Function<? super LockGrant, ? extends CompletionStage<T>> body) {
        Objects.requireNonNull(maxWait, "maxWait");
        return ApiAccess.get().runAsync(this, maxWait, options, body, tracing().captureContext());
    }

    /**
     * Acquires the lock for this thread, or only increments the hold count if the thread holds it
     * already.
     */
    private <X extends Exception> boolean acquireForThread(
            AcquireOptions options, Attempt<X> attempt) throws X {
        Objects.requireNonNull(options, "options");
        if (ApiAccess.get().valuesOf(options).owner != 0) {
            throw new IllegalArgumentException(
                    "an owner name cannot be set when the calling thread is the owner");
        }
        ThreadOwner owner = threadOwners.get();
        try {
            if (owner.reenter(key)) {
                return true;
            }
            owner.requireNoOverlap(key);
            AcquireSpec spec =
                    AcquireSpec.of(key, owner.number(), options, calls.context().settings());
            Optional<Hold> hold =
                    acquireTraced(
                            owner.isIdle()
                                    ? spec
                                    : spec.whileHolding(
                                            owner.cachedAcquireNumbers(),
                                            owner.readHoldUpgradedBy(key)),
                            attempt);
            hold.ifPresent(acquired -> owner.addHold(key, acquired));
            return hold.isPresent();
        } catch (LockLostException lost) {
            owner.upgradeFailed(key);
            throw lost;
        } finally {
            removeIfIdle(owner);
        }
    }

    /**
     * Acquires the lock for this thread, and clears the interrupt flag if interrupted, as {@link
     * java.util.concurrent.locks.Lock} specifies.
     */
    @SuppressWarnings("InterruptedInCatchBlock") // Lock promises to clear the status when it throws
    private boolean acquireInterruptibly(
            AcquireOptions options, Attempt<InterruptedException> attempt)
            throws InterruptedException {
        requireNotInterrupted();
        try {
            return acquireForThread(options, attempt);
        } catch (InterruptedException interrupted) {
            Thread.interrupted();
            throw interrupted;
        }
    }

    private interface Attempt<X extends Exception> {
        Optional<Hold> acquire(AcquireSpec spec) throws X;
    }

    /**
     * Makes a blocking attempt within a trace span. An election candidate's attempt is not traced,
     * because it may never end.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    private <X extends Exception> Optional<Hold> acquireTraced(AcquireSpec spec, Attempt<X> attempt)
            throws X {
        ClientTracing tracing = tracing();
        boolean mayWaitForever = spec.options().isPatient;
        if (tracing == ClientTracing.NONE || mayWaitForever) {
            return attempt.acquire(spec);
        }
        ClientTracing.Span span = tracing.startWait(spec.lock());
        try {
            Optional<Hold> hold = attempt.acquire(spec);
            span.end(hold.isPresent() ? Outcome.ACQUIRED : Outcome.TIMEOUT);
            return hold;
        } catch (Throwable thrown) {
            span.fail(thrown);
            throw thrown;
        }
    }

    private ClientTracing tracing() {
        return calls.context().settings().tracing();
    }

    private <T extends @Nullable Object> T withThreadOwner(Function<ThreadOwner, T> call) {
        ThreadOwner owner = threadOwners.get();
        try {
            return call.apply(owner);
        } finally {
            removeIfIdle(owner);
        }
    }

    /**
     * Removes the thread-local state if this thread holds nothing. The state would otherwise leak,
     * because a pooled thread may outlive the client and even the application that created it.
     */
    private void removeIfIdle(ThreadOwner owner) {
        if (owner.isIdle()) {
            threadOwners.remove();
        }
    }

    private AcquireSpec specForGrant(AcquireOptions options) {
        Objects.requireNonNull(options, "options");
        if (ApiAccess.get().policyOf(options) == UnavailablePolicy.LOCAL) {
            throw new IllegalArgumentException(
                    "UnavailablePolicy.LOCAL applies only to locks held by a thread");
        }
        long namedOwner = ApiAccess.get().valuesOf(options).owner;
        long owner = namedOwner == 0 ? ownerNumbers.incrementAndGet() : namedOwner;
        return AcquireSpec.of(key, owner, options, calls.context().settings());
    }

    private static void requireNotInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    public boolean equals(@Nullable Object other) {
        // Each client has one ownerNumbers counter, which therefore identifies the client.
        return other instanceof ClusterLock lock
                && key.equals(lock.key)
                && ownerNumbers == lock.ownerNumbers;
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public String toString() {
        return "DistributedLock[" + key + "]";
    }
}
