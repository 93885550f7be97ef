package io.raftlock.cli;

import java.io.PrintWriter;
import java.time.Duration;

/** Prints a command's progress, skipping repeated lines and limiting the rate. */
final class ProgressLines {
    private final PrintWriter out;
    private final long intervalNanos;
    private String lastLine = "";
    private long lastShownNanos;

    /** Creates an instance that prints at most one line a second. */
    ProgressLines(PrintWriter out) {
        this(out, Duration.ofSeconds(1));
    }

    ProgressLines(PrintWriter out, Duration interval) {
        this.out = out;
        intervalNanos = interval.toNanos();
    }

    void show(String line) {
        long nowNanos = System.nanoTime();
        if (!line.equals(lastLine)
                && (lastLine.isEmpty() || nowNanos - lastShownNanos >= intervalNanos)) {
            showNow(line);
            lastShownNanos = nowNanos;
        }
    }

    /** Prints the line, even if it is a repeat or exceeds the rate limit. */
    void showNow(String line) {
        out.println("raft-lock: " + line);

        lastLine = line;
    }
}
