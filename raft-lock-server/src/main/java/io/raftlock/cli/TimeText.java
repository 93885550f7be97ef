package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.PrintableText;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Parses and formats times for operators, in the time zone of {@code now}. */
record TimeText(ZonedDateTime now) {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    /**
     * Parses a time into epoch milliseconds. The result is at least 1, because 0 means "no bound"
     * in a history query.
     *
     * @throws CommandException if the option's text is not a time
     */
    long parse(String option, String text) {
        String iso = text.replace(' ', 'T');
        ZoneId zone = now.getZone();
        List<Supplier<ZonedDateTime>> parsers =
                List.of(
                        () -> now.minus(DurationText.parse(text)),
                        () ->
                                mostRecent(
                                        LocalTime.parse(
                                                text.indexOf(':') == 1 ? "0" + text : text)),
                        () -> LocalDate.parse(text).atStartOfDay(zone),
                        () -> LocalDateTime.parse(iso).atZone(zone),
                        () -> OffsetDateTime.parse(iso).toZonedDateTime());
        for (Supplier<ZonedDateTime> parser : parsers) {
            try {
                return Math.max(1, parser.get().toInstant().toEpochMilli());
            } catch (IllegalArgumentException
                    | DateTimeException
                    | ArithmeticException wrongFormat) {
                // Try the next format.
            }
        }
        throw new CommandException(
                ExitCode.CANNOT_START,
                ("%s: found %s, expected a time such as 2h (ago), 03:12, \"2026-12-30 03:12\" or"
                                + " 2026-12-30T03:12:00Z")
                        .formatted(option, PrintableText.quoted(text)));
    }

    /** Returns the most recent occurrence of this time of day, today or yesterday. */
    private ZonedDateTime mostRecent(LocalTime time) {
        ZonedDateTime today = now.with(time);
        return today.isAfter(now) ? now.minusDays(1).with(time) : today;
    }

    String format(long epochMillis) {
        return FORMAT.format(Instant.ofEpochMilli(epochMillis).atZone(now.getZone()));
    }
}
