package io.raftlock.server.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls a condition until a deadline. */
public final class Polling {
    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(2).toNanos();

    private Polling() {}

    /**
     * Returns true once the condition holds, or false if the deadline passes or the thread is
     * interrupted before that.
     */
    public static boolean until(BooleanSupplier condition, BooleanSupplier deadlinePassed) {
        while (!condition.getAsBoolean()) {
            if (deadlinePassed.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
        return true;
    }

    /** Returns a condition that becomes true once {@code timeout} has elapsed. */
    public static BooleanSupplier deadlineIn(Duration timeout) {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start >= timeout.toNanos();
    }
}
