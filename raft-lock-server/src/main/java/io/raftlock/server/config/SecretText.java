package io.raftlock.server.config;

/** Gives a secret from a file or a variable the meaning that it has in a configuration. */
public final class SecretText {
    private SecretText() {}

    /** Returns it without line ends, blanks and invisible characters around it. */
    public static String strip(String text) {
        return ValueText.strip(text);
    }
}
