package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands environment variables in values, and removes blanks around them. */
final class ValueText {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");

    /** What looks like a variable, but is not in the form that is expanded. */
    private static final Pattern WRONG_VARIABLE = Pattern.compile("\\$(\\{[^}]*}?|[A-Za-z_]\\w*)");

    private static final String BLANK = "[\\p{Z}\\p{C}]";
    private static final Pattern BLANKS_AROUND = Pattern.compile("^" + BLANK + "+|" + BLANK + "+$");

    /**
     * Typographic quotes, as word processors and web pages write them: for YAML they are part of
     * the value.
     */
    private static final Pattern TYPESET_QUOTE = Pattern.compile("^[“”„‟«»‘’‚‛].*|.*[“”„‟«»‘’‚‛]$");

    private final UnaryOperator<@Nullable String> environment;

    /**
     * @param environment returns the value of a variable, or null if it is not set
     */
    ValueText(UnaryOperator<@Nullable String> environment) {
        this.environment = environment;
    }

    /**
     * Replaces variables by their values.
     *
     * @throws IllegalArgumentException if one is not set, or the text is an obvious mistake
     */
    String expand(String found) {
        if (TYPESET_QUOTE.matcher(strip(found)).matches()) {
            throw new IllegalArgumentException(
                    "found %s, expected straight double quotes (\") or none"
                            .formatted(strip(found)));
        }
        Matcher wrong = WRONG_VARIABLE.matcher(VARIABLE.matcher(found).replaceAll(""));
        if (wrong.find()) {
            throw new IllegalArgumentException(
                    "found %s, expected an environment variable as in ${NAME}"
                            .formatted(wrong.group()));
        }
        return VARIABLE.matcher(found)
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

    /** Splits a list that is given as one text, with commas or blanks. */
    static List<String> items(String text) {
        return List.of(text.strip().split("[,\\s]+", 0));
    }

    /** Returns the text without blanks around it, including invisible characters. */
    static String strip(String text) {
        return BLANKS_AROUND.matcher(text).replaceAll("");
    }
}
