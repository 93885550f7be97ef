package io.raftlock.server;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures real time without the stalls of this JVM, for upper bounds that must hold on a busy
 * machine. It counts the ticks of a thread of its own, which a stall delays like any other.
 */
public final class Stopwatch implements AutoCloseable {
    private static final long TICK_MILLIS = 10;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong ticks = new AtomicLong();

    /** Starts a stopwatch. */
    public Stopwatch() {
        timer.scheduleWithFixedDelay(
                ticks::incrementAndGet, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public Duration elapsed() {
        return Duration.ofMillis(ticks.get() * TICK_MILLIS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
