package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.ExitCode;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Prints a list page by page, so that its length takes no memory. */
final class Listing {
    private static final int PAGE_SIZE = 1_000;
    private static final Duration QUIET_TIME = Duration.ofSeconds(2);

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Show only the first N. Default: all.")
    private long limit = Long.MAX_VALUE;

    /**
     * Some items, and how each is shown.
     *
     * @param cursor for the next page, or empty after the last
     */
    record Page<T>(
            List<T> items,
            String cursor,
            Function<T, ObjectNode> json,
            Function<T, List<String>> row) {}

    /** Asks for pages. */
    interface Source<T> {
        Page<T> after(String cursor, int most) throws InterruptedException;
    }

    /**
     * Prints the items, and returns the exit code. JSON has the form of one page of the HTTP API,
     * with an item on each line.
     *
     * @param what the items are, in the plural
     */
    <T> int print(String what, TextTable table, Source<T> source, Output output)
            throws InterruptedException {
        if (limit < 1) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "--limit: found %d, expected at least 1".formatted(limit));
        }
        ProgressLines progress = new ProgressLines(output.err(), QUIET_TIME);
        long startNanos = System.nanoTime();
        String opening = "{\"" + what + "\":[";
        PrintWriter out = output.out();
        String cursor = "";
        long count = 0;
        do {
            Page<T> page = source.after(cursor, (int) Math.min(PAGE_SIZE, limit - count));
            for (T item : page.items()) {
                if (output.isJson()) {
                    out.print(
                            (count == 0 ? opening : ",")
                                    + "\n"
                                    + JsonText.line(page.json().apply(item)));
                } else {
                    table.add(page.row().apply(item));
                }
                count++;
            }
            table.drain().forEach(line -> out.print(line + "\n"));
            cursor = page.cursor();
            if (output.isClosed()) {
                return ExitCode.OUTPUT_CLOSED;
            }

            if (!cursor.isEmpty() && System.nanoTime() - startNanos > QUIET_TIME.toNanos()) {
                progress.show(count + " " + what + " so far");
            }
        } while (!cursor.isEmpty() && count < limit);
        if (output.isJson()) {
            String next =
                    cursor.isEmpty() ? "null" : JsonText.line(JsonText.object().textNode(cursor));
            out.println((count == 0 ? opening : "\n") + "],\"cursor\":" + next + "}");
        } else if (count == 0) {
            out.println("no " + what);
        } else if (!cursor.isEmpty()) {
            progress.last("stopped at --limit; there may be more " + what);
        }
        return ExitCode.OK;
    }
}
