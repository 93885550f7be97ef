package io.raftlock.server.config;

import java.util.Locale;

/** The log level of a node's process. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG;

    static LogLevel parse(String text) {
        for (LogLevel level : values()) {
            if (level.name().equalsIgnoreCase(text)) {
                return level;
            }
        }
        throw new IllegalArgumentException(
                "found \"%s\", expected error, warn, info or debug".formatted(text));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
