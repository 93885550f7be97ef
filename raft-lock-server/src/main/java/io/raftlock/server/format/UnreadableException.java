package io.raftlock.server.format;

import java.io.IOException;

/** Thrown when bytes cannot be decoded. */
final class UnreadableException extends IOException {
    UnreadableException(String message) {
        super(message);
    }

    UnreadableException(String message, Throwable cause) {
        super(message, cause);
    }
}
