package io.raftlock.server.config;

import io.raftlock.server.config.NodeConfig.Member;
import io.raftlock.server.config.NodeConfig.Tls;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;

/**
 * Parses the text of a configuration into values. Each method checks only the keys that it needs,
 * and throws a {@link ConfigException} for the first invalid one.
 */
final class ConfigValues {
    private final RawConfig raw;
    private final Path baseDirectory;
    private final BinaryOperator<String> expansion;

    /**
     * Creates a parser for the given text.
     *
     * @param baseDirectory the base of relative paths
     * @param expansion takes a key and its text, and expands the variables in the text or throws an
     *     IllegalArgumentException
     */
    ConfigValues(RawConfig raw, Path baseDirectory, BinaryOperator<String> expansion) {
        this.raw = raw;
        this.baseDirectory = baseDirectory;
        this.expansion = expansion;
    }

    NodeConfig node() {
        Map<String, Object> values = new HashMap<>();
        values.put(ConfigKeys.NODE_ID.name(), get(ConfigKeys.NODE_ID));
        Path dataDir = baseDirectory.resolve(get(ConfigKeys.DATA_DIR));
        for (ConfigKey<?> key : ConfigKeys.all()) {
            if (key.isList()) {
                values.put(key.name(), entries(key));
            } else if (raw.text(key.name()) != null) {
                values.put(key.name(), get(key));
            }
        }
        return new NodeConfig(values, dataDir, members(), tls());
    }

    private List<?> entries(ConfigKey<?> listKey) {
        return IntStream.range(0, raw.sizeOf(listKey.name().replace("[]", "")))
                .mapToObj(index -> (List<?>) get(listKey.at(index)))
                .flatMap(List::stream)
                .toList();
    }

    Optional<Tls> tls() {
        if (!raw.hasSection("tls")) {
            return Optional.empty();
        }
        return Optional.of(
                new Tls(
                        baseDirectory.resolve(get(ConfigKeys.TLS_CERTIFICATE)),
                        baseDirectory.resolve(get(ConfigKeys.TLS_KEY)),
                        baseDirectory.resolve(get(ConfigKeys.TLS_AUTHORITY)),
                        get(ConfigKeys.TLS_MODE)));
    }

    List<Member> members() {
        int count = raw.sizeOf(RawConfig.MEMBERS);
        if (count == 0) {
            throw new ConfigException(
                    RawConfig.MEMBERS,
                    "missing, expected a list of all nodes with id, raft and client");
        }
        return IntStream.range(0, count).mapToObj(this::member).toList();
    }

    private Member member(int index) {
        String key = RawConfig.MEMBERS + "[" + index + "]";
        if (!raw.hasSection(key)) {
            throw new ConfigException(key, "found nothing, expected id, raft and client");
        }
        return new Member(
                get(ConfigKeys.MEMBER_ID.at(index)),
                get(ConfigKeys.MEMBER_RAFT.at(index)),
                get(ConfigKeys.MEMBER_CLIENT.at(index)));
    }

    <T> T get(ConfigKey<T> key) {
        String text = raw.text(key.name());
        if (text == null || (text.isBlank() && key.isRequired())) {
            return key.defaultValue();
        }
        try {
            String expanded = expansion.apply(key.name(), text);
            // Keep the spaces around data-dir, so that its parser rejects them. Stripping them is
            // unsafe: a directory whose name includes the spaces may already hold data.
            boolean keepsSpaces = key.name().equals(ConfigKeys.DATA_DIR.name());
            return key.parse(keepsSpaces ? expanded : ValueText.strip(expanded));
        } catch (IllegalArgumentException error) {
            throw new ConfigException(key.name(), String.valueOf(error.getMessage()));
        }
    }
}
