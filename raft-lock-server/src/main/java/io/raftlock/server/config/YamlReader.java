package io.raftlock.server.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads a YAML document, and checks its keys and their nesting against {@link ConfigKeys}. Scalars
 * stay as they are written, so that an id such as {@code 007} does not become a number.
 */
final class YamlReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern ADDRESS_KEY = Pattern.compile(".*(-address|\\.raft|\\.client)");

    private YamlReader() {}

    /** Reads the mapping that starts at the parser's current token. */
    static RawConfig read(JsonParser parser) throws IOException {
        return new RawConfig(section(parser, ""));
    }

    static boolean isEmpty(JsonParser parser) throws IOException {
        return parser.hasToken(JsonToken.VALUE_NULL) || parser.getText().isBlank();
    }

    private static ObjectNode section(JsonParser parser, String prefix) throws IOException {
        List<String> fields =
                declaredAfter(prefix).stream()
                        .map(rest -> rest.replaceFirst("[.\\[].*", ""))
                        .distinct()
                        .sorted()
                        .toList();
        ObjectNode section = NODES.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            if (!fields.contains(field)) {
                throw new ConfigException(
                        prefix + field, "unknown key, " + expected(field, fields));
            }
            parser.nextToken();
            section.set(field, value(parser, prefix + field));
        }
        return section;
    }

    private static JsonNode value(JsonParser parser, String key) throws IOException {
        boolean isList = !declaredAfter(key + "[]").isEmpty();
        if (!isList && declaredAfter(key + ".").isEmpty()) {
            return scalar(parser, key);
        }
        if (isEmpty(parser)) {
            return NODES.nullNode();
        }
        if (isList) {
            return list(parser, key);
        }
        if (!parser.hasToken(JsonToken.START_OBJECT)) {
            throw new ConfigException(key, "expected nested keys");
        }
        return section(parser, key + ".");
    }

    private static ArrayNode list(JsonParser parser, String key) throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY)) {
            throw new ConfigException(key, "expected a list, each entry after a dash");
        }
        ArrayNode list = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            list.add(value(parser, key + "[" + list.size() + "]"));
        }
        return list;
    }

    private static JsonNode scalar(JsonParser parser, String key) throws IOException {
        if (!parser.currentToken().isScalarValue()) {
            String hint =
                    ADDRESS_KEY.matcher(key).matches()
                            ? "; an IPv6 address must be quoted, as in \"[::1]:7101\""
                            : "";
            throw new ConfigException(
                    key, "expected a single value, not a list or nested keys" + hint);
        }
        return parser.hasToken(JsonToken.VALUE_NULL)
                ? NODES.nullNode()
                : NODES.textNode(parser.getText());
    }

    /** Returns the rest of each declared name that starts with the prefix, ignoring indexes. */
    private static List<String> declaredAfter(String prefix) {
        String declared = prefix.replaceAll("\\[[0-9]+]", "[]");
        return ConfigKeys.names().stream()
                .filter(name -> name.startsWith(declared))
                .map(name -> name.substring(declared.length()))
                .toList();
    }

    private static String expected(String unknown, List<String> fields) {
        String[] parts = unknown.split("\\.", 2);
        return parts.length == 2 && fields.contains(parts[0])
                ? "expected nested keys: write \"%s: {%s: VALUE}\"".formatted(parts[0], parts[1])
                : "expected one of " + String.join(", ", fields);
    }
}
