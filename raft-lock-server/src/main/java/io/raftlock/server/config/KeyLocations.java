package io.raftlock.server.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The line of each key in a YAML text, for error messages. Also records the keys whose values are
 * explicit nulls, start like an alias, anchor or tag, or seem to go on in a comment.
 */
final class KeyLocations {
    private static final Pattern NULL = Pattern.compile("~|null|Null|NULL");

    /**
     * Matches the start of an alias, an anchor or a tag, other than a standard tag such as {@code
     * !!str}.
     */
    private static final Pattern INDICATOR = Pattern.compile("[*&]|!(?!!(str|int|bool)\\s)");

    /** Matches a comment that has no space after its sign, and so may be the rest of a value. */
    private static final Pattern TIGHT_COMMENT = Pattern.compile("[ \\t]+#\\S");

    private static final Pattern QUOTE_OR_VARIABLE = Pattern.compile("[\"'$]");

    private final Set<String> keysBeforeTightComments = new HashSet<>();
    private final Map<String, Character> indicators = new LinkedHashMap<>();
    private final Map<String, Integer> lines = new HashMap<>();
    private final List<String> nullKeys = new ArrayList<>();

    private KeyLocations() {}

    /** Finds all keys, up to the first syntax error. */
    static KeyLocations of(String yaml, YAMLFactory factory) {
        KeyLocations locations = new KeyLocations();
        try (JsonParser parser = factory.createParser(yaml)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                String key = keyOf(parser.getParsingContext().pathAsPointer().toString());
                JsonLocation start = parser.currentTokenLocation();
                locations.lines.putIfAbsent(key, start.getLineNr());
                int offset = yaml.offsetByCodePoints(0, (int) start.getCharOffset());
                // YAML also parses an empty value as null; record only explicit nulls.
                if (token == JsonToken.VALUE_NULL && startsWith(NULL, yaml, offset)) {
                    locations.nullKeys.add(key);
                }
                if (token.isScalarValue() && startsWith(INDICATOR, yaml, offset)) {
                    locations.indicators.put(key, yaml.charAt(offset));
                }
                int end =
                        yaml.offsetByCodePoints(0, (int) parser.currentLocation().getCharOffset());
                if (token.isScalarValue()
                        && !startsWith(QUOTE_OR_VARIABLE, yaml, offset)
                        && startsWith(TIGHT_COMMENT, yaml, end)) {
                    locations.keysBeforeTightComments.add(key);
                }
            }
        } catch (IOException syntaxError) {
            return locations;
        }
        return locations;
    }

    private static boolean startsWith(Pattern pattern, String yaml, int offset) {
        return pattern.matcher(yaml).region(offset, yaml.length()).lookingAt();
    }

    /**
     * Returns, by key, the YAML indicator ({@code *}, {@code &} or {@code !}) of each value that
     * starts with one.
     */
    Map<String, Character> indicators() {
        return Collections.unmodifiableMap(indicators);
    }

    /** Whether YAML drops what looks like a part of the key's unquoted value. */
    boolean isShortened(String key) {
        return indicators.containsKey(key) || keysBeforeTightComments.contains(key);
    }

    /** Returns the keys whose value is an explicit null, such as {@code null} or {@code ~}. */
    List<String> nulls() {
        return List.copyOf(nullKeys);
    }

    /** Converts {@code /members/0/id} to {@code members[0].id}. */
    private static String keyOf(String pointer) {
        return pointer.replaceAll("/([0-9]+)", "[$1]").replaceFirst("^/", "").replace('/', '.');
    }

    /** Returns the line of the key, or else of its nearest ancestor, or else 0. */
    int lineOf(String key) {
        for (String path = key; !path.isEmpty(); path = parentOf(path)) {
            Integer line = lines.get(path);
            if (line != null) {
                return line;
            }
        }
        return 0;
    }

    private static String parentOf(String key) {
        return key.substring(0, Math.max(0, Math.max(key.lastIndexOf('.'), key.lastIndexOf('['))));
    }
}
