package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/** An error in the configuration. The message is one line for the operator. */
public final class ConfigException extends RuntimeException {
    private final String key;
    private final String problem;

    /**
     * Creates an exception about one key.
     *
     * @param key the key's name, with dots between levels, such as {@code session.max-ttl}
     * @param problem what was found, what was expected, and what to do
     */
    public ConfigException(String key, String problem) {
        this(key, problem, key + ": " + problem, null);
    }

    private ConfigException(String key, String problem, String message, @Nullable Throwable cause) {
        super(message.replaceAll("\\s*\\R\\s*", " "), cause);
        this.key = key;
        this.problem = problem;
    }

    /** Creates an exception about the file as a whole. */
    static ConfigException of(Path file, String problem) {
        return new ConfigException("", problem, file + ": " + problem, null);
    }

    /** Creates an exception about a line of the file, rather than the value of a key. */
    static ConfigException of(Path file, int line, String problem) {
        return new ConfigException("", problem, file + ":" + line + ": " + problem, null);
    }

    /**
     * Returns the same error, prefixed with the file and line of the key. Pass 0 as the line if it
     * is unknown, or if the key is not in the file.
     */
    public ConfigException in(Path file, int line) {
        return from(line == 0 ? file.toString() : file + ":" + line);
    }

    /** Returns the same error, prefixed with the name of the key's environment variable. */
    ConfigException withVariableName() {
        return from(ConfigVariables.nameOf(key));
    }

    ConfigException from(String source) {
        return new ConfigException(key, problem, source + ": " + key + ": " + problem, this);
    }

    String key() {
        return key;
    }
}
