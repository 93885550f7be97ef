package io.raftlock.server.config;

import static java.util.stream.Collectors.toCollection;

import io.raftlock.server.config.ServerConfig.Limits;
import io.raftlock.server.config.ServerConfig.Member;
import io.raftlock.server.config.ServerConfig.SessionTtls;
import io.raftlock.server.config.ServerConfig.Snapshots;
import io.raftlock.server.config.ServerConfig.Tls;

import java.nio.file.Path;
import java.util.ArrayList;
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
        ServerConfig server = server();
        // The log level is validated but not kept: it applies to the process, not to the node.
        get(ConfigKeys.LOG_LEVEL);
        Map<String, Object> settings = new HashMap<>();
        for (ConfigKey<?> key : ConfigKeys.settings()) {
            if (key.isList()) {
                settings.put(key.name(), entries(key));
            } else if (raw.text(key.name()) != null) {
                settings.put(key.name(), get(key));
            }
        }
        return new NodeConfig(server, settings);
    }

    private List<?> entries(ConfigKey<?> listKey) {
        return IntStream.range(0, raw.sizeOf(listKey.name().replace("[]", "")))
                .mapToObj(index -> (List<?>) get(listKey.at(index)))
                .flatMap(List::stream)
                .toList();
    }

    private ServerConfig server() {
        String nodeId = get(ConfigKeys.NODE_ID);
        String cluster = get(ConfigKeys.CLUSTER);
        Path dataDir = baseDirectory.resolve(get(ConfigKeys.DATA_DIR));
        List<Member> members = members();
        ServerConfig.checkMembership(nodeId, members);
        Member self = ServerConfig.memberOf(nodeId, members);
        return new ServerConfig(
                nodeId,
                cluster,
                dataDir,
                get(ConfigKeys.RAFT_ADDRESS).orElse(self.raft()),
                get(ConfigKeys.CLIENT_ADDRESS).orElse(self.client()),
                get(ConfigKeys.ADMIN_ADDRESS),
                get(ConfigKeys.API_ADDRESS),
                IntStream.range(0, raw.sizeOf("api-hosts"))
                        .mapToObj(index -> get(ConfigKeys.API_HOST.at(index)))
                        .toList(),
                get(ConfigKeys.ADMIN_SECRET),
                members,
                new SessionTtls(get(ConfigKeys.MIN_TTL), get(ConfigKeys.MAX_TTL)),
                new Limits(
                        get(ConfigKeys.CONNECTIONS),
                        get(ConfigKeys.OUTSTANDING_COMMANDS),
                        get(ConfigKeys.LOW_DISK_MIB)),
                new Snapshots(get(ConfigKeys.SNAPSHOT_INTERVAL), get(ConfigKeys.SNAPSHOT_MARGIN)),
                tls(),
                get(ConfigKeys.INSECURE));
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
        return IntStream.range(0, count)
                .mapToObj(this::member)
                .collect(toCollection(ArrayList::new));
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
