package io.raftlock.connection;

import java.time.Duration;

/**
 * A timeout that leaves out the stalls of its own event loop, such as class loading or a paused
 * process, so that they do not count against a node. It runs in short steps, and a stall uses up
 * only one of them. Confined to that loop.
 */
public final class ActiveTimeout {
    private static final Duration STEP = Duration.ofMillis(50);

    private final Timers timers;
    private final Runnable onTimeout;
    private Runnable cancelStep = () -> {};

    /** The timers of an event loop. */
    public interface Timers {
        /** Schedules the task, and returns an action that cancels it. */
        Runnable schedule(Runnable task, long delayNanos);
    }

    /** Starts the timeout. */
    public ActiveTimeout(Timers timers, Duration limit, Runnable onTimeout) {
        this.timers = timers;
        this.onTimeout = onTimeout;
        await(limit);
    }

    private void await(Duration remaining) {
        cancelStep =
                remaining.compareTo(STEP) <= 0
                        ? timers.schedule(onTimeout, remaining.toNanos())
                        : timers.schedule(() -> await(remaining.minus(STEP)), STEP.toNanos());
    }

    public void cancel() {
        cancelStep.run();
    }
}
