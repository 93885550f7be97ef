package io.raftlock.spring.boot;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the parts of a lock name that look like expressions, but are taken as plain text. */
final class LiteralText {
    private static final String WORD = "\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*";

    /** Matches <code>#id</code>, <code>{id}</code> and <code>{order.id}</code>. */
    private static final Pattern FOREIGN_REFERENCE =
            Pattern.compile(
                    "#(\\p{javaJavaIdentifierPart}+)"
                            + "|\\{\\s*(\\p{javaJavaIdentifierPart}+)(?:\\.[^{}#]*)?\\s*}");

    /** An unresolved placeholder, or SpEL that needs no parameter. */
    private static final Pattern EXPRESSION =
            Pattern.compile("\\$\\{[^}]*}|#(?:root|this)\\b|@" + WORD + "\\." + WORD + "\\(\\)?");

    /** A variable of SpEL, or a conversion of {@link String#format}. */
    private static final Pattern VARIABLE = Pattern.compile("#" + WORD + "|%[sd]\\b");

    /** A variable of a URI template or of {@code MessageFormat}, but also a hash tag of Redis. */
    private static final Pattern BRACES = Pattern.compile("\\{[\\w.\\s]*}");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(" + WORD + ")[^}]*}");

    /** An expression of the template, which may have placeholders in it. */
    private static final Pattern DELIMITED = Pattern.compile("#\\{(?:[^{}]|\\{[^{}]*})*}");

    private final Method method;
    private final Set<String> parameters;
    private final StartupErrors errors;

    /**
     * Creates a check for the names of one method.
     *
     * @param parameters all names that SpEL has for its parameters
     */
    LiteralText(Method method, Set<String> parameters, StartupErrors errors) {
        this.method = method;
        this.parameters = parameters;
        this.errors = errors;
    }

    /** Rejects a parameter that is written in the syntax of another library. */
    void requireNoParameter(String text) {
        Matcher reference = FOREIGN_REFERENCE.matcher(text);
        while (reference.find()) {
            String word = Objects.requireNonNullElse(reference.group(1), reference.group(2));
            if (parameters.contains(word)) {
                throw new InvalidLockedException(
                        method,
                        "has %s in its name, which is plain text and not the parameter %s"
                                .formatted(reference.group(), word),
                        "Write #{#%s} for the parameter.".formatted(word));
            }
        }
    }

    /**
     * Reports text that is probably meant as an expression.
     *
     * @param allowsBraces whether text in braces is known to be meant literally
     */
    void reportExpressions(String text, boolean allowsBraces) {
        boolean isReported = report(EXPRESSION, text);
        if (!isReported && method.getParameterCount() > 0) {
            isReported = report(VARIABLE, text);
            if (!isReported && !allowsBraces) {
                report(BRACES, text);
            }
        }
    }

    private boolean report(Pattern pattern, String text) {
        Matcher match = pattern.matcher(text);
        if (!match.find()) {
            return false;
        }
        errors.invalid(
                new InvalidLockedException(
                        method,
                        "has %s in its name, which is plain text and the same for every call"
                                .formatted(match.group()),
                        "Write an expression as in #{#p0}, or #{'%s'} to keep the text."
                                .formatted(match.group())));
        return true;
    }

    /** Reports a placeholder that is named after a parameter, as <code>${path}</code> can be. */
    void reportPlaceholders(String template) {
        Matcher placeholder = PLACEHOLDER.matcher(DELIMITED.matcher(template).replaceAll(""));
        while (placeholder.find()) {
            if (parameters.contains(placeholder.group(1))) {
                errors.invalid(
                        new InvalidLockedException(
                                method,
                                "has %s in its name, which is a property and not the parameter %s"
                                        .formatted(placeholder.group(), placeholder.group(1)),
                                "Write #{#%s} for the parameter, or #{'%s'} to keep the property."
                                        .formatted(placeholder.group(1), placeholder.group())));
            }
        }
    }
}
