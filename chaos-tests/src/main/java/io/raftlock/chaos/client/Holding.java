package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.DetachedHold;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A hold of an actor, from its grant until it is released or lost. Owned by the actor. */
final class Holding {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Actor actor;
    private final long call;
    private final String lock;
    private final long token;
    private final LockHandle held;
    private long heldAtNanos;
    private boolean over;
    private Action usualRelease = Action.RELEASE;

    /**
     * @param call id of the acquire
     * @param grantedNanos when the acquire returned
     */
    Holding(Actor actor, long call, String lock, long token, long grantedNanos, LockHandle held) {
        this.actor = actor;
        this.call = call;
        this.lock = lock;
        this.token = token;
        this.held = held;
        this.heldAtNanos = grantedNanos;
    }

    /** Sets the kind of call that {@link #release()} is, given the options of the acquire. */
    Holding releasedBy(Action action) {
        usualRelease = action;
        return this;
    }

    String lock() {
        return lock;
    }

    long token() {
        return token;
    }

    long call() {
        return call;
    }

    /** Keeps the lock for a duration, or until the actor must stop, without checking the hold. */
    void keep(long nanos) {
        actor.gate().rest(nanos);
    }

    /** Keeps the lock for a duration, and checks every 20 ms whether it is still held. */
    void keepAndCheck(long nanos) {
        long end = System.nanoTime() + nanos;
        while (end - System.nanoTime() > 0 && !actor.gate().isStopped()) {
            if (!look()) {
                believedNoMore(true);
                return;
            }
            actor.calls().believed(heldAtNanos, call, false, false);
            actor.gate().rest(Math.min(LOOK_NANOS, end - System.nanoTime()));
        }
    }

    /** Stops using the lock without releasing it. */
    void stopUsing() {
        if (!over) {
            believedNoMore(!look());
        }
    }

    /** Releases the lock. */
    void release() {
        release(usualRelease);
    }

    /** Releases the lock, and reports that as this kind of call. */
    void release(Action action) {
        stopUsing();
        long release = actor.calls().invoked(actor.number(), action, lock, token);
        actor.calls().returned(release, held.release());
    }

    /**
     * Detaches the hold, and returns empty if that fails. Otherwise {@link #wasTakenUntil} has to
     * follow.
     */
    Optional<DetachedHold> detach(Duration longest) {
        boolean wasHeld = look();
        long detach = actor.calls().invoked(actor.number(), Action.DETACH, lock, token);
        try {
            DetachedHold detached = held.detach(longest);
            actor.calls().returned(detach, CallOutcome.DONE);
            return Optional.of(detached);
        } catch (RuntimeException e) {
            actor.calls().returned(detach, CallOutcome.ofRelease(e));
            believedNoMore(!wasHeld);
            return Optional.empty();
        }
    }

    /** Reports until when nobody else can have had the lock, although the hold has ended. */
    void wasTakenUntil(long nanos) {
        heldAtNanos = nanos;
        believedNoMore(false);
    }

    /**
     * Checks the hold. Reads the time first, so that a pause does not extend the reported belief.
     */
    private boolean look() {
        long now = actor.calls().nowNanos();
        if (!held.isHeld()) {
            return false;
        }
        heldAtNanos = now;
        return true;
    }

    private void believedNoMore(boolean lost) {
        over = true;
        actor.calls().believed(heldAtNanos, call, true, lost);
    }
}
