package io.raftlock.server.config;

/**
 * Normalizes a secret read from a file or a variable in the same way as a secret in the
 * configuration.
 */
public final class SecretText {
    private SecretText() {}

    /** Returns the secret without surrounding line breaks, spaces and invisible characters. */
    public static String strip(String text) {
        return ValueText.strip(text);
    }
}
