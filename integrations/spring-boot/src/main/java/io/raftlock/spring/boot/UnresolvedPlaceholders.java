package io.raftlock.spring.boot;

import java.util.regex.Pattern;

/**
 * Spring Boot binds a placeholder that it cannot resolve as plain text. As a secret, that text
 * would be known to anybody who has read the manual.
 */
final class UnresolvedPlaceholders {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]+}");

    private UnresolvedPlaceholders() {}

    /**
     * Checks the value of a property under {@code raft-lock}.
     *
     * @throws InvalidSecurityException if it has a placeholder. The message leaves the value out
     */
    static void reject(String property, String value) {
        if (PLACEHOLDER.matcher(value).find()) {
            throw new InvalidSecurityException(
                    "raft-lock.%s has a ${...} placeholder that was not resolved: set the variable or property that it names"
                            .formatted(property),
                    null);
        }
    }
}
