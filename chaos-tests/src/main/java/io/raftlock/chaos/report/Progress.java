package io.raftlock.chaos.report;

import java.io.Console;
import java.io.PrintStream;
import java.time.Duration;

/**
 * Prints the progress of a run. A terminal shows one line that is updated. Other outputs get a line
 * every 10 s. Owned by one thread, which passes a status about once a second.
 */
public final class Progress {
    /** Narrower than any terminal, because a wrapped line could not be overwritten. */
    static final int WIDTH = 79;

    private static final Duration EVERY = Duration.ofSeconds(10);

    private final PrintStream out;
    private final boolean isTerminal;
    private final Duration total;
    private Duration next = Duration.ZERO;
    private boolean isLineOpen;

    /**
     * @param total expected duration of the run
     */
    public Progress(PrintStream out, Duration total) {
        this(out, total, isOnTerminal());
    }

    @SuppressWarnings("SystemConsoleNull") // from Java 25 on, it is null again without a terminal
    private static boolean isOnTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    Progress(PrintStream out, Duration total, boolean isTerminal) {
        this.out = out;
        this.total = total;
        this.isTerminal = isTerminal;
    }

    /** Prints the status of the run, if it is due. */
    public void show(Duration elapsed, String status) {
        String line = "%s/%s %s".formatted(minutes(elapsed), minutes(total), status);
        if (isTerminal) {
            out.print("\r" + padded(cut(line)));
            out.flush();
            isLineOpen = true;
        } else if (elapsed.compareTo(next) >= 0) {
            out.println(line);
            next = elapsed.plus(EVERY);
        }
    }

    /** Ends the updated line, so that other output can follow. */
    public void end() {
        if (isLineOpen) {
            out.println();
            isLineOpen = false;
        }
    }

    private static String minutes(Duration time) {
        return "%d:%02d".formatted(time.toMinutes(), time.toSecondsPart());
    }

    private static String cut(String line) {
        return line.length() <= WIDTH ? line : line.substring(0, WIDTH - 1) + "…";
    }

    private static String padded(String line) {
        return line + " ".repeat(WIDTH - line.length());
    }
}
