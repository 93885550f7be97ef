package io.raftlock.server.logging;

import java.time.Duration;

/** Lets a recurring message be logged at most once per interval. Thread-safe. */
public final class LogThrottle {
    private final long intervalNanos;
    private boolean hasLogged;
    private long lastLogNanos;

    public LogThrottle(Duration interval) {
        intervalNanos = interval.toNanos();
    }

    /** Returns whether the caller may log now, and if so starts the next interval. */
    public boolean tryAcquire() {
        return tryAcquire(System.nanoTime());
    }

    /** Like {@link #tryAcquire()}, for a caller that has its own clock. */
    public synchronized boolean tryAcquire(long nowNanos) {
        if (!isDue(nowNanos)) {
            return false;
        }
        hasLogged = true;
        lastLogNanos = nowNanos;
        return true;
    }

    /** Returns whether the caller could log now, without starting the next interval. */
    public synchronized boolean isDue(long nowNanos) {
        return !hasLogged || nowNanos - lastLogNanos >= intervalNanos;
    }
}
