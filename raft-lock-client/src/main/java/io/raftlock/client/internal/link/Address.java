package io.raftlock.client.internal.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The address at which a node listens for clients. */
public record Address(String host, int port) {
    private static final int MAX_PORT = 65_535;

    /**
     * Parses configured addresses. Surrounding whitespace is ignored, and one string may contain
     * several addresses, separated by commas.
     *
     * @throws IllegalArgumentException if one of them is not an address
     */
    public static List<Address> parseAll(String... texts) {
        List<Address> addresses = new ArrayList<>();
        for (String text : texts) {
            for (String part : text.split(",", -1)) {
                addresses.add(parse(part.strip()).orElseThrow(() -> invalid(part.strip(), texts)));
            }
        }
        return List.copyOf(addresses);
    }

    private static IllegalArgumentException invalid(String text, String... texts) {
        String detail =
                text.isEmpty()
                        ? "one of \"%s\" is empty".formatted(String.join(",", texts))
                        : "this one is \"%s\"".formatted(text);
        return new IllegalArgumentException("an endpoint must be host:port, but " + detail);
    }

    /**
     * Parses an address reported by a node. Rejects whitespace and control characters, because a
     * faulty node may send anything and addresses appear in logs.
     */
    static Optional<Address> parseReported(String text) {
        boolean isPrintable =
                text.chars().noneMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c));
        return isPrintable ? parse(text) : Optional.empty();
    }

    /** Parses {@code host:port} or {@code [IPv6]:port}; empty if the text is neither. */
    static Optional<Address> parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0 || colon + 1 == text.length()) {
            return Optional.empty();
        }
        String host = unbracketed(text.substring(0, colon));
        int port = portOf(text.substring(colon + 1));
        return host.isBlank() || port == 0
                ? Optional.empty()
                : Optional.of(new Address(host, port));
    }

    private static String unbracketed(String host) {
        if (host.startsWith("[") && host.endsWith("]")) {
            return host.substring(1, host.length() - 1);
        }
        return host.indexOf(':') < 0 ? host : "";
    }

    /** Returns 0 if the text is not a port number. */
    private static int portOf(String text) {
        if (text.length() > 5 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return 0;
        }
        int port = Integer.parseInt(text);
        return port <= MAX_PORT ? port : 0;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
