package io.raftlock.server.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.MutableCoercionConfig;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the YAML of a configuration file, and words what is wrong with it. */
final class ConfigYaml {
    private static final YAMLFactory YAML =
            YAMLFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
    static final ObjectMapper MAPPER =
            JsonMapper.builder(YAML)
                    .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .withCoercionConfig(LogicalType.POJO, ConfigYaml::readEmptyAsNull)
                    .withCoercionConfig(LogicalType.Collection, ConfigYaml::readEmptyAsNull)
                    .build();

    private static final Pattern ADDRESS_KEY = Pattern.compile(".*(-address|\\.raft|\\.client)");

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
    ConfigFile keys() {
        if (text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
            throw empty();
        }
        try {
            ConfigFile found = parse(text);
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

    private static void readEmptyAsNull(MutableCoercionConfig config) {
        config.setCoercion(CoercionInputShape.EmptyString, CoercionAction.AsNull);
    }

    private static void requireValues(KeyLocations locations) {
        for (String key : locations.nulls()) {
            if (!key.endsWith("]")) {
                throw new ConfigException(
                        key, "found null, expected a value: set one, or remove the key");
            }
        }
    }

    private ConfigFile parse(String yaml) {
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

    private ConfigFile parseStrictly(String yaml) {
        try (JsonParser parser = YAML.createParser(yaml)) {
            ConfigFile found = MAPPER.readValue(parser, ConfigFile.class);
            if (found == null) {
                throw empty();
            }
            if (parser.nextToken() != null) {
                throw ConfigException.of(
                        file,
                        parser.currentTokenLocation().getLineNr(),
                        "found a second document, expected one",
                        null);
            }
            return found;
        } catch (UnrecognizedPropertyException unknown) {
            throw new ConfigException(keyOf(unknown), "unknown key" + expectedKeys(unknown));
        } catch (MismatchedInputException mismatch) {
            String key = keyOf(mismatch);
            String problem = expectedShape(key, mismatch.getTargetType());
            throw key.isEmpty()
                    ? ConfigException.of(file, lineOf(mismatch), problem, mismatch)
                    : new ConfigException(key, problem);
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

    private static String expectedShape(String key, @Nullable Class<?> target) {
        if (target == String.class) {
            String expected = "expected a single value, not a list or nested keys";
            return ADDRESS_KEY.matcher(key).matches()
                    ? expected + "; an IPv6 address must be quoted, as in \"[::1]:7101\""
                    : expected;
        }
        return target != null && Collection.class.isAssignableFrom(target)
                ? "expected a list, each entry after a dash"
                : "expected nested keys";
    }

    private static String expectedKeys(UnrecognizedPropertyException unknown) {
        Collection<Object> known = unknown.getKnownPropertyIds();
        String[] parts = unknown.getPropertyName().split("\\.", 2);
        if (parts.length == 2 && known != null && known.contains(parts[0])) {
            return ", expected nested keys: write \"%s: {%s: VALUE}\""
                    .formatted(parts[0], parts[1]);
        }
        return known == null
                ? ""
                : known.stream()
                        .map(Object::toString)
                        .sorted()
                        .collect(Collectors.joining(", ", ", expected one of ", ""));
    }

    private static String keyOf(JsonMappingException wrong) {
        StringBuilder key = new StringBuilder();
        for (JsonMappingException.Reference step : wrong.getPath()) {
            if (step.getFieldName() == null) {
                key.append('[').append(step.getIndex()).append(']');
            } else {
                key.append(key.isEmpty() ? "" : ".").append(step.getFieldName());
            }
        }
        return key.toString();
    }

    private static int lineOf(JsonProcessingException wrong) {
        JsonLocation location = wrong.getLocation();
        return location == null ? 0 : Math.max(0, location.getLineNr());
    }
}
