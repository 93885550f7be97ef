package io.raftlock.server.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A configuration key with its parser, default and bounds. {@link ConfigKeys} declares them all.
 * Internal, not public API.
 */
public final class ConfigKey<T> {
    private final String name;
    private final Function<String, T> parser;
    private final Optional<T> defaultValue;
    private final String valueDescription;

    private ConfigKey(
            String name,
            Function<String, T> parser,
            Optional<T> defaultValue,
            String valueDescription) {
        this.name = name;
        this.parser = parser;
        this.defaultValue = defaultValue;
        this.valueDescription = valueDescription;
    }

    /**
     * Creates a key with a default. The parser must throw {@link IllegalArgumentException} for
     * invalid text.
     */
    static <T> ConfigKey<T> of(String name, Function<String, T> parser, T defaultValue) {
        return new ConfigKey<>(name, parser, Optional.of(defaultValue), "");
    }

    /**
     * Creates a key without a default. If the key is missing, the error message includes {@code
     * valueDescription}.
     */
    static <T> ConfigKey<T> required(
            String name, Function<String, T> parser, String valueDescription) {
        return new ConfigKey<>(name, parser, Optional.empty(), valueDescription);
    }

    static <T> ConfigKey<Optional<T>> optional(String name, Function<String, T> parser) {
        return of(name, parser.andThen(Optional::of), Optional.empty());
    }

    /**
     * Creates a key whose value is a list, empty by default. The parser reads one entry, and the
     * key of an entry, from {@link #at}, has a list of that entry alone as its value.
     */
    static <T> ConfigKey<List<T>> list(String name, Function<String, T> entryParser) {
        return of(name + "[]", text -> List.of(entryParser.apply(text)), List.of());
    }

    static ConfigKey<Boolean> flag(String name, boolean defaultValue) {
        return of(name, ValueParsers::flag, defaultValue);
    }

    static ConfigKey<Integer> number(String name, int defaultValue, int min, int max) {
        return of(name, ValueParsers::number, defaultValue)
                .where(
                        value -> value >= min && value <= max,
                        "a number from " + min + " to " + max);
    }

    static ConfigKey<Duration> duration(
            String name, Duration defaultValue, Duration min, Duration max) {
        return of(name, DurationText::parse, defaultValue)
                .where(
                        value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
                        "a duration from " + format(min) + " to " + format(max));
    }

    /**
     * Returns a copy of this key with an additional constraint, which {@code description} explains
     * in error messages.
     */
    ConfigKey<T> where(Predicate<T> isValid, String description) {
        Function<String, T> checkingParser =
                text -> {
                    T value = parse(text);
                    if (!isValid.test(value)) {
                        throw new ConfigException(
                                name, "found " + format(value) + ", expected " + description);
                    }
                    return value;
                };
        return new ConfigKey<>(name, checkingParser, defaultValue, valueDescription);
    }

    /** Returns the key of one list entry, such as {@code members[2].id}. */
    ConfigKey<T> at(int index) {
        return new ConfigKey<>(
                name.replace("[]", "[" + index + "]"), parser, defaultValue, valueDescription);
    }

    /** Returns the name, with dots between levels and {@code []} after the name of a list. */
    String name() {
        return name;
    }

    boolean isList() {
        return name.endsWith("[]");
    }

    boolean isRequired() {
        return defaultValue.isEmpty();
    }

    /** Returns the default, or throws a {@link ConfigException} if the key is required. */
    T defaultValue() {
        return defaultValue.orElseThrow(
                () -> new ConfigException(name, "missing, expected " + valueDescription));
    }

    T parse(String text) {
        return parser.apply(text);
    }

    private static String format(Object value) {
        return value instanceof Duration duration
                ? DurationText.format(duration)
                : value.toString();
    }
}
