package io.raftlock.server.config;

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
record MissingSpace(int line, String key, String value) {
    private static final String ANY_KEY_REGEX =
            ConfigKeys.names().stream()
                    .flatMap(name -> Stream.of(name.replace("[]", "").split("\\.", 0)))
                    .collect(Collectors.joining("|"));

    private static final Pattern KEY_WITHOUT_SPACE =
            Pattern.compile(
                    "(?:[\\p{Z}\\t-]*|[^#]*[{,]\\s*)(" + ANY_KEY_REGEX + "):([^\\s,}][^,}]*).*");

    /** Finds the first missing space in a configuration that failed to parse. */
    static Optional<MissingSpace> in(String yaml) {
        List<String> lines = yaml.lines().toList();
        for (int index = 0; index < lines.size(); index++) {
            Matcher matcher = KEY_WITHOUT_SPACE.matcher(lines.get(index));
            if (matcher.matches()) {
                return Optional.of(
                        new MissingSpace(
                                index + 1, matcher.group(1), ValueText.strip(matcher.group(2))));
            }
        }
        return Optional.empty();
    }

    String problem() {
        return "%s: found no space after the colon, expected \"%s: %s\""
                .formatted(key, key, ValueText.redact(key, value, "..."));
    }
}
