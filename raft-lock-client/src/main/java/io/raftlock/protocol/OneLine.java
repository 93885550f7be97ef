package io.raftlock.protocol;

/** Escapes untrusted text for a log or a terminal. */
public final class OneLine {
    private OneLine() {}

    /**
     * Returns the text with an escape in place of each character that could break the line, reorder
     * its text or be invisible: controls, format characters such as the bidirectional ones, line
     * and paragraph separators, and code points that are not characters.
     */
    public static String of(String text) {
        StringBuilder line = new StringBuilder(text.length());
        for (int codePoint : text.codePoints().toArray()) {
            if (isPrintable(codePoint)) {
                line.appendCodePoint(codePoint);
            } else {
                line.append("\\u{").append(Integer.toHexString(codePoint)).append('}');
            }
        }
        return line.toString();
    }

    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED ->
                    false;
            default -> true;
        };
    }
}
