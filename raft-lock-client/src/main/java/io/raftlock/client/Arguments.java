package io.raftlock.client;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Checks and converts what callers pass. */
final class Arguments {
    private Arguments() {}

    /**
     * Returns the name of a lock.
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
     * Returns a text that the cluster shows to others.
     *
     * @param what names it in the exception
     * @throws IllegalArgumentException if it is too long
     */
    static String requireShort(String text, String what) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > ProtocolLimits.MAX_METADATA_BYTES) {
            throw new IllegalArgumentException(
                    "%s must be at most %d bytes of UTF-8, but this text has %d"
                            .formatted(what, ProtocolLimits.MAX_METADATA_BYTES, bytes));
        }
        return text;
    }
}
