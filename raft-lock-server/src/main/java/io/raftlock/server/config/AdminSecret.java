package io.raftlock.server.config;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The secret with which operators can change the cluster or read a backup. It is the same on all
 * nodes, and never printed.
 */
public record AdminSecret(String value) {
    private static final int MIN_LENGTH = 8;
    private static final int MAX_LENGTH = 256;

    public AdminSecret {
        if (value.startsWith("${") && value.endsWith("}")) {
            throw new ConfigException(
                    "admin-secret",
                    "found a ${...} placeholder, expected the secret that it names");
        }
        if (value.length() < MIN_LENGTH || value.length() > MAX_LENGTH) {
            throw new ConfigException(
                    "admin-secret",
                    "found %s characters, expected %s to %s"
                            .formatted(value.length(), MIN_LENGTH, MAX_LENGTH));
        }
    }

    /**
     * Returns whether the text equals the secret. The comparison takes the same time for all texts
     * of the same length.
     */
    public boolean matches(String candidate) {
        return MessageDigest.isEqual(
                value.getBytes(StandardCharsets.UTF_8), candidate.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "AdminSecret";
    }
}
