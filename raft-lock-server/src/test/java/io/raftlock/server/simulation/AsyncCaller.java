package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.DetachedHold;
import io.raftlock.client.LockGrant;
import io.raftlock.protocol.LockName;
import io.raftlock.server.simulation.Beliefs.Belief;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Acquires grants through futures, holds and releases them, and begins again. It borrows a thread
 * only for the calls that have no asynchronous form.
 */
final class AsyncCaller {
    private static final int MAX_DETACHED = 3;

    private record Held(LockGrant grant, Belief belief) {}

    private final Program program;
    private final World world;
    private final Chance chance;

    /** Null if each of its grants is an owner of its own. */
    private final String owner;

    AsyncCaller(Program program) {
        this.program = program;
        world = program.world;
        chance = world.chance;
        owner = chance.percent(world.schedule.workload().ownersPercent) ? world.nextCall() : null;
    }

    void next() {
        program.afterPause(this::begin);
    }

    private void begin() {
        if (program.isStopping()) {
            program.callerEnded();
        } else if (world.schedule.workload() == Schedule.Workload.COUNTS && chance.percent(40)) {
            program.onThread(new StoredCalls(program)::makeAny, this::next);
        } else if (!world.detached.isEmpty() && chance.percent(30)) {
            int which = (int) chance.between(0, world.detached.size() - 1);
            DetachedHold detached =
                    chance.percent(50) ? world.detached.remove(which) : world.detached.get(which);
            program.onThread(() -> takeUp(detached), () -> {});
        } else {
            acquire(Call.any(program, this), this::use, this::next);
        }
    }

    private void acquire(Call call, Consumer<Held> granted, Runnable otherwise) {
        if (owner != null && call.lock != null) {
            call.use(Feature.NAMED_OWNER, call.options.owner(owner));
        }
        CompletableFuture<Optional<LockGrant>> future = start(call);
        boolean isCancelled = chance.percent(10);
        whenDone(
                future,
                (grant, failure) -> {
                    if (failure == null && grant.isPresent()) {
                        granted.accept(held(call, grant.get()));
                        return;
                    }
                    if (failure == null) {
                        call.timedOut();
                    } else if (isCancelled && failure instanceof CancellationException) {
                        world.count(Feature.CANCELLATION);
                    } else {
                        call.failed(failure);
                    }
                    otherwise.run();
                });
        if (isCancelled) {
            program.later(
                    chance.duration(0, chance.percent(60) ? 4 : 400), () -> future.cancel(false));
        }
    }

    private CompletableFuture<Optional<LockGrant>> start(Call call) {
        int permits = (int) chance.between(1, chance.percent(10) ? 4 : 3);
        if (call.longest != null) {
            return call.lock == null
                    ? call.semaphore().tryAcquireAsync(permits, call.longest, call.options)
                    : call.lock.tryAcquireAsync(call.longest, call.options);
        }
        return (call.lock == null
                        ? call.semaphore().acquireAsync(permits, call.options)
                        : call.lock.acquireAsync(call.options))
                .thenApply(Optional::of);
    }

    private <T> void whenDone(CompletableFuture<T> future, BiConsumer<T, Throwable> then) {
        CompletableFuture<T> _ =
                future.whenComplete(
                        (value, thrown) -> {
                            Throwable failure =
                                    thrown instanceof CompletionException
                                            ? thrown.getCause()
                                            : thrown;
                            world.timeline.guard(() -> then.accept(value, failure));
                        });
    }

    private Held held(Call call, LockGrant grant) {
        call.granted();
        return new Held(grant, world.beliefs.add(call, grant.token().value(), () -> left(grant)));
    }

    private static Duration left(LockGrant grant) {
        Duration left = grant.remaining();
        require(grant.isHeld() != left.isZero(), "%s has %s left", grant, left);
        return left;
    }

    private void use(Held held) {
        program.afterPause(() -> goOn(held));
    }

    private void goOn(Held held) {
        Call call = held.belief.call;
        Schedule.Workload workload = world.schedule.workload();
        boolean isForced = held.grant.releaseRequested().toCompletableFuture().isDone();
        if (program.isStopping()) {
            release(held, this::next);
        } else if (workload != Schedule.Workload.MUTEXES && chance.percent(isForced ? 60 : 12)) {
            extend(held);
        } else if (workload.hasReservations() && call.isSingleMutex() && chance.percent(15)) {
            program.onThread(() -> detach(held), this::next);
        } else if (owner != null && call.isReadWrite() && chance.percent(50)) {
            acquire(
                    call.counterpart(),
                    other -> program.afterPause(() -> release(held, () -> use(other))),
                    () -> use(held));
        } else if (call.asyncRelease) {
            releaseWithoutWaiting(held);
        } else if (chance.percent(20)) {
            // The owner's next acquire may overtake this release.
            program.callerStarted();
            release(held, program::callerEnded);
            begin();
        } else {
            release(held, this::next);
        }
    }

    /** A short hold is extended at the last moment, so that the request races with its end. */
    private void extend(Held held) {
        long leftMillis = held.grant.remaining().toMillis();
        program.later(
                Duration.ofMillis(leftMillis < 200 ? leftMillis : 0),
                () ->
                        program.onThread(
                                () -> program.extend(held.belief, held.grant::extend),
                                () -> use(held)));
    }

    private void release(Held held, Runnable then) {
        held.belief.end();
        whenDone(
                held.grant.releaseAsync(),
                (done, failure) -> {
                    held.belief.ended(failure);
                    then.run();
                });
    }

    private void releaseWithoutWaiting(Held held) {
        held.belief.end();
        try {
            held.grant.release();
            program.releases.add(held.belief);
        } catch (RuntimeException failure) {
            held.belief.ended(failure);
        }
        program.later(chance.percent(50) ? Duration.ZERO : program.pause(), this::begin);
    }

    private void detach(Held held) {
        held.belief.end();
        try {
            world.detached.add(
                    held.grant.detach(chance.duration(10, chance.percent(70) ? 200 : 2_000)));
            world.count(Feature.DETACH);
            held.belief.ended(null);
        } catch (RuntimeException failure) {
            held.belief.ended(failure);
        }
        if (world.detached.size() > MAX_DETACHED) {
            world.detached.remove(0);
        }
    }

    private void takeUp(DetachedHold detached) {
        Call call = new Call(program, this, Feature.TAKE_UP, new LockName(detached.lockName()));
        call.longest = Duration.ZERO;
        call.limitHold(true);
        if (chance.percent(30)) {
            call.use(Feature.REPLACING_MIN_HOLD, call.options.replacingMinHold());
        }
        try {
            program.client
                    .takeUp(detached, call.options)
                    .ifPresentOrElse(grant -> use(held(call, grant)), this::next);
        } catch (RuntimeException failure) {
            call.failed(failure);
            next();
        }
    }
}
