package io.raftlock.server.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads a YAML document, and checks its keys and their nesting against {@link ConfigKeys}. Scalars
 * stay as they are written, so that an id such as {@code 007} does not become a number.
 */
final class YamlReader {
    private static final Pattern ADDRESS_KEY = Pattern.compile(".*(-address|\\.raft|\\.client)");

    private final JsonParser parser;
    private final RawConfig config = new RawConfig();

    private YamlReader(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads the mapping that starts at the parser's current token. */
    static RawConfig read(JsonParser parser) throws IOException {
        YamlReader reader = new YamlReader(parser);
        reader.readSection("");
        return reader.config;
    }

    static boolean isEmpty(JsonParser parser) throws IOException {
        return parser.hasToken(JsonToken.VALUE_NULL) || parser.getText().isBlank();
    }

    private void readSection(String prefix) throws IOException {
        List<String> fields =
                declaredSuffixes(prefix).stream()
                        .map(rest -> rest.replaceFirst("[.\\[].*", ""))
                        .distinct()
                        .sorted()
                        .toList();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            if (!fields.contains(field)) {
                throw new ConfigException(
                        prefix + field, "unknown key, " + unknownKeyHint(field, fields));
            }
            parser.nextToken();
            readValue(prefix + field);
        }
    }

    private void readValue(String key) throws IOException {
        if (!declaredSuffixes(key + "[]").isEmpty()) {
            readList(key);
        } else if (declaredSuffixes(key + ".").isEmpty()) {
            readScalar(key);
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            config.addSection(key);
            readSection(key + ".");
        } else if (!isEmpty(parser)) {
            throw new ConfigException(key, "expected nested keys");
        }
    }

    private void readList(String key) throws IOException {
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                readValue(config.addEntry(key));
            }
        } else if (!isEmpty(parser)) {
            throw new ConfigException(key, "expected a list, each entry after a dash");
        }
    }

    private void readScalar(String key) throws IOException {
        if (!parser.currentToken().isScalarValue()) {
            String hint =
                    ADDRESS_KEY.matcher(key).matches()
                            ? "; an IPv6 address must be quoted, as in \"[::1]:7101\""
                            : "";
            throw new ConfigException(
                    key, "expected a single value, not a list or nested keys" + hint);
        }
        config.set(key, parser.hasToken(JsonToken.VALUE_NULL) ? null : parser.getText());
    }

    /**
     * Returns the keys in {@link ConfigKeys} that start with the prefix, with the prefix removed.
     * List indexes in the prefix, such as {@code [0]}, match {@code []}.
     */
    private static List<String> declaredSuffixes(String prefix) {
        String normalizedPrefix = prefix.replaceAll("\\[[0-9]+]", "[]");
        return ConfigKeys.names().stream()
                .filter(name -> name.startsWith(normalizedPrefix))
                .map(name -> name.substring(normalizedPrefix.length()))
                .toList();
    }

    private static String unknownKeyHint(String unknownKey, List<String> fields) {
        String[] parts = unknownKey.split("\\.", 2);
        return parts.length == 2 && fields.contains(parts[0])
                ? "expected nested keys: write \"%s: {%s: VALUE}\"".formatted(parts[0], parts[1])
                : "expected one of " + String.join(", ", fields);
    }
}
