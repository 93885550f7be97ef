package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads a node's configuration from a YAML file and from environment variables. If the file is
 * null, only the variables are used.
 */
public final class ConfigLoader {
    private final @Nullable Path file;
    private final @Nullable ConfigYaml yaml;
    private final ConfigVariables variables;

    /** Takes a key and its text, and expands the variables in text that came from the file. */
    private final BinaryOperator<String> expansion;

    /** The base of relative paths. */
    private final Path baseDirectory;

    ConfigLoader(@Nullable Path file, UnaryOperator<@Nullable String> environment) {
        this.file = file;
        yaml = file == null ? null : new ConfigYaml(file);
        baseDirectory = file == null ? Path.of("") : file.toAbsolutePath().resolveSibling("");
        variables = new ConfigVariables(environment, yaml == null ? null : yaml.config());
        ValueText expander = new ValueText(environment);
        expansion = (key, text) -> variables.sets(key) ? text : expander.expand(key, text);
    }

    /**
     * Reads the file and the variables, but checks no value yet.
     *
     * @throws ConfigException if the file cannot be read or is malformed
     */
    public static ConfigLoader of(@Nullable Path file) {
        return new ConfigLoader(file, System::getenv);
    }

    /**
     * Reads and checks a node's configuration.
     *
     * @throws ConfigException if the file cannot be read or anything in it is wrong
     */
    public static NodeConfig load(@Nullable Path file) {
        return of(file).node();
    }

    /**
     * Reads only the members, for a command that contacts the nodes. The other values are not
     * checked, because they might use variables that are not set in the command's environment.
     *
     * @throws ConfigException if the file cannot be read or its members are wrong
     */
    public static List<NodeConfig.Member> loadMembers(@Nullable Path file) {
        return of(file).read(ConfigValues::members);
    }

    /**
     * Reads only the admin secret; empty if the file has none.
     *
     * @throws ConfigException if the file cannot be read or its secret is wrong
     */
    public static Optional<AdminSecret> loadAdminSecret(@Nullable Path file) {
        ConfigLoader loader = of(file);
        loader.requireWhole(ConfigKeys.ADMIN_SECRET.name());
        return loader.read(values -> values.get(ConfigKeys.ADMIN_SECRET));
    }

    /**
     * Reads only the TLS settings; empty if the file has none.
     *
     * @throws ConfigException if the file cannot be read or these settings are wrong
     */
    public static Optional<NodeConfig.Tls> loadTls(@Nullable Path file) {
        return of(file).read(ConfigValues::tls);
    }

    /**
     * Returns the node's complete configuration.
     *
     * @throws ConfigException if any value is wrong
     */
    public NodeConfig node() {
        if (yaml == null && variables.keys().isEmpty()) {
            throw new ConfigException(
                    "--config",
                    "missing, expected the node's configuration file, or the variables"
                            + " RAFT_LOCK_NODE_ID, RAFT_LOCK_DATA_DIR and RAFT_LOCK_MEMBERS");
        }
        requireWhole("");
        return read(ConfigValues::node);
    }

    private void requireWhole(String key) {
        if (yaml != null) {
            yaml.requireWhole(key);
        }
    }

    /**
     * Returns the log level; empty if none is set.
     *
     * @throws ConfigException if the value is wrong
     */
    public Optional<LogLevel> logLevel() {
        return read(values -> values.get(ConfigKeys.LOG_LEVEL));
    }

    /** Returns the keys whose values come from variables. */
    public List<String> keysFromVariables() {
        return variables.keys();
    }

    /** Returns a warning for each environment variable name that looks like a misspelled key. */
    public List<String> misspelt(Set<String> variableNames) {
        return variables.warnings(variableNames);
    }

    /**
     * Annotates an error found after loading with the variable or file that set the offending key.
     */
    public ConfigException withSource(ConfigException error) {
        List<String> sources = new ArrayList<>(variables.namesInSection(error.key()));
        if (!sources.isEmpty()) {
            // An error about a whole section, such as tls, can come from any of its keys.
            if (yaml != null && yaml.config().hasSection(error.key())) {
                sources.add(String.valueOf(file));
            }
            return error.from(String.join(", ", sources));
        }
        return file == null || variables.sets(error.key())
                ? error.withVariableName()
                : error.in(file, 0);
    }

    /** Like {@link #withSource}, but also gives the line if the key came from the file. */
    private ConfigException locate(ConfigException error) {
        return yaml == null || variables.sets(error.key())
                ? error.withVariableName()
                : yaml.locate(error);
    }

    private <T> T read(Function<ConfigValues, T> reader) {
        try {
            return reader.apply(new ConfigValues(variables.merged(), baseDirectory, expansion));
        } catch (ConfigException error) {
            throw locate(error);
        }
    }
}
