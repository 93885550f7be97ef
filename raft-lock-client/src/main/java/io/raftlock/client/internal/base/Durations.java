package io.raftlock.client.internal.base;

import io.raftlock.protocol.ProtocolLimits;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Checks, converts and formats the durations that callers pass. */
public final class Durations {
    private static final Duration MAX_HOLD_TIME = Duration.ofMillis(ProtocolLimits.MAX_HOLD_MILLIS);

    /** The cap on waits, so that subtracting one deadline from another cannot overflow. */
    private static final long MAX_WAIT_NANOS = Long.MAX_VALUE / 2;

    private Durations() {}

    /** Returns the duration in nanoseconds, saturating on overflow. */
    public static long nanos(Duration duration) {
        return TimeUnit.NANOSECONDS.convert(duration);
    }

    /** Returns the time on the loop's clock at which a wait that begins now ends. */
    public static long deadline(Loop loop, long waitNanos) {
        return loop.nanoTime() + Math.min(waitNanos, MAX_WAIT_NANOS);
    }

    /**
     * Checks that the duration is positive, and returns it.
     *
     * @param name the duration's name in the exception message
     * @throws IllegalArgumentException if it is zero or negative
     */
    public static Duration requirePositive(Duration duration, String name) {
        Objects.requireNonNull(duration, name);
        if (!duration.isPositive()) {
            throw new IllegalArgumentException(
                    "%s must be positive, but was %s".formatted(name, seconds(duration)));
        }
        return duration;
    }

    /**
     * Converts a hold time to milliseconds, rounding up.
     *
     * @param name the duration's name in the exception message
     * @throws IllegalArgumentException if the time is zero, negative, or more than ten years
     */
    public static long holdMillis(String name, Duration duration) {
        if (!duration.isPositive() || duration.compareTo(MAX_HOLD_TIME) > 0) {
            throw new IllegalArgumentException(
                    "%s must be positive and at most ten years, but was %s"
                            .formatted(name, seconds(duration)));
        }
        return duration.plusNanos(999_999).toMillis();
    }

    /**
     * Checks the lifetime of a latch or of a change to a semaphore's size, and converts it to
     * milliseconds, rounding up.
     */
    public static long lifetimeMillis(Duration lifetime) {
        return holdMillis("a lifetime", Objects.requireNonNull(lifetime, "lifetime"));
    }

    /** Checks that a {@code cacheFor} duration is from zero to ten years, and returns it. */
    public static Duration requireCacheTime(Duration time) {
        Objects.requireNonNull(time, "time");
        if (time.isNegative() || time.compareTo(MAX_HOLD_TIME) > 0) {
            throw new IllegalArgumentException(
                    "cacheFor must be from zero to ten years, but was " + seconds(time));
        }
        return time;
    }

    /** Formats a duration in seconds. */
    public static String seconds(Duration time) {
        return BigDecimal.valueOf(time.getSeconds())
                        .add(BigDecimal.valueOf(time.getNano(), 9))
                        .stripTrailingZeros()
                        .toPlainString()
                + " s";
    }
}
