package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that also counts the time for which the machine was suspended, as the cluster
 * does. For use by any thread.
 *
 * <p>On Linux, {@link System#nanoTime} stops during a suspend. The uptime does not, but it is slow
 * to read. A suspend also moves the wall clock against the monotonic one, so the uptime is read
 * only after such a move. The wall clock never adds any time itself, because it may have been set.
 * Without an uptime, this is the plain monotonic clock.
 */
public final class BootClock {
    /**
     * How often the wall clock is read at most. The kernel takes far longer than this to suspend
     * and resume, with the monotonic clock running, so the first call after a suspend notices it.
     */
    private static final long CHECK_PERIOD_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Two clocks that differ by no more than this agree. The uptime has steps of 10 ms. */
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int MAX_READS = 10;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The clock of all clients in this process. Its constructor needs the constants above. */
    public static final BootClock SYSTEM =
            new BootClock(System::nanoTime, System::currentTimeMillis, BootClock::readProcUptime);

    /** The time since the machine was started, including suspends. */
    public interface Uptime {
        long nanos() throws IOException;
    }

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private final Uptime uptime;

    private volatile long suspendedNanos;

    /** Written after {@link #suspendedNanos}, so that no thread skips a check that is under way. */
    private volatile long nextCheckNanos;

    /** The wall clock less the monotonic one, when the uptime was last read. */
    private volatile long wallOffsetNanos;

    /** The uptime less the monotonic clock, or null if it was never read. Guarded by this. */
    private @Nullable Long uptimeOffsetNanos;

    public BootClock(LongSupplier monotonicNanos, LongSupplier wallMillis, Uptime uptime) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        this.uptime = uptime;
        nextCheckNanos = monotonicNanos.getAsLong();
        wallOffsetNanos = wallOffsetAt(nextCheckNanos);
        boolean _ = measure(wallOffsetNanos);
    }

    public long nanoTime() {
        long nowNanos = monotonicNanos.getAsLong();
        if (nowNanos - nextCheckNanos >= 0) {
            long offsetNanos = wallOffsetAt(nowNanos);
            boolean isCurrent =
                    Math.abs(offsetNanos - wallOffsetNanos) <= TOLERANCE_NANOS
                            || measure(offsetNanos);
            nextCheckNanos = nowNanos + (isCurrent ? CHECK_PERIOD_NANOS : RETRY_NANOS);
        }
        return nowNanos + suspendedNanos;
    }

    /** Returns the total length of the suspends so far. */
    public long suspendedNanos() {
        long _ = nanoTime();
        return suspendedNanos;
    }

    /** Whether the uptime could be read, without which no suspend is counted. */
    synchronized boolean countsSuspends() {
        return uptimeOffsetNanos != null;
    }

    private long wallOffsetAt(long nowNanos) {
        return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()) - nowNanos;
    }

    /** Adds the time that only the uptime has counted. Returns false if that must be retried. */
    private synchronized boolean measure(long newWallOffsetNanos) {
        Long before = uptimeOffsetNanos;
        Long after = readUptimeOffset();
        if (after != null) {
            if (before != null && after - before > TOLERANCE_NANOS) {
                suspendedNanos += after - before;
            }
            uptimeOffsetNanos = after;
        } else if (before != null) {
            return false;
        }
        wallOffsetNanos = newWallOffsetNanos;
        return true;
    }

    private @Nullable Long readUptimeOffset() {
        try {
            for (int i = 0; i < MAX_READS; i++) {
                long startNanos = monotonicNanos.getAsLong();
                long uptimeNanos = uptime.nanos();
                // A pause of this thread during the read would look like a suspend.
                if (monotonicNanos.getAsLong() - startNanos <= TOLERANCE_NANOS / 2) {
                    return uptimeNanos - startNanos;
                }
            }
            return null;
        } catch (IOException | RuntimeException | OutOfMemoryError unreadable) {
            return null;
        }
    }

    /** Uses a stream, because an interrupted thread cannot read from a channel. */
    static long readProcUptime() throws IOException {
        try (InputStream file = new FileInputStream("/proc/uptime")) {
            String text = new String(file.readNBytes(64), StandardCharsets.US_ASCII);
            return (long) (Double.parseDouble(text.substring(0, text.indexOf(' '))) * 1e9);
        }
    }
}
