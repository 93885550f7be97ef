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

/** Parses the YAML of a configuration file, and describes its errors. */
final class ConfigYaml {
    private static final YAMLFactory YAML =
            YAMLFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private final Path file;
    private final String text;
    private final KeyLocations locations;

    /**
     * @throws ConfigException if the file cannot be read
     */
    ConfigYaml(Path file) {
        this.file = file;
        text = ConfigText.read(file);
        locations = KeyLocations.of(text, YAML);
    }

    /**
     * Returns the keys of the file.
     *
     * @throws ConfigException if it has none, an unknown one, or is malformed
     */
    RawConfig keys() {
        if (text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
            throw empty();
        }
        try {
            RawConfig found = parse(text);
            requireValues(locations);
            return found;
        } catch (ConfigException wrong) {
            throw locate(wrong);
        }
    }

    /**
     * Returns a line for each value that is not read as it is written. It omits the value, which
     * may be a secret.
     */
    List<String> misreadValues() {
        return locations.indicators().entrySet().stream()
                .map(found -> misread(found.getKey(), found.getValue()))
                .toList();
    }

    private String misread(String key, char indicator) {
        String lost =
                indicator == '*'
                        ? "its leading *"
                        : "its first word, which starts with " + indicator;
        return ("%s:%d: %s: YAML reads this unquoted value without %s: put the value in quotes,"
                        + " or remove that part to keep the value that is in use")
                .formatted(file, locations.lineOf(key), key, lost);
    }

    /** Returns the error with this file, and the line of its key. */
    ConfigException locate(ConfigException wrong) {
        return wrong.key().isEmpty() ? wrong : wrong.in(file, locations.lineOf(wrong.key()));
    }

    private static void requireValues(KeyLocations locations) {
        for (String key : locations.nulls()) {
            if (!key.endsWith("]")) {
                throw new ConfigException(
                        key, "found null, expected a value: set one, or remove the key");
            }
        }
    }

    private RawConfig parse(String yaml) {
        try {
            return parseStrictly(yaml);
        } catch (ConfigException wrong) {
            throw MissingSpace.in(yaml)
                    .map(
                            missing ->
                                    ConfigException.of(
                                            file, missing.line(), missing.problem(), wrong))
                    .orElse(wrong);
        }
    }

    private RawConfig parseStrictly(String yaml) {
        try (JsonParser parser = YAML.createParser(yaml)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw parser.hasCurrentToken() && YamlReader.isEmpty(parser)
                        ? empty()
                        : ConfigException.of(
                                file,
                                parser.currentTokenLocation().getLineNr(),
                                "expected nested keys",
                                null);
            }
            RawConfig found = YamlReader.read(parser);
            if (parser.nextToken() != null) {
                throw ConfigException.of(
                        file,
                        parser.currentTokenLocation().getLineNr(),
                        "found a second document, expected one",
                        null);
            }
            return found;
        } catch (JsonProcessingException malformed) {
            String problem = String.valueOf(malformed.getOriginalMessage());
            if (problem.matches("(?s)while scanning (an alias|an anchor|a tag).*")) {
                problem = "found an unquoted value that starts with *, & or !: put it in quotes";
            }
            throw ConfigException.of(file, lineOf(malformed), problem, malformed);
        } catch (IOException unreadable) {
            throw new UncheckedIOException("reading from memory", unreadable);
        }
    }

    private ConfigException empty() {
        return ConfigException.of(
                file, "has no keys, expected at least node-id, data-dir and members", null);
    }

    private static int lineOf(JsonProcessingException wrong) {
        JsonLocation location = wrong.getLocation();
        return location == null ? 0 : Math.max(0, location.getLineNr());
    }
}
