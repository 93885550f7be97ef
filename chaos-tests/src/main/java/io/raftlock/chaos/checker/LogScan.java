package io.raftlock.chaos.checker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds errors in a process's log.
 *
 * @param suspicious patterns of errors
 * @param allowed patterns of harmless errors. They may match beyond the newline into the rest of
 *     the message, such as its exception
 */
public record LogScan(List<Pattern> suspicious, List<Pattern> allowed) {
    private static final int MOST = 100;
    private static final int LONGEST_LINE = 500;
    private static final int MOST_LINES = 40;
    private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT");

    /** Patterns that mean a failure in any program. */
    public static final LogScan DEFAULT =
            new LogScan(
                    List.of(
                            Pattern.compile("(^|[\\s\\[])ERROR([\\s\\]:]|$)"),
                            Pattern.compile("OutOfMemoryError|StackOverflowError"),
                            Pattern.compile("LEAK:"),
                            Pattern.compile("(?i)\\bdeadlock"),
                            Pattern.compile("invariant broken"),
                            Pattern.compile("Exception in thread ")),
                    List.of());

    public LogScan {
        suspicious = List.copyOf(suspicious);
        allowed = List.copyOf(allowed);
    }

    /** Returns a scan that also accepts lines with any of these patterns. */
    public LogScan allowing(List<Pattern> also) {
        return new LogScan(suspicious, Stream.concat(allowed.stream(), also.stream()).toList());
    }

    /**
     * Whether a line is an error and not harmless.
     *
     * @param rest the following lines of the same message, or empty
     */
    public boolean finds(String line, String rest) {
        return any(suspicious, line) && !any(allowed, line + "\n" + rest);
    }

    private static boolean any(List<Pattern> patterns, String line) {
        return patterns.stream().anyMatch(pattern -> pattern.matcher(line).find());
    }

    /**
     * Returns the errors in a log, at most a hundred.
     *
     * @param counts additional condition for lines to return
     * @throws IOException if the file cannot be read
     */
    public List<String> scan(Path log, Predicate<String> counts) throws IOException {
        List<String> found = new ArrayList<>();
        // Latin-1 can decode a line that a crash has cut within a character.
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        for (int i = 0; i < lines.size() && found.size() < MOST; i++) {
            String line = lines.get(i);
            if (any(suspicious, line) && finds(line, rest(lines, i)) && counts.test(line)) {
                found.add(line.substring(0, Math.min(line.length(), LONGEST_LINE)));
            }
        }
        return found;
    }

    /**
     * Returns the lines that continue a message. Another error does not, so it cannot excuse this
     * one.
     */
    private String rest(List<String> lines, int first) {
        return lines.subList(first + 1, Math.min(lines.size(), first + MOST_LINES)).stream()
                .takeWhile(line -> !TIMESTAMP.matcher(line).lookingAt() && !any(suspicious, line))
                .collect(Collectors.joining("\n"));
    }
}
