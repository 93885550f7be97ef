package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands environment variables in values, and removes blanks around them. */
public final class ValueText {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");

    /** Matches variable references in an unsupported form, such as {@code $NAME}. */
    private static final Pattern MALFORMED_VARIABLE =
            Pattern.compile("\\$(\\{[^}]*}?|[A-Za-z_]\\w*)");

    private static final String BLANK = "[\\p{Z}\\p{C}]";
    private static final Pattern SURROUNDING_BLANKS =
            Pattern.compile("^" + BLANK + "++|(?<!" + BLANK + ")" + BLANK + "++$");

    /**
     * Matches text that starts or ends with a typographic quote, as pasted from a word processor or
     * web page. YAML treats such quotes as part of the value.
     */
    private static final Pattern TYPOGRAPHIC_QUOTE =
            Pattern.compile("^[“”„‟«»‘’‚‛].*|.*[“”„‟«»‘’‚‛]$");

    private final UnaryOperator<@Nullable String> environment;

    /**
     * Creates an expander for the given environment.
     *
     * @param environment returns the value of a variable, or null if it is not set
     */
    ValueText(UnaryOperator<@Nullable String> environment) {
        this.environment = environment;
    }

    /**
     * Expands the environment variables in {@code text}, which is the value of the given
     * configuration key.
     *
     * @throws IllegalArgumentException if a variable is unset or malformed, or the text starts or
     *     ends with a typographic quote
     */
    String expand(String key, String text) {
        if (TYPOGRAPHIC_QUOTE.matcher(strip(text)).matches()) {
            throw new IllegalArgumentException(
                    "found %s, expected straight double quotes (\") or none"
                            .formatted(redact(key, strip(text), "typographic quotes")));
        }
        Matcher malformedVariable =
                MALFORMED_VARIABLE.matcher(VARIABLE.matcher(text).replaceAll(""));
        if (malformedVariable.find()) {
            throw new IllegalArgumentException(
                    "found %s, expected an environment variable as in ${NAME}"
                            .formatted(redact(key, malformedVariable.group(), "a dollar sign")));
        }
        return VARIABLE.matcher(text)
                .replaceAll(variable -> Matcher.quoteReplacement(valueOf(variable)));
    }

    private String valueOf(MatchResult variable) {
        String value = environment.apply(variable.group(1));
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(
                    "found %s, but the environment variable %s is not set: set it for this process, or write the value"
                            .formatted(variable.group(), variable.group(1)));
        }
        return value;
    }

    /**
     * Returns the text to quote in an error message, or the substitute if the key's value is a
     * secret.
     */
    static String redact(String key, String text, String substitute) {
        return key.equals(ConfigKeys.ADMIN_SECRET.name()) ? substitute : text;
    }

    /** Splits a list whose items are separated by commas or whitespace. */
    static List<String> items(String text) {
        return List.of(text.strip().split("[,\\s]+", 0));
    }

    /** Returns the text without blanks around it, including invisible characters. */
    public static String strip(String text) {
        return SURROUNDING_BLANKS.matcher(text).replaceAll("");
    }
}
