package io.raftlock.bench.redis;

/**
 * One thing that went wrong for a Redisson client.
 *
 * @param detail one line, which is the same for findings with the same cause
 */
record Finding(Kind kind, String detail) {
    /** The columns of the report. */
    enum Kind {
        CALLER_THREW("callers' exceptions"),
        WAITER_THREW("waiters that threw"),
        OVERSLEPT("waiters that overslept"),
        SURPLUS_HOLD("callers with a surplus hold"),
        LOST("watchdog locks lost"),
        OVERLAP("overlaps");

        final String heading;

        Kind(String heading) {
            this.heading = heading;
        }
    }

    static Finding parse(String line) {
        String[] parts = line.split(" ", 2);
        return new Finding(Kind.valueOf(parts[0]), parts[1]);
    }

    String line() {
        return kind + " " + detail;
    }
}
