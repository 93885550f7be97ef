package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.client.DistributedLock;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Acquires a lock by the interface {@link java.util.concurrent.locks.Lock}, reenters it up to three
 * times, and unlocks it as often. Calls of that interface have no metadata, so only their tokens
 * connect them with commands in the log.
 */
final class Reentry extends ClientWorkload {
    private static final List<Action> WAYS =
            List.of(Action.LOCK, Action.TRY_LOCK, Action.TIMED_LOCK);
    private static final int MOST_AGAIN = 3;
    private static final int LONGEST_WAIT_MILLIS = 100;

    Reentry(Actor actor, WatchedClient client) {
        super(actor, client);
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        DistributedLock lock = client.lock(actor.randomLock());
        Action action = WAYS.get(actor.random().nextInt(WAYS.size()));
        long call = actor.calls().invoked(actor.number(), action, lock.name(), 0);
        boolean taken;
        try {
            taken = take(lock, action);
        } catch (InterruptedException | RuntimeException e) {
            actor.calls().returned(call, CallOutcome.ofAcquire(e));
            return;
        }
        client.look();
        long token = HeldByThread.tokenOf(lock);
        if (!taken) {
            actor.calls().returned(call, CallOutcome.fail("not available"));
        } else if (token == HeldByThread.LOST) {
            actor.calls().returned(call, CallOutcome.info("lost as soon as granted"));
            unlockInner(lock, 1);
        } else {
            use(lock, holding(call, lock, token));
        }
    }

    private boolean take(DistributedLock lock, Action action) throws InterruptedException {
        if (action == Action.LOCK) {
            lock.lock();
            return true;
        }
        if (action == Action.TRY_LOCK) {
            return lock.tryLock();
        }
        long millis = 1L + actor.random().nextInt(LONGEST_WAIT_MILLIS);
        return lock.tryLock(millis, TimeUnit.MILLISECONDS);
    }

    private void use(DistributedLock lock, Holding holding) {
        int again = 0;
        int wanted = actor.random().nextInt(MOST_AGAIN + 1);
        while (again < wanted && reenter(lock, holding)) {
            again++;
        }
        unlockInner(lock, again);
        holding.release();
    }

    /**
     * Reenters the lock.
     *
     * @return whether another unlock is necessary
     */
    private boolean reenter(DistributedLock lock, Holding holding) {
        holding.keep(actor.randomNanos(actor.spec().holdMillis()) / MOST_AGAIN);
        if (!lock.isHeldByCurrentThread()) {
            return false;
        }
        long call =
                actor.calls().invoked(actor.number(), Action.REENTER, lock.name(), holding.token());
        try {
            lock.lock();
        } catch (RuntimeException e) {
            actor.calls().returned(call, CallOutcome.ofAcquire(e));
            return false;
        }
        long token = HeldByThread.tokenOf(lock);
        if (token == HeldByThread.LOST) {
            actor.calls().returned(call, CallOutcome.info("lost"));
        } else {
            actor.calls().returned(call, Result.OK, token, "");
        }
        return true;
    }

    private Holding holding(long call, DistributedLock lock, long token) {
        long at = actor.calls().returned(call, Result.OK, token, "");
        return new Holding(actor, call, lock.name(), token, at, new HeldByThread(lock, token));
    }

    /** Undoes reentries. These unlocks do not release the lock, and throw if the hold is lost. */
    private static void unlockInner(DistributedLock lock, int count) {
        for (int i = 0; i < count; i++) {
            CallOutcome _ = HeldByThread.unlock(lock);
        }
    }
}
