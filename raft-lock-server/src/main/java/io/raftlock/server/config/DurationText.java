package io.raftlock.server.config;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations as a whole number and a unit, such as {@code 500ms}. */
public final class DurationText {
    private static final Pattern DURATION_PATTERN = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    private DurationText() {}

    /**
     * Parses a duration.
     *
     * @throws IllegalArgumentException if the text is not a duration
     */
    public static Duration parse(String text) {
        Matcher parts = DURATION_PATTERN.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected a duration such as 500ms, 2s, 10m or 1h"
                            .formatted(text));
        }
        return Duration.ofMillis(Long.parseLong(parts.group(1)) * unitMillis(parts.group(2)));
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            case "d" -> 86_400_000;
            default -> throw new IllegalArgumentException("unit " + unit);
        };
    }

    /** Formats the duration in the largest unit, up to hours, that gives a whole number. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        for (String unit : new String[] {"h", "m", "s"}) {
            if (millis != 0 && millis % unitMillis(unit) == 0) {
                return millis / unitMillis(unit) + unit;
            }
        }
        return millis + "ms";
    }
}
