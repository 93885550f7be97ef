package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.FencingToken;
import io.raftlock.client.TokenStatus;
import io.raftlock.server.simulation.Beliefs.Belief;

import java.time.Duration;
import java.util.Collections;

/**
 * A thread that owns its locks: it locks, works, takes a second lock, unlocks, and begins again.
 */
final class ThreadCaller implements Runnable {
    /** More than the tokens that come with a grant. */
    private static final int TAKES_IN_A_BURST = 4_400;

    private final Program program;
    private final World world;
    private final Chance chance;

    ThreadCaller(Program program) {
        this.program = program;
        world = program.world;
        chance = world.chance;
    }

    @Override
    public void run() {
        while (!program.isStopping()) {
            // Waits that began in an older format take no part in the search for deadlocks.
            boolean mayNest = world.history.isUpgraded();
            Call call = Call.any(program, this);
            Belief held = call.lock == null ? null : lock(call, null);
            if (held != null) {
                work(held, mayNest && held.token != Beliefs.NO_TOKEN);
            }
            // The next acquire may share an entry with a release that was not awaited.
            if (held == null || !call.asyncRelease || chance.percent(50)) {
                program.sleep(program.pause());
            }
        }
    }

    /**
     * Returns null if the thread has not got the lock.
     *
     * @param upgraded the thread's read hold of the same lock, or null
     */
    private Belief lock(Call call, Belief upgraded) {
        if (chance.percent(30)) {
            call.allowLocalHold();
        }
        try {
            if (call.longest == null) {
                call.lock.lockWith(call.options);
            } else if (!program.interruptedAtTimes(
                    () -> call.lock.tryLock(call.longest, call.options))) {
                call.timedOut();
                return null;
            }
        } catch (InterruptedException interrupted) {
            world.count(Feature.INTERRUPT);
            return null;
        } catch (Exception failure) {
            call.failed(failure);
            return null;
        }
        call.granted();
        world.count(Feature.THREAD_HOLD);
        Belief held = world.beliefs.add(call, tokenOf(call.lock), null);
        if (upgraded != null) {
            held.checkIsUpgradeOf(upgraded);
        }
        return held;
    }

    private long tokenOf(DistributedLock lock) {
        try {
            return lock.fencingToken().value();
        } catch (IllegalStateException local) {
            world.count(Feature.LOCAL_HOLD);
            return Beliefs.NO_TOKEN;
        }
    }

    private void work(Belief held, boolean mayNest) {
        Call call = held.call;
        program.sleep(program.pause());
        if (isStillHeld(held) && chance.percent(20)) {
            call.lock.run(() -> require(call.lock.holdCount() == 2, "%s is not counted up", held));
            world.count(Feature.REENTRY);
        }
        if (isStillHeld(held) && chance.percent(10)) {
            program.extend(held, call.lock::extend);
        }
        if (held.token != Beliefs.NO_TOKEN && chance.percent(world.isHot() ? 20 : 5)) {
            validate(held);
        }
        if (held.hasTicket() && held.previousToken != 0 && chance.percent(20)) {
            validatePrevious(held);
        }
        Belief second =
                isStillHeld(held)
                                && mayNest
                                && chance.percent(world.handsOff() || world.isHot() ? 20 : 70)
                        ? lockSecond(held)
                        : null;
        unlock(held);
        if (call.asyncRelease && held.token != Beliefs.NO_TOKEN && chance.percent(10)) {
            validate(held);
        }
        if (second != null) {
            work(second, false);
        } else if (call.isCached() && chance.percent(world.handsOff() ? 1 : 10)) {
            takeInABurst(call);
        }
    }

    private boolean isStillHeld(Belief held) {
        Duration left = held.call.lock.remaining();
        held.observe(left);
        return !left.isZero();
    }

    /** Takes locks in any order: the cluster has to refuse the wait that would never end. */
    private Belief lockSecond(Belief first) {
        if (first.call.isReadWrite() && chance.percent(50)) {
            return lock(first.call.counterpart(), first.call.isExclusive ? null : first);
        }
        for (int attempt = 0; attempt < 3; attempt++) {
            Call call = Call.any(program, this);
            call.longest = chance.percent(80) ? null : call.longest;
            if (call.lock != null && Collections.disjoint(call.names, first.call.names)) {
                return lock(call, null);
            }
        }
        return null;
    }

    private void validate(Belief held) {
        long earlierReleases = program.releases.count();
        try {
            TokenStatus status =
                    program.client.validate(
                            held.call.names.get(0).value(), new FencingToken(held.token));
            require(status != TokenStatus.STALE || !held.isInLog(), "%s is called stale", held);
            if (held.hasTicket() && !held.call.lock.remaining().isZero()) {
                held.checkValidated(status);
            }
            program.releases.checkQuery(earlierReleases);
            world.count(Feature.VALIDATION);
        } catch (RuntimeException failure) {
            program.expectOfCommand(failure);
        }
    }

    private void validatePrevious(Belief held) {
        try {
            TokenStatus status =
                    program.client.validate(
                            held.call.names.get(0).value(), new FencingToken(held.previousToken));
            require(status != TokenStatus.CURRENT, "the token before %s is called current", held);
        } catch (RuntimeException failure) {
            program.expectOfCommand(failure);
        }
    }

    private void unlock(Belief held) {
        boolean wasHeld = isStillHeld(held);
        held.end();
        try {
            held.call.lock.unlock();
            require(wasHeld, "the thread is not told that it has lost %s", held);
            if (held.call.asyncRelease) {
                program.releases.add(held);
            } else {
                held.ended(null);
            }
        } catch (RuntimeException failure) {
            held.ended(failure);
        }
    }

    /** Uses up the spare tokens of a cached lock, unless somebody else asks for it. */
    private void takeInABurst(Call first) {
        for (int take = 0; take < TAKES_IN_A_BURST; take++) {
            Call call = new Call(program, this, Feature.MUTEX, first.names.get(0));
            call.cache();
            Belief held = lock(call, null);
            if (held == null) {
                return;
            }
            unlock(held);
            if (!held.isFromCache()) {
                return;
            }
        }
        world.count(Feature.RENEWED_TOKENS);
    }
}
