package io.raftlock.client;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Validates and converts the arguments of API methods. */
final class Arguments {
    private Arguments() {}

    /**
     * Validates a lock name.
     *
     * @throws LockRefusedException if it is not valid
     */
    static LockName lockName(String name) {
        Objects.requireNonNull(name, "name");
        try {
            return new LockName(name);
        } catch (IllegalArgumentException invalid) {
            throw new LockRefusedException(
                    RefusalCode.INVALID_NAME, "invalid lock name: " + invalid.getMessage());
        }
    }

    /**
     * Checks the length of a string that the cluster shows to others, and returns it.
     *
     * @param argumentName the argument's name in the exception message
     * @throws IllegalArgumentException if it is too long
     */
    static String checkLength(String text, String argumentName) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > ProtocolLimits.MAX_METADATA_BYTES) {
            throw new IllegalArgumentException(
                    "%s must be at most %s bytes of UTF-8, but this text has %s"
                            .formatted(argumentName, ProtocolLimits.MAX_METADATA_BYTES, bytes));
        }
        return text;
    }
}
