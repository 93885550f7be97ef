package io.raftlock.harness.plot;

import java.util.ArrayDeque;
import java.util.Deque;

/** Builds markup that is valid HTML and XML. Escapes all text and all values of attributes. */
public final class Markup {
    private final StringBuilder markup = new StringBuilder();
    private final Deque<String> open = new ArrayDeque<>();

    /**
     * Opens an element.
     *
     * @param attributes names and values in turn
     */
    public Markup open(String tag, Object... attributes) {
        markup.append('<').append(tag);
        for (int i = 0; i < attributes.length; i += 2) {
            markup.append(' ').append(attributes[i]).append("=\"");
            text(attributes[i + 1]).raw("\"");
        }
        open.push(tag);
        return raw(">");
    }

    /** Closes the innermost open element. */
    public Markup close() {
        return raw("</" + open.pop() + ">\n");
    }

    /** Adds an element that contains only text. */
    public Markup leaf(String tag, Object text, Object... attributes) {
        return open(tag, attributes).text(text).close();
    }

    public Markup text(Object text) {
        // XML cannot represent control characters and unpaired surrogates, not even escaped.
        return raw(
                text.toString()
                        .replaceAll("[\\p{Cntrl}&&[^\\t\\n]]|\\p{Cs}|[\\uFFFE\\uFFFF]", "\uFFFD")
                        .replace("&", "&amp;")
                        .replace("<", "&lt;")
                        .replace(">", "&gt;")
                        .replace("\"", "&quot;"));
    }

    /** Adds markup as it is. */
    public Markup raw(Object trusted) {
        markup.append(trusted);
        return this;
    }

    @Override
    public String toString() {
        return markup.toString();
    }
}
