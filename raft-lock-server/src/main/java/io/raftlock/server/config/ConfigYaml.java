package io.raftlock.server.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Parses the YAML of a configuration file, and describes its errors. */
final class ConfigYaml {
    private static final YAMLFactory YAML =
            YAMLFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    /** Matches a source line and the caret below it in an error message of the parser. */
    private static final Pattern SOURCE_EXCERPT = Pattern.compile(":\\R {4}.*\\R +\\^");

    private final Path file;
    private final String text;
    private final KeyLocations locations;

    /**
     * Reads the file, and records the line of each key.
     *
     * @throws ConfigException if the file cannot be read
     */
    ConfigYaml(Path file) {
        this.file = file;
        text = ConfigText.read(file);
        locations = KeyLocations.of(text, YAML);
    }

    /**
     * Parses the file into keys and their raw values.
     *
     * @throws ConfigException if the file has no keys, has an unknown key, or is malformed
     */
    RawConfig toRawConfig() {
        if (text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
            throw emptyFileError();
        }
        try {
            RawConfig config = parse(text);
            rejectExplicitNulls(locations);
            return config;
        } catch (ConfigException error) {
            throw locate(error);
        }
    }

    /**
     * Returns a warning for each value that YAML misreads, because it is unquoted and starts like
     * an alias, anchor or tag. The warning omits the value, which may be a secret.
     */
    List<String> misreadValues() {
        return locations.indicators().entrySet().stream()
                .map(entry -> misreadWarning(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Throws a {@link ConfigException} if YAML would drop a part of the admin secret. */
    void requireWholeSecret() {
        String key = ConfigKeys.ADMIN_SECRET.name();
        if (locations.isShortened(key)) {
            throw locate(
                    new ConfigException(
                            key,
                            "YAML would shorten this unquoted secret, because it starts with *, & or ! or has a # after a space: put it in quotes, or remove that part to keep the secret that the cluster has used"));
        }
    }

    private String misreadWarning(String key, char indicator) {
        String droppedPart =
                indicator == '*'
                        ? "its leading *"
                        : "its first word, which starts with " + indicator;
        return ("%s:%d: %s: YAML reads this unquoted value without %s: put the value in quotes,"
                        + " or remove that part to keep the value that is in use")
                .formatted(file, locations.lineOf(key), key, droppedPart);
    }

    /** Returns the error annotated with this file and the line of the offending key. */
    ConfigException locate(ConfigException error) {
        return error.key().isEmpty() ? error : error.in(file, locations.lineOf(error.key()));
    }

    private static void rejectExplicitNulls(KeyLocations locations) {
        for (String key : locations.nulls()) {
            boolean isListEntry = key.endsWith("]");
            if (!isListEntry) {
                throw new ConfigException(
                        key, "found null, expected a value: set one, or remove the key");
            }
        }
    }

    /**
     * Parses the text. If that fails and a key lacks the space after its colon, reports the missing
     * space instead of the original error.
     */
    private RawConfig parse(String yaml) {
        try {
            return parseStrictly(yaml);
        } catch (ConfigException error) {
            throw MissingSpace.in(yaml)
                    .map(
                            missing ->
                                    ConfigException.of(
                                            file, missing.line(), missing.problem(), error))
                    .orElse(error);
        }
    }

    private RawConfig parseStrictly(String yaml) {
        try (JsonParser parser = YAML.createParser(yaml)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw parser.hasCurrentToken() && YamlReader.isEmpty(parser)
                        ? emptyFileError()
                        : ConfigException.of(
                                file,
                                parser.currentTokenLocation().getLineNr(),
                                "expected nested keys",
                                null);
            }
            RawConfig config = YamlReader.read(parser);
            if (parser.nextToken() != null) {
                throw ConfigException.of(
                        file,
                        parser.currentTokenLocation().getLineNr(),
                        "found a second document, expected one",
                        null);
            }
            return config;
        } catch (JsonProcessingException malformed) {
            String problem = String.valueOf(malformed.getOriginalMessage());
            if (problem.matches("(?s)while scanning (an alias|an anchor|a tag).*")) {
                problem = "found an unquoted value that starts with *, & or !: put it in quotes";
            }
            // The parser quotes source lines, which may contain the admin secret. Remove them from
            // the message, and do not attach the cause, whose message also contains them.
            problem = String.join(";", SOURCE_EXCERPT.split(problem.strip(), 0));
            throw ConfigException.of(file, lineOf(malformed), problem, null);
        } catch (IOException unreadable) {
            throw new UncheckedIOException("reading from memory", unreadable);
        }
    }

    private ConfigException emptyFileError() {
        return ConfigException.of(
                file, "has no keys, expected at least node-id, data-dir and members", null);
    }

    private static int lineOf(JsonProcessingException error) {
        JsonLocation location = error.getLocation();
        return location == null ? 0 : Math.max(0, location.getLineNr());
    }
}
