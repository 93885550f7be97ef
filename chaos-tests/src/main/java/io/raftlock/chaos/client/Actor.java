package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** One thread of a client, with its settings and its source of randomness. Owned by that thread. */
final class Actor {
    /** The share of acquires whose release does not wait for the cluster. */
    private static final int ASYNC_RELEASE_ONE_IN = 4;

    private final int number;
    private final Random random;
    private final CallLog calls;
    private final Gate gate;
    private final WorkloadSpec spec;
    private long lastAcquireNanos;

    Actor(int number, Random random, CallLog calls, Gate gate, WorkloadSpec spec) {
        this.number = number;
        this.random = random;
        this.calls = calls;
        this.gate = gate;
        this.spec = spec;
        this.lastAcquireNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
    }

    /** A blocking call that acquires a lock. */
    interface Acquire {
        Optional<LockGrant> with(AcquireOptions options) throws Exception;
    }

    /** A blocking call that acquires a lock for the thread. Returns whether it has it. */
    interface ThreadAcquire {
        boolean with(AcquireOptions options) throws Exception;
    }

    /** A call that acquires nothing. Returns the number in its answer, or empty if it timed out. */
    interface Call {
        OptionalLong make() throws Exception;
    }

    private interface Take {
        Optional<Taken> with(AcquireOptions options) throws Exception;
    }

    private record Taken(long token, LockHandle handle) {}

    /** Returns an actor for a thread that assists the one of this actor. */
    Actor assistant() {
        return new Actor(number + spec.actors(), new Random(random.nextLong()), calls, gate, spec);
    }

    int number() {
        return number;
    }

    Random random() {
        return random;
    }

    CallLog calls() {
        return calls;
    }

    Gate gate() {
        return gate;
    }

    WorkloadSpec spec() {
        return spec;
    }

    String randomLock() {
        return spec.lock(random.nextInt(spec.locks()));
    }

    /** Returns a random duration up to a limit. */
    long randomNanos(long mostMillis) {
        return random.nextLong(TimeUnit.MILLISECONDS.toNanos(mostMillis) + 1);
    }

    /** Returns a random timeout from one millisecond up to a limit. */
    Duration randomTimeout(int mostMillis) {
        return Duration.ofMillis(1 + random.nextInt(mostMillis));
    }

    /** Waits as long as the actor's rate limit for acquires requires. */
    void awaitTurn() {
        long pause = TimeUnit.SECONDS.toNanos(1) / spec.acquiresPerSecond();
        gate.rest(lastAcquireNanos + pause - System.nanoTime());
        lastAcquireNanos = System.nanoTime();
    }

    /** Acquires a lock and reports the call. */
    Optional<Holding> acquire(Action action, String lock, Acquire acquire) {
        return take(action, lock, 0, with -> acquire.with(with).map(Actor::taken));
    }

    /** Waits for a lock without a time limit, and reports the call under that name. */
    Optional<Holding> lock(DistributedLock lock, String name) {
        return acquire(Action.LOCK, name, with -> Optional.of(lock.acquire(with)));
    }

    /** Tries a lock, and reports the call under that name. */
    Optional<Holding> tryLock(DistributedLock lock, String name, Duration timeout) {
        Action action = timeout.isZero() ? Action.TRY_LOCK : Action.TIMED_LOCK;
        return acquire(action, name, with -> lock.tryAcquire(timeout, with));
    }

    /** Acquires a lock for this thread, which does not hold it, and reports the call. */
    Optional<Holding> acquireForThread(Action action, DistributedLock lock, ThreadAcquire acquire) {
        return take(
                action,
                lock.name(),
                0,
                with -> {
                    if (!acquire.with(with)) {
                        return Optional.empty();
                    }
                    long token = lock.fencingToken().value();
                    return Optional.of(new Taken(token, new HeldByThread(lock, token)));
                });
    }

    /** Takes up a detached hold and reports the call. */
    Optional<Holding> takeUp(DetachedHold hold, Acquire takeUp) {
        return take(
                Action.TAKE_UP,
                hold.lockName(),
                hold.token().value(),
                with -> takeUp.with(with).map(Actor::taken));
    }

    /**
     * Makes a call that acquires nothing, and reports it.
     *
     * @param argument number in the report of the call, or 0
     * @return the number in the answer, or empty if the call did not succeed
     */
    OptionalLong call(Action action, String lock, long argument, Call task) {
        long call = calls.invoked(number, action, lock, argument);
        try {
            OptionalLong answer = task.make();
            if (answer.isPresent()) {
                calls.returned(call, Result.OK, answer.getAsLong(), "");
            } else {
                calls.returned(call, CallOutcome.fail("timed out"));
            }
            return answer;
        } catch (Exception e) {
            calls.returned(call, CallOutcome.ofCommand(e));
            return OptionalLong.empty();
        }
    }

    private static Taken taken(LockGrant grant) {
        return new Taken(grant.token().value(), new HeldByGrant(grant));
    }

    private Optional<Holding> take(Action action, String lock, long detached, Take take) {
        long call = calls.invoked(number, action, lock, detached);
        boolean isAsync = random.nextInt(ASYNC_RELEASE_ONE_IN) == 0;
        AcquireOptions options =
                AcquireOptions.defaults().metadata(Long.toString(call)).asyncRelease(isAsync);
        Optional<Taken> taken;
        try {
            taken = take.with(options);
        } catch (Exception e) {
            calls.returned(call, CallOutcome.ofAcquire(e));
            return Optional.empty();
        }
        if (taken.isEmpty()) {
            calls.returned(call, CallOutcome.fail("not available"));
        }
        Action release = isAsync ? Action.ASYNC_RELEASE : Action.RELEASE;
        return taken.map(each -> granted(call, lock, each).releasedBy(release));
    }

    private Holding granted(long call, String lock, Taken taken) {
        long at = calls.returned(call, Result.OK, taken.token(), "");
        return new Holding(this, call, lock, taken.token(), at, taken.handle());
    }

    /** A hold of the product's client. */
    private record HeldByGrant(LockGrant grant) implements LockHandle {
        @Override
        public boolean isHeld() {
            return grant.isHeld();
        }

        @Override
        public DetachedHold detach(Duration longest) {
            return grant.detach(longest);
        }

        @Override
        public CallOutcome release() {
            try {
                grant.release();
                return CallOutcome.DONE;
            } catch (RuntimeException e) {
                return CallOutcome.ofRelease(e);
            }
        }
    }
}
