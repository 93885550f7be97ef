package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The times at which a job gets SIGTERM and SIGKILL unless its lease is renewed, in hundredths of a
 * second since boot. The times are absolute, so a delay in sending them to the {@link Watchdog}
 * cannot postpone the signals.
 */
record Deadlines(long termCentis, long killCentis) {
    private static final Path UPTIME = Path.of("/proc/uptime");

    /** The minimum time allowed for killed processes to exit. */
    private static final long MIN_MARGIN_CENTIS = 20;

    /**
     * Returns the deadlines for a lease with the given time remaining. SIGTERM is due a third of
     * the TTL before the lease ends, and SIGKILL a tenth of the TTL before it ends.
     *
     * @param nowCentis the current time, read before {@code remaining} so that a pause in between
     *     makes the deadlines earlier
     */
    static Deadlines of(long nowCentis, Duration remaining, Duration ttl) {
        long leaseEndCentis = nowCentis + centis(remaining);
        return new Deadlines(leaseEndCentis - centis(ttl) / 3, leaseEndCentis - centis(ttl) / 10);
    }

    /**
     * Returns the deadlines that replace these, given the time that now remains on the lease.
     *
     * <p>A forced release shortens the lease to the revocation grace period, which may be less than
     * the tenth of the TTL that {@link #of} reserves after SIGKILL. The job would then be killed at
     * once. Instead, SIGKILL is brought forward only to {@link #MIN_MARGIN_CENTIS} before the lease
     * ends, so that the job gets nearly all of the grace period.
     */
    Deadlines next(long nowCentis, Duration remaining, Duration ttl) {
        Deadlines defaultDeadlines = of(nowCentis, remaining, ttl);
        long cappedKillCentis =
                Math.min(killCentis, nowCentis + centis(remaining) - MIN_MARGIN_CENTIS);
        return new Deadlines(
                defaultDeadlines.termCentis,
                Math.max(defaultDeadlines.killCentis, cappedKillCentis));
    }

    /**
     * Reads the uptime, the only monotonic clock that a shell can also read. It includes time spent
     * suspended.
     */
    static long nowCentis() throws IOException {
        String uptime = Files.readString(UPTIME);
        return Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
    }

    private static long centis(Duration time) {
        return time.toMillis() / 10;
    }

    /** Whether the kill deadlines differ by more than a rounding error. */
    boolean killTimeDiffersFrom(Deadlines other) {
        return Math.abs(killCentis - other.killCentis) > 2;
    }
}
