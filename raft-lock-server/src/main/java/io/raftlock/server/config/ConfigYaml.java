package io.raftlock.server.config;

import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.Event.ID;
import org.yaml.snakeyaml.events.ScalarEvent;

import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A configuration file, whose keys and their nesting are checked against {@link ConfigKeys}. Values
 * stay as they are written, so that an id such as {@code 007} does not become a number.
 */
final class ConfigYaml {
    private static final Pattern NULL = Pattern.compile("~|null|Null|NULL");
    private static final Pattern PLAIN_TAG = Pattern.compile("tag:yaml.org,2002:(str|int|bool)");
    private static final Pattern ADDRESS_KEY = Pattern.compile(".*(-address|\\.raft|\\.client)");

    /** Matches a comment that has no space after its sign, and so may be the rest of a value. */
    private static final Pattern TIGHT_COMMENT = Pattern.compile("[ \\t]+#\\S");

    /** Matches a source line and the caret below it in an error message of the parser. */
    private static final Pattern SOURCE_EXCERPT = Pattern.compile(":\\R {4}.*\\R +\\^");

    private final Path file;
    private final String text;
    private final Iterator<Event> events;
    private final RawConfig config = new RawConfig();
    private final Map<String, Integer> lines = new HashMap<>();
    private final Set<String> shortened = new HashSet<>();

    /**
     * Reads the file.
     *
     * @throws ConfigException if it cannot be read, is malformed, or has no keys or an unknown one
     */
    ConfigYaml(Path file) {
        this.file = file;
        text = ConfigText.read(file);
        events = new Yaml().parse(new StringReader(text)).iterator();
        try {
            readDocument();
        } catch (ConfigException error) {
            throw MissingSpace.in(file, text).orElse(locate(error));
        } catch (YAMLException malformed) {
            throw MissingSpace.in(file, text).orElse(describe(malformed));
        }
    }

    RawConfig config() {
        return config;
    }

    /**
     * Throws a {@link ConfigException} if YAML drops what looks like a part of the key's value, or
     * of any value if the key is empty.
     */
    void requireWhole(String key) {
        for (String each : shortened) {
            if (key.isEmpty() || each.equals(key)) {
                throw locate(
                        new ConfigException(
                                each,
                                "YAML would shorten this unquoted value, because it starts with *, & or ! or has a # after a space: put it in quotes, or remove that part to keep the value that the cluster has used"));
            }
        }
    }

    /**
     * Returns the error with this file, and the line of its key or else of the nearest ancestor.
     */
    ConfigException locate(ConfigException error) {
        String key = error.key();
        while (!key.isEmpty() && !lines.containsKey(key)) {
            key =
                    key.substring(
                            0, Math.max(0, Math.max(key.lastIndexOf('.'), key.lastIndexOf('['))));
        }
        return error.key().isEmpty() ? error : error.in(file, lines.getOrDefault(key, 0));
    }

    private void readDocument() {
        events.next();
        Event root = events.next().is(ID.StreamEnd) ? null : events.next();
        if (root == null || isEmpty(root)) {
            throw ConfigException.of(
                    file, "has no keys, expected at least node-id, data-dir and members");
        }
        if (!root.is(ID.MappingStart)) {
            throw ConfigException.of(file, lineOf(root), "expected nested keys");
        }
        readSection("");
        events.next();
        Event next = events.next();
        if (!next.is(ID.StreamEnd)) {
            throw ConfigException.of(file, lineOf(next), "found a second document, expected one");
        }
    }

    private void readSection(String prefix) {
        List<String> fields =
                declaredSuffixes(prefix).stream()
                        .map(rest -> rest.replaceFirst("[.\\[].*", ""))
                        .distinct()
                        .sorted()
                        .toList();
        for (Event name = events.next(); !name.is(ID.MappingEnd); name = events.next()) {
            String field = name instanceof ScalarEvent scalar ? scalar.getValue() : "?";
            String key = prefix + field;
            boolean isRepeated = lines.put(key, lineOf(name)) != null;
            if (!fields.contains(field)) {
                throw new ConfigException(key, "unknown key, " + unknownKeyHint(field, fields));
            }
            if (isRepeated) {
                throw new ConfigException(key, "found this key a second time, expected it once");
            }
            Event value = events.next();
            if (isNull(value)) {
                throw new ConfigException(
                        key, "found null, expected a value: set one, or remove the key");
            }
            readValue(key, value);
        }
    }

    private void readValue(String key, Event value) {
        boolean isList = !declaredSuffixes(key + "[]").isEmpty();
        if (!isList && declaredSuffixes(key + ".").isEmpty()) {
            readScalar(key, value);
        } else if (isList && value.is(ID.SequenceStart)) {
            for (Event entry = events.next(); !entry.is(ID.SequenceEnd); entry = events.next()) {
                String entryKey = config.addEntry(key);
                lines.put(entryKey, lineOf(entry));
                readValue(entryKey, entry);
            }
        } else if (!isList && value.is(ID.MappingStart)) {
            config.addSection(key);
            readSection(key + ".");
        } else if (!isEmpty(value)) {
            throw new ConfigException(
                    key,
                    isList ? "expected a list, each entry after a dash" : "expected nested keys");
        }
    }

    private void readScalar(String key, Event value) {
        if (value instanceof ScalarEvent scalar) {
            config.set(key, isNull(scalar) ? "" : scalar.getValue());
            if (scalar.getAnchor() != null
                    || (scalar.getTag() != null && !PLAIN_TAG.matcher(scalar.getTag()).matches())
                    || (key.equals(ConfigKeys.ADMIN_SECRET.name()) && goesOnInComment(scalar))) {
                shortened.add(key);
            }
        } else if (value.is(ID.Alias)) {
            shortened.add(key);
        } else {
            String hint =
                    ADDRESS_KEY.matcher(key).matches()
                            ? "; an IPv6 address must be quoted, as in \"[::1]:7101\""
                            : "";
            throw new ConfigException(
                    key, "expected a single value, not a list or nested keys" + hint);
        }
    }

    private boolean goesOnInComment(ScalarEvent scalar) {
        int end = text.offsetByCodePoints(0, scalar.getEndMark().getIndex());
        return scalar.isPlain()
                && !scalar.getValue().startsWith("$")
                && TIGHT_COMMENT.matcher(text).region(end, text.length()).lookingAt();
    }

    private static boolean isNull(Event value) {
        return value instanceof ScalarEvent scalar
                && scalar.isPlain()
                && scalar.getTag() == null
                && NULL.matcher(scalar.getValue()).matches();
    }

    private static boolean isEmpty(Event value) {
        return isNull(value)
                || (value instanceof ScalarEvent scalar && scalar.getValue().isBlank());
    }

    private static int lineOf(Event event) {
        return event.getStartMark().getLine() + 1;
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

    /** Leaves out the source lines that the parser quotes, which may contain the admin secret. */
    private ConfigException describe(YAMLException malformed) {
        String problem = String.valueOf(malformed.getMessage()).strip();
        if (problem.matches("(?s)while scanning (an alias|an anchor|a tag).*")) {
            problem = "found an unquoted value that starts with *, & or !: put it in quotes";
        } else if (problem.startsWith("while scanning for the next token")) {
            problem =
                    "found a tab, or text that starts with `, @ or %: indent with spaces, put such a value in quotes, and remove code fences";
        }
        problem = String.join(";", SOURCE_EXCERPT.split(problem, 0));
        Mark mark =
                malformed instanceof MarkedYAMLException marked ? marked.getProblemMark() : null;
        return mark == null
                ? ConfigException.of(file, problem)
                : ConfigException.of(file, mark.getLine() + 1, problem);
    }
}
