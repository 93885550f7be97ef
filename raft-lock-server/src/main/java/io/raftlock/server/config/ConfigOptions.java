package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The configuration of a node as supplied by an application: the keys of the YAML file, with dots
 * between levels, such as {@code session.min-ttl} and {@code members[0].id}. Environment variables
 * in the values are not expanded.
 */
public final class ConfigOptions {
    private final Map<String, String> options;
    private final Set<String> knownKeys = new TreeSet<>();

    private ConfigOptions(Map<String, String> options) {
        this.options = options;
    }

    /**
     * Converts and checks all options.
     *
     * @throws ConfigException naming the first key that is unknown, missing or has a wrong value
     */
    public static NodeConfig read(Map<String, String> options) {
        ConfigOptions reader = new ConfigOptions(options);
        RawConfig rawConfig = reader.read();
        reader.rejectUnknownKeys();
        return new ConfigValues(rawConfig, Path.of(""), (key, text) -> text).node();
    }

    private RawConfig read() {
        RawConfig raw = new RawConfig();
        for (String key : ConfigVariables.KEYS) {
            // The members are read below. The log level is not an option, because the application
            // configures its own logging.
            if (!key.equals(RawConfig.MEMBERS) && !key.equals(ConfigKeys.LOG_LEVEL.name())) {
                String text = readOption(key);
                if (options.containsKey(key)) {
                    raw.set(key, text);
                }
            }
        }
        for (int index = 0; options.containsKey(ConfigKeys.MEMBER_ID.at(index).name()); index++) {
            raw.addMember(
                    readOption(ConfigKeys.MEMBER_ID.at(index).name()),
                    readOption(ConfigKeys.MEMBER_RAFT.at(index).name()),
                    readOption(ConfigKeys.MEMBER_CLIENT.at(index).name()));
        }
        return raw;
    }

    /** Returns the option's value, and records its key as known. */
    private @Nullable String readOption(String key) {
        knownKeys.add(key);
        return options.get(key);
    }

    private void rejectUnknownKeys() {
        for (String key : options.keySet()) {
            if (!knownKeys.contains(key)) {
                knownKeys.removeIf(each -> each.startsWith("members["));
                throw new ConfigException(
                        key, "unknown key, expected one of " + String.join(", ", knownKeys));
            }
        }
    }
}
