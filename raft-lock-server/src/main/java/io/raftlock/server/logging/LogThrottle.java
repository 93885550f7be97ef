package io.raftlock.server.logging;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Lets a recurring message be logged at most once per interval. Thread-safe. */
public final class LogThrottle {
    private final long intervalNanos;
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

    public LogThrottle(Duration interval) {
        intervalNanos = interval.toNanos();
    }

    /** Returns whether the caller may log now, and if so starts the next interval. */
    public boolean tryAcquire() {
        long due = dueNanos.get();
        long now = System.nanoTime();
        return now - due >= 0 && dueNanos.compareAndSet(due, now + intervalNanos);
    }
}
