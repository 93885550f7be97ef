package io.raftlock.chaos.report;

import java.util.Locale;

/** Maps a period of the run onto a length, and formats times. */
record TimeAxis(long fromNanos, long toNanos) {
    private static final double NANOS_PER_SECOND = 1e9;

    double seconds() {
        return (toNanos - fromNanos) / NANOS_PER_SECOND;
    }

    /** Returns where a time is on an axis of that length. Times outside are at its ends. */
    double position(long atNanos, double length) {
        double share = (double) (atNanos - fromNanos) / Math.max(1, toNanos - fromNanos);
        return Math.min(1, Math.max(0, share)) * length;
    }

    /** Returns the shortest axis that has both this period and another one. */
    TimeAxis including(long otherFromNanos, long otherToNanos) {
        return new TimeAxis(Math.min(fromNanos, otherFromNanos), Math.max(toNanos, otherToNanos));
    }

    /** Formats a time as seconds since the axis begins, such as +12.345 s. */
    String moment(long atNanos) {
        return String.format(Locale.ROOT, "%+.3f s", (atNanos - fromNanos) / NANOS_PER_SECOND);
    }

    /** Formats a duration, such as 3.2 ms or 1.25 s. */
    static String duration(long nanos) {
        return nanos < NANOS_PER_SECOND
                ? String.format(Locale.ROOT, "%.1f ms", nanos / 1e6)
                : String.format(Locale.ROOT, "%.2f s", nanos / NANOS_PER_SECOND);
    }
}
