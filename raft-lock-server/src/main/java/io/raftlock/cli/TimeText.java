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

/** Times as an operator types and reads them, in the zone of the given moment. */
record TimeText(ZonedDateTime now) {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    /**
     * Returns the milliseconds since the epoch, above 0.
     *
     * @throws CommandException if the option's text is not a time
     */
    long parse(String option, String text) {
        String iso = text.replace(' ', 'T');
        ZoneId zone = now.getZone();
        List<Supplier<ZonedDateTime>> forms =
                List.of(
                        () -> now.minus(DurationText.parse(text)),
                        () -> latest(LocalTime.parse(text.indexOf(':') == 1 ? "0" + text : text)),
                        () -> LocalDate.parse(text).atStartOfDay(zone),
                        () -> LocalDateTime.parse(iso).atZone(zone),
                        () -> OffsetDateTime.parse(iso).toZonedDateTime());
        for (Supplier<ZonedDateTime> form : forms) {
            try {
                return Math.max(1, form.get().toInstant().toEpochMilli());
            } catch (IllegalArgumentException | DateTimeException | ArithmeticException other) {
                // The text may have the next form.
            }
        }
        throw new CommandException(
                ExitCode.CANNOT_START,
                ("%s: found %s, expected a time such as 2h (ago), 03:12, \"2026-12-30 03:12\" or"
                                + " 2026-12-30T03:12:00Z")
                        .formatted(option, PrintableText.quoted(text)));
    }

    /** Returns today's or yesterday's time of day, whichever was last. */
    private ZonedDateTime latest(LocalTime time) {
        ZonedDateTime today = now.with(time);
        return today.isAfter(now) ? now.minusDays(1).with(time) : today;
    }

    String format(long epochMillis) {
        return FORMAT.format(Instant.ofEpochMilli(epochMillis).atZone(now.getZone()));
    }
}
