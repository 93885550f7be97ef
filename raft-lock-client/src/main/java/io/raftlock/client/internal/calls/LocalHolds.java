package io.raftlock.client.internal.calls;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.Lender;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The holds that this client has granted locally because the cluster was unreachable. They provide
 * mutual exclusion only among this client's callers. Owned by the loop.
 */
final class LocalHolds implements Lender {
    private static final int MIN_PRUNE_THRESHOLD = 100;

    private final Loop loop;
    private final Callbacks callbacks;
    private final Consumer<AcquireCall> resubmit;
    private final Map<LockName, Hold> holds = new HashMap<>();

    /** The calls that wait for locally held locks, whatever their own policy for outages. */
    private final Set<AcquireCall> waiters = new LinkedHashSet<>();

    /** Lost holds whose threads may not have noticed the loss yet. */
    private final List<Hold> lostHolds = new ArrayList<>();

    private int pruneThreshold = MIN_PRUNE_THRESHOLD;

    /**
     * The call that is being granted, kept for {@link #restart} in case an internal failure
     * interrupts the grant.
     */
    private @Nullable AcquireCall callBeingGranted;

    /**
     * Creates an empty set of local holds.
     *
     * @param resubmit resubmits a call that has waited for a local hold
     */
    LocalHolds(Loop loop, Callbacks callbacks, Consumer<AcquireCall> resubmit) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.resubmit = resubmit;
    }

    /**
     * Returns whether one of the call's locks is held locally. If so, queues the call, or completes
     * it without the lock if it may not wait.
     */
    boolean waitIfHeld(AcquireCall call) {
        if (holds.isEmpty() || call.lock().names().stream().noneMatch(holds::containsKey)) {
            return false;
        }
        if (call.mayQueue()) {
            call.setBehindLocalHold(true);
            waiters.add(call);
        } else {
            boolean _ = call.complete(Optional.empty());
        }
        return true;
    }

    List<AcquireCall> waitingCalls() {
        return List.copyOf(waiters);
    }

    /** Removes the call if it is waiting. */
    void giveUp(AcquireCall call) {
        waiters.remove(call);
    }

    Collection<Hold> holds() {
        return holds.values();
    }

    /**
     * Grants the lock. The caller must ensure that no thread of this client holds the lock, and
     * that no thread has lost it without noticing.
     */
    void grant(AcquireCall call) {
        long maxHoldMillis = call.lock().maxHoldMillis();
        Long deadline =
                maxHoldMillis == 0
                        ? null
                        : loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxHoldMillis);
        Hold hold = new Hold(call.lock(), call.number(), /* token= */ null, loop, this, deadline);
        callBeingGranted = call;
        holds.put(hold.name(), hold);
        boolean isDelivered = call.complete(Optional.of(hold));
        callBeingGranted = null;
        if (isDelivered) {
            hold.startTimer();
        } else {
            removeAndResubmitWaiters(hold);
        }
    }

    private void removeAndResubmitWaiters(Hold hold) {
        holds.remove(hold.name());
        List<AcquireCall> calls = waitingCalls();
        waiters.clear();
        calls.forEach(call -> call.setBehindLocalHold(false));
        calls.forEach(resubmit);
    }

    /** Remembers a lost hold while its thread may be unaware of the loss. */
    void rememberLostHold(Hold lostHold) {
        if (lostHolds.size() >= pruneThreshold) {
            lostHolds.removeIf(hold -> !hold.isReliedOn());
            pruneThreshold = MIN_PRUNE_THRESHOLD + lostHolds.size() + lostHolds.size() / 8;
        }
        if (lostHold.isReliedOn()) {
            lostHolds.add(lostHold);
        }
    }

    /** Whether a thread has lost the lock and may still rely on it. */
    boolean isReliedOn(LockName name) {
        return lostHolds.stream()
                .anyMatch(hold -> hold.names().contains(name) && hold.isReliedOn());
    }

    /**
     * Recovers from an internal failure, which has ended all calls and timers. The holds are kept,
     * because their threads may still be working. Ending a local hold would admit the next caller
     * at once, since there is no lease to keep that caller out until the holder has stopped.
     */
    void restart() {
        waiters.clear();
        if (callBeingGranted != null && !callBeingGranted.promise().hasValue()) {
            holds.remove(callBeingGranted.name());
        }
        callBeingGranted = null;
        holds.values().removeIf(Hold::wasReleased);
        holds.values().forEach(Hold::startTimer);
    }

    /** Ends all holds and fails all waiting calls when the client is closed. */
    void close() {
        List.copyOf(holds.values()).forEach(hold -> hold.lose(LossReason.CLIENT_CLOSED, callbacks));
        holds.clear();
        waitingCalls().forEach(call -> call.fail(Errors::closed));
        waiters.clear();
    }

    // -- Lender methods: local holds have no lease that could expire

    @Override
    public boolean isLeaseLive(long nowNanos) {
        return true;
    }

    @Override
    public long leaseLeftNanos(long nowNanos) {
        return Long.MAX_VALUE;
    }

    @Override
    public LossReason leaseEnd() {
        return LossReason.CLIENT_CLOSED;
    }

    @Override
    public String explanation(LossReason reason) {
        return "";
    }

    @Override
    public void holdEnded(Hold hold, LossReason reason) {
        if (holds.get(hold.name()) == hold) {
            hold.lose(reason, callbacks);
            rememberLostHold(hold);
            removeAndResubmitWaiters(hold);
        }
    }

    void release(ReleaseCall call) {
        Hold hold = call.hold();
        hold.cancelTimer();
        if (holds.get(hold.name()) == hold) {
            removeAndResubmitWaiters(hold);
        }
        call.promise().complete(hold);
    }

    void extend(ExtendCall call) {
        Hold hold = call.hold();
        long nanos = TimeUnit.MILLISECONDS.toNanos(call.holdMillis());
        if (hold.setDeadline(loop.nanoTime() + nanos)) {
            call.promise().complete(hold);
        } else {
            call.lost(hold.endReason());
        }
    }
}
