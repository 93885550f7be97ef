package io.raftlock.server.config;

import io.raftlock.io.HostPort;
import io.raftlock.server.config.NodeConfig.Tls;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Parsers for configuration values. Each throws {@link IllegalArgumentException} for invalid text.
 */
final class ValueParsers {
    private static final Pattern INVISIBLE = Pattern.compile("^ | $|[\\p{C}\\p{Z}&&[^ ]]");

    private ValueParsers() {}

    static Tls.Mode tlsMode(String text) {
        return switch (text) {
            case "required" -> Tls.Mode.REQUIRED;
            case "optional" -> Tls.Mode.OPTIONAL;
            default ->
                    throw new IllegalArgumentException(
                            "found \"%s\", expected required or optional".formatted(text));
        };
    }

    static Boolean flag(String text) {
        if (!text.matches("true|True|TRUE|false|False|FALSE")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected true or false".formatted(text));
        }
        return Boolean.valueOf(text);
    }

    static Path path(String text) {
        if (INVISIBLE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "found %s, expected a path without surrounding spaces or invisible characters"
                            .formatted(PrintableText.quoted(text)));
        }
        if (text.startsWith("~")) {
            // Only a shell expands a tilde: the data would go into a directory named ~.
            throw new IllegalArgumentException(
                    "found \"%s\", expected a path without ~, such as /home/me/data"
                            .formatted(text));
        }
        return Path.of(text);
    }

    /**
     * Parses an address that must mean the same on all nodes, and so cannot name a network
     * interface.
     */
    static HostPort portableAddress(String text) {
        HostPort address = HostPort.parse(text);
        if (address.host().contains("%")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected an address without a machine-specific interface name"
                            .formatted(text));
        }
        return address;
    }

    static Integer number(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected a whole number".formatted(text));
        }
        return Integer.valueOf(text);
    }

    /** Rejects the empty prefix, which would match every lock. */
    static String namePrefix(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException(
                    "found nothing, expected the start of a lock name, such as elections/");
        }
        return text;
    }
}
