package io.raftlock.server.format;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Thrown when bytes cannot be decoded. */
final class UnreadableException extends IOException {
    UnreadableException(String message) {
        super(message);
    }

    UnreadableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
