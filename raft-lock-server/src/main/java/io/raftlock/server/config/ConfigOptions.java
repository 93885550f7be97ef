package io.raftlock.server.config;

import io.raftlock.server.config.ConfigFile.HistoryEntry;
import io.raftlock.server.config.ConfigFile.LimitsEntry;
import io.raftlock.server.config.ConfigFile.MemberEntry;
import io.raftlock.server.config.ConfigFile.RedisEntry;
import io.raftlock.server.config.ConfigFile.SessionEntry;
import io.raftlock.server.config.ConfigFile.SnapshotEntry;
import io.raftlock.server.config.ConfigFile.TlsEntry;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The configuration of a node as supplied by an application: the keys of the file, with dots
 * between levels, such as {@code session.min-ttl} and {@code members[0].id}. Values are taken
 * literally.
 */
public final class ConfigOptions {
    private final Map<String, String> options;
    private final Set<String> known = new TreeSet<>();

    private ConfigOptions(Map<String, String> options) {
        this.options = options;
    }

    /**
     * Like {@link #readNode}, but refuses the options that a {@link ServerConfig} cannot carry.
     *
     * @throws ConfigException naming the first key that is unknown, missing or has a wrong value
     */
    public static ServerConfig read(Map<String, String> options) {
        return readNode(options).serverAlone();
    }

    /**
     * Converts and checks all options.
     *
     * @throws ConfigException naming the first key that is unknown, missing or has a wrong value
     */
    public static NodeConfig readNode(Map<String, String> options) {
        ConfigOptions reader = new ConfigOptions(options);
        ConfigFile found = reader.read();
        reader.refuseUnknown();
        return new ConfigValues((key, text) -> text).of(found, Path.of(""));
    }

    private ConfigFile read() {
        return new ConfigFile(
                value("node-id"),
                value("cluster"),
                value("data-dir"),
                value("raft-address"),
                value("client-address"),
                value("admin-address"),
                value("api-address"),
                list("api-hosts"),
                value(RedisConfig.ADDRESS),
                new RedisEntry(
                        value(RedisConfig.MAX_TTL),
                        value(RedisConfig.ALLOW_NO_EXPIRY),
                        value(RedisOptions.DATABASES),
                        value(RedisOptions.ADVERTISED_ADDRESS)),
                value("admin-secret"),
                members(),
                new SessionEntry(value("session.min-ttl"), value("session.max-ttl")),
                new LimitsEntry(
                        value("limits.connections"),
                        value("limits.outstanding-commands"),
                        value("limits.low-disk-mib"),
                        value(NodeConfig.STATE_MIB)),
                new SnapshotEntry(value("snapshot.interval"), value("snapshot.margin")),
                new HistoryEntry(value(HistoryConfig.RETENTION), value(HistoryConfig.SIZE_MIB)),
                tls(),
                value("insecure"),
                value(NodeConfig.BOOTSTRAP),
                value(NodeConfig.HOLD_FORMAT),
                // The program has its own logging.
                null);
    }

    private @Nullable TlsEntry tls() {
        TlsEntry entry =
                new TlsEntry(
                        value("tls.certificate"),
                        value("tls.key"),
                        value("tls.authority"),
                        value("tls.mode"),
                        value(NodeConfig.EXTENDED_KEY_USAGE));
        return options.keySet().stream().anyMatch(key -> key.startsWith("tls.")) ? entry : null;
    }

    private List<@Nullable MemberEntry> members() {
        List<@Nullable MemberEntry> members = new ArrayList<>();
        while (options.containsKey("members[" + members.size() + "].id")) {
            String key = "members[" + members.size() + "].";
            members.add(
                    new MemberEntry(value(key + "id"), value(key + "raft"), value(key + "client")));
        }
        return members;
    }

    private @Nullable List<@Nullable String> list(String key) {
        String text = value(key);
        return text == null ? null : new ArrayList<@Nullable String>(ValueText.items(text));
    }

    private @Nullable String value(String key) {
        known.add(key);
        return options.get(key);
    }

    private void refuseUnknown() {
        for (String key : options.keySet()) {
            if (!known.contains(key)) {
                known.removeIf(each -> each.startsWith("members["));
                throw new ConfigException(
                        key, "unknown key, expected one of " + String.join(", ", known));
            }
        }
    }
}
