package io.raftlock.server.config;

import java.time.Duration;

/**
 * The limits of a node's lock history.
 *
 * @param sizeMib on disk; 0 switches the history off
 */
public record HistoryConfig(Duration retention, int sizeMib) {
    static final String RETENTION = "history.retention";
    static final String SIZE_MIB = "history.size-mib";
    static final HistoryConfig DEFAULT = new HistoryConfig(Duration.ofDays(7), 256);

    private static final int MIN_SIZE_MIB = 16;
    private static final int MAX_SIZE_MIB = 4_096;

    public HistoryConfig {
        ServerConfig.requireWithin(
                RETENTION, retention, Duration.ofMinutes(1), Duration.ofDays(365));
        if (sizeMib != 0 && (sizeMib < MIN_SIZE_MIB || sizeMib > MAX_SIZE_MIB)) {
            throw new ConfigException(
                    SIZE_MIB,
                    "found %d, expected a number from %d to %d, or 0 to switch the history off"
                            .formatted(sizeMib, MIN_SIZE_MIB, MAX_SIZE_MIB));
        }
    }

    public boolean isEnabled() {
        return sizeMib != 0;
    }

    public long sizeBytes() {
        return (long) sizeMib << 20;
    }
}
