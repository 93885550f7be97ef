package io.raftlock.cli;

import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.PrintableText;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats times for operators, in the time zone of {@code now}. */
record TimeText(ZonedDateTime now) {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);
    private static final DateTimeFormatter OFFSET = DateTimeFormatter.ofPattern("xxx", Locale.ROOT);

    /** The place between two parts of a duration such as 1h30m. */
    private static final Pattern NEXT_UNIT = Pattern.compile("(?<=[a-z])(?=[0-9])");

    private static final Pattern DAY_AND_TIME =
            Pattern.compile(
                    "(?=[0-9TY])(?<day>[0-9]{4}-[0-9]{2}-[0-9]{2}|TODAY|YESTERDAY)?"
                            + "(?:(?:^|[T ])(?<time>[0-9]{1,2}:[0-9]{2}(?<seconds>:[0-9.]+)?))?"
                            + " ?(?<zone>Z|UTC|[+-][0-9:]+)?");

    /**
     * The day, minute or instant that a text names, in epoch milliseconds. Both bounds are
     * inclusive, and at least 1, because 0 means "no bound" in a history query.
     *
     * @param warning present if a change of the zone's offset repeats or skips that local time
     */
    record Span(long firstMillis, long lastMillis, boolean namesDay, Optional<String> warning) {
        Span {
            firstMillis = Math.max(1, firstMillis);
            lastMillis = Math.max(1, lastMillis);
        }
    }

    /**
     * Parses the value of an option.
     *
     * @param start the start of the period that this time ends, if any. If only the start names a
     *     day, a time of day means the first such time from that start on.
     * @throws CommandException if the text is not a time
     */
    Span parse(String option, String text, @Nullable Span start) {
        Matcher parts = DAY_AND_TIME.matcher(text.toUpperCase(Locale.ROOT));
        try {
            return parts.matches() ? dayOrTime(parts, start) : ago(text);
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException invalid) {
            throw new CommandException(
                    ("%s: found %s, expected a time such as 2h (ago), 03:12, yesterday,"
                                    + " \"2026-12-30 03:12\" or 2026-12-30T03:12:00Z")
                            .formatted(option, PrintableText.quoted(text)));
        }
    }

    private Span ago(String text) {
        Duration duration =
                NEXT_UNIT
                        .splitAsStream(text)
                        .map(DurationText::parse)
                        .reduce(Duration.ZERO, Duration::plus);
        long millis = millis(now.minus(duration));
        return new Span(millis, millis, /* namesDay= */ false, Optional.empty());
    }

    private Span dayOrTime(Matcher parts, @Nullable Span start) {
        ZoneId zone = parts.group("zone") == null ? now.getZone() : ZoneId.of(parts.group("zone"));
        LocalDate day = day(parts.group("day"), now.withZoneSameInstant(zone).toLocalDate());
        String time = parts.group("time");
        if (time == null) {
            return new Span(
                    millis(day.atStartOfDay(zone)),
                    millis(day.plusDays(1).atStartOfDay(zone)) - 1,
                    /* namesDay= */ true,
                    Optional.empty());
        }
        LocalDateTime local =
                day.atTime(LocalTime.parse(time.indexOf(':') == 1 ? "0" + time : time));
        if (parts.group("day") != null) {
            return timeSpan(parts, local, zone);
        }
        if (start != null && start.namesDay()) {
            local =
                    local.with(
                            LocalDate.ofInstant(Instant.ofEpochMilli(start.firstMillis()), zone));
            Span sameDay = timeSpan(parts, local, zone);
            return sameDay.lastMillis() < start.firstMillis()
                    ? timeSpan(parts, local.plusDays(1), zone)
                    : sameDay;
        }
        return timeSpan(parts, local.atZone(zone).isAfter(now) ? local.minusDays(1) : local, zone);
    }

    private static Span timeSpan(Matcher parts, LocalDateTime local, ZoneId zone) {
        ZonedDateTime first = local.atZone(zone);
        long restMillis = parts.group("seconds") == null ? Duration.ofMinutes(1).toMillis() - 1 : 0;
        return new Span(
                millis(first),
                millis(first.withLaterOffsetAtOverlap()) + restMillis,
                parts.group("day") != null,
                ambiguity(local, zone));
    }

    private static LocalDate day(@Nullable String text, LocalDate today) {
        if (text == null || text.equals("TODAY")) {
            return today;
        }
        return text.equals("YESTERDAY") ? today.minusDays(1) : LocalDate.parse(text);
    }

    private static Optional<String> ambiguity(LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        return switch (offsets.size()) {
            case 0 ->
                    Optional.of(
                            "%s does not exist in %s, so it is read as %s"
                                    .formatted(local, zone, local.atZone(zone).toOffsetDateTime()));
            case 1 -> Optional.empty();
            default ->
                    Optional.of(
                            "%s occurs twice in %s, so both are included: add %s or %s to choose one"
                                    .formatted(local, zone, offsets.get(0), offsets.get(1)));
        };
    }

    private static long millis(ZonedDateTime time) {
        return time.toInstant().toEpochMilli();
    }

    String formatWithOffset(long epochMillis) {
        return format(epochMillis)
                + " "
                + OFFSET.format(Instant.ofEpochMilli(epochMillis).atZone(now.getZone()));
    }

    String format(long epochMillis) {
        return FORMAT.format(Instant.ofEpochMilli(epochMillis).atZone(now.getZone()));
    }
}
