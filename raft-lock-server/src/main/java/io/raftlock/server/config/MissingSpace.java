package io.raftlock.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A key without a space after its colon. YAML does not recognize such a key, and reports a
 * misleading error on a later line.
 */
final class MissingSpace {
    private static final String ANY_KEY_REGEX =
            ConfigKeys.names().stream()
                    .flatMap(name -> Stream.of(name.replace("[]", "").split("\\.", 0)))
                    .collect(Collectors.joining("|"));

    private static final Pattern KEY_WITHOUT_SPACE =
            Pattern.compile(
                    "(?:[\\p{Z}\\t-]*|[^#]*[{,]\\s*)(" + ANY_KEY_REGEX + "):([^\\s,}][^,}]*).*");

    private MissingSpace() {}

    /** Describes the first missing space in a configuration that failed to parse. */
    static Optional<ConfigException> in(Path file, String yaml) {
        List<String> lines = yaml.lines().toList();
        for (int index = 0; index < lines.size(); index++) {
            Matcher matcher = KEY_WITHOUT_SPACE.matcher(lines.get(index));
            if (matcher.matches()) {
                String key = matcher.group(1);
                String value = ValueText.redact(key, ValueText.strip(matcher.group(2)), "...");
                return Optional.of(
                        ConfigException.of(
                                file,
                                index + 1,
                                "%1$s: found no space after the colon, expected \"%1$s: %2$s\""
                                        .formatted(key, value)));
            }
        }
        return Optional.empty();
    }
}
