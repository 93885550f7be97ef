package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Prints a list page by page, so that memory use does not grow with its length. */
final class Listing {
    static final int PAGE_SIZE = 1_000;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Show only the first N. Default: all.")
    private long limit = Long.MAX_VALUE;

    /**
     * A page of items, with the functions that render them.
     *
     * @param cursor the cursor for the next page, or empty on the last page
     * @param json converts an item to JSON
     * @param row converts an item to the cells of a table row
     */
    record Page<T>(
            List<T> items,
            String cursor,
            Function<T, ObjectNode> json,
            Function<T, List<String>> row) {}

    /** Fetches pages. */
    interface PageSource<T> {
        Page<T> fetchAfter(String cursor, int pageSize) throws InterruptedException;
    }

    /**
     * Prints the items, and returns the exit code. With {@code --json}, the output has the same
     * structure as a single page returned by the HTTP API, with one item per line.
     *
     * @param noun the plural noun for the items, such as "locks"
     */
    <T> int print(String noun, TextTable table, PageSource<T> source, Output output)
            throws InterruptedException {
        if (limit < 1) {
            throw new CommandException("--limit: found %d, expected at least 1".formatted(limit));
        }
        ProgressLines progress = new ProgressLines(output.err(), PROGRESS_INTERVAL);
        long startNanos = System.nanoTime();
        String jsonPrefix = "{\"" + noun + "\":[";
        PrintWriter out = output.out();
        String cursor = "";
        long count = 0;
        do {
            Page<T> page = fetch(source, cursor, (int) Math.min(PAGE_SIZE, limit - count));
            for (T item : page.items()) {
                if (output.isJson()) {
                    out.print(
                            (count == 0 ? jsonPrefix : ",")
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

            if (!cursor.isEmpty() && System.nanoTime() - startNanos > PROGRESS_INTERVAL.toNanos()) {
                progress.show(count + " " + noun + " so far");
            }
        } while (!cursor.isEmpty() && count < limit);
        if (output.isJson()) {
            String cursorJson =
                    cursor.isEmpty() ? "null" : JsonText.line(JsonText.object().textNode(cursor));
            out.println((count == 0 ? jsonPrefix : "\n") + "],\"cursor\":" + cursorJson + "}");
        } else if (count == 0) {
            out.println("no " + noun);
        } else if (!cursor.isEmpty()) {
            progress.showNow("stopped at --limit; there may be more " + noun);
        }
        return ExitCode.OK;
    }

    /** Once a page has come, the arguments were right: a failure means that the leader is gone. */
    private static <T> Page<T> fetch(PageSource<T> source, String cursor, int pageSize)
            throws InterruptedException {
        try {
            return source.fetchAfter(cursor, pageSize);
        } catch (CommandException failure) {
            throw cursor.isEmpty()
                    ? failure
                    : new CommandException(
                            ExitCode.NO_LEADER, "the list is incomplete: " + failure.getMessage());
        }
    }
}
