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
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Locks that threads hold within this client alone, since the cluster is out of reach. Owned by the
 * loop.
 */
final class LocalHolds implements Lender {
    private static final int FEW = 100;

    private final Loop loop;
    private final Callbacks callbacks;
    private final Consumer<AcquireCall> submit;
    private final Map<LockName, Hold> holds = new HashMap<>();

    /** Calls for locks that are held here, whether or not they would take one here themselves. */
    private final Set<AcquireCall> waiting = new LinkedHashSet<>();

    /** Holds of the cluster that threads have lost, and may still rely on. */
    private final List<Hold> lost = new ArrayList<>();

    private int mostLost = FEW;

    /** The call that is being granted, which a failure may interrupt. */
    private @Nullable AcquireCall granting;

    /**
     * @param submit starts a call again that has waited here
     */
    LocalHolds(Loop loop, Callbacks callbacks, Consumer<AcquireCall> submit) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.submit = submit;
    }

    /** Lets the call wait if a thread holds one of its locks here; otherwise returns false. */
    boolean await(AcquireCall call) {
        if (holds.isEmpty() || call.lock().names().stream().noneMatch(holds::containsKey)) {
            return false;
        }
        waiting.add(call);
        return true;
    }

    /** Returns the calls that wait. */
    List<AcquireCall> waiting() {
        return List.copyOf(waiting);
    }

    /** The call no longer waits, if it did. */
    void giveUp(AcquireCall call) {
        waiting.remove(call);
    }

    boolean isIdle() {
        return holds.isEmpty();
    }

    /** Grants the lock, which no thread of this client holds or may rely on. */
    void grant(AcquireCall call) {
        long maxHoldMillis = call.lock().maxHoldMillis();
        Long deadline =
                maxHoldMillis == 0
                        ? null
                        : loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxHoldMillis);
        Hold hold = new Hold(call.lock(), call.number(), null, loop, this, deadline);
        granting = call;
        holds.put(hold.name(), hold);
        boolean isDelivered = call.complete(Optional.of(hold));
        granting = null;
        if (isDelivered) {
            hold.startTimer();
        } else {
            end(hold);
        }
    }

    private void end(Hold hold) {
        holds.remove(hold.name());
        List<AcquireCall> next = waiting();
        waiting.clear();
        next.forEach(submit);
    }

    /** The cluster's hold has ended, and its thread may not know. */
    void remember(Hold ended) {
        if (lost.size() >= mostLost) {
            lost.removeIf(hold -> !hold.isReliedOn());
            mostLost = FEW + 2 * lost.size();
        }
        if (ended.isReliedOn()) {
            lost.add(ended);
        }
    }

    /** Whether a thread may still rely on a hold of that lock, which it has lost. */
    boolean isReliedOn(LockName name) {
        return lost.stream().anyMatch(hold -> hold.names().contains(name) && hold.isReliedOn());
    }

    /**
     * Goes on after a failure of the client, which has ended all calls and timers. The holds stay:
     * they have no lease that would give their threads time to stop.
     */
    void restart() {
        waiting.clear();
        if (granting != null && !granting.promise().hasValue()) {
            holds.remove(granting.name());
        }
        granting = null;
        holds.values().removeIf(Hold::wasReleased);
        holds.values().forEach(Hold::startTimer);
    }

    /** The client is closed. */
    void close() {
        List.copyOf(holds.values()).forEach(hold -> hold.lose(LossReason.CLIENT_CLOSED, callbacks));
        holds.clear();
        waiting().forEach(call -> call.fail(Errors::closed));
        waiting.clear();
    }

    // -- as the lender of its holds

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
    public String explanation(LossReason lost) {
        return "";
    }

    @Override
    public void holdEnded(Hold hold, LossReason reason) {
        if (holds.get(hold.name()) == hold) {
            hold.lose(reason, callbacks);
            remember(hold);
            end(hold);
        }
    }

    void release(ReleaseCall call) {
        Hold hold = call.hold();
        hold.cancelTimer();
        if (holds.get(hold.name()) == hold) {
            end(hold);
        }
        call.promise().complete(hold);
    }

    void extend(ExtendCall call) {
        Hold hold = call.hold();
        long nanos = TimeUnit.MILLISECONDS.toNanos(call.holdMillis());
        if (hold.setDeadline(loop.nanoTime() + nanos)) {
            call.promise().complete(hold);
        } else {
            LossReason reason = hold.lossReason();
            call.lost(reason == null ? LossReason.NO_LONGER_HELD : reason);
        }
    }
}
