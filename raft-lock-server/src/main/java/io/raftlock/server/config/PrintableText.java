package io.raftlock.server.config;

import io.raftlock.protocol.OneLine;

/** Makes untrusted text safe to print. */
public final class PrintableText {
    private PrintableText() {}

    /**
     * Returns the text in quotes, on one line, escaping every character that could close the quotes
     * or disguise the text.
     */
    public static String quoted(String text) {
        return '"' + OneLine.of(text.replace("\\", "\\u{5c}").replace("\"", "\\u{22}")) + '"';
    }
}
