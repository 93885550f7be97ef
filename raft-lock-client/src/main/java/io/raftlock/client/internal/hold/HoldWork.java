package io.raftlock.client.internal.hold;

import io.raftlock.client.LossReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The work that is known to run under one hold, such as a task or a transaction. Any thread may
 * call this, including the loop, so the synchronized sections run nobody else's code.
 */
public final class HoldWork {
    private @Nullable List<Consumer<LossReason>> stops;
    private @Nullable LossReason loss;
    private @Nullable Runnable afterLast;

    /**
     * Registers a piece of work.
     *
     * @param stop runs once if the hold is lost, on a thread that it may block. If the loss is
     *     already known, that is the calling thread
     * @return what the work must run when it has ended
     */
    public Runnable begin(Consumer<LossReason> stop) {
        LossReason known;
        synchronized (this) {
            if (stops == null) {
                stops = new ArrayList<>(2);
            }
            stops.add(stop);
            known = loss;
        }
        if (known != null) {
            stop.accept(known);
        }
        return () -> end(stop);
    }

    /** As {@link #begin}, for work that is stopped only if an operator takes the hold. */
    public Runnable beginInterruptible(Runnable stop) {
        return begin(
                reason -> {
                    if (reason == LossReason.FORCED || reason == LossReason.SESSION_CLOSED) {
                        stop.run();
                    }
                });
    }

    private void end(Consumer<LossReason> stop) {
        Runnable next = null;
        synchronized (this) {
            if (stops != null && stops.remove(stop) && stops.isEmpty()) {
                next = afterLast;
                afterLast = null;
            }
        }
        if (next != null) {
            next.run();
        }
    }

    /** Stops all work, unless an earlier call has. */
    void stop(LossReason reason, Executor threads) {
        List<Consumer<LossReason>> running;
        synchronized (this) {
            if (loss != null) {
                return;
            }
            running = stops == null ? List.of() : List.copyOf(stops);
            loss = reason;
        }
        for (Consumer<LossReason> stop : running) {
            threads.execute(() -> stop.accept(reason));
        }
    }

    public synchronized boolean isRunning() {
        return stops != null && !stops.isEmpty();
    }

    /**
     * Has the last piece of work run the task when it ends, in place of any earlier task.
     *
     * @return false if no work is running, in which case the task never runs
     */
    public synchronized boolean afterLast(Runnable task) {
        boolean isRunning = isRunning();
        afterLast = isRunning ? task : null;
        return isRunning;
    }
}
