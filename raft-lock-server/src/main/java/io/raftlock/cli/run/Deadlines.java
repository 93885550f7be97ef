package io.raftlock.cli.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * When a job gets SIGTERM and SIGKILL unless its lease is renewed, in hundredths of a second since
 * boot. They are points in time, so a pause on their way to the watchdog cannot postpone them.
 */
record Deadlines(long termCentis, long killCentis) {
    private static final Path UPTIME = Path.of("/proc/uptime");

    /** The least time for killed processes to die. */
    private static final long LEAST_MARGIN_CENTIS = 20;

    /**
     * @param nowCentis read before {@code remaining}, so that a pause in between errs early
     */
    static Deadlines of(long nowCentis, Duration remaining, Duration ttl) {
        long end = nowCentis + centis(remaining);
        return new Deadlines(end - centis(ttl) / 3, end - centis(ttl) / 10);
    }

    /**
     * Returns the deadlines that follow these. When an operator cuts the lease short, the job gets
     * nearly all of the grace, which may be less than the usual margin.
     */
    Deadlines next(long nowCentis, Duration remaining, Duration ttl) {
        Deadlines usual = of(nowCentis, remaining, ttl);
        long kept = Math.min(killCentis, nowCentis + centis(remaining) - LEAST_MARGIN_CENTIS);
        return new Deadlines(usual.termCentis, Math.max(usual.killCentis, kept));
    }

    /** Reads the one steady clock that a shell can read too. It counts while the machine sleeps. */
    static long nowCentis() throws IOException {
        String uptime = Files.readString(UPTIME);
        return Long.parseLong(uptime.substring(0, uptime.indexOf(' ')).replace(".", ""));
    }

    private static long centis(Duration time) {
        return time.toMillis() / 10;
    }

    /** Whether the lease has changed, and not only how it was rounded. */
    boolean differFrom(Deadlines other) {
        return Math.abs(killCentis - other.killCentis) > 2;
    }
}
