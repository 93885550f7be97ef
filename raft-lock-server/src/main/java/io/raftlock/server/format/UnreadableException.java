package io.raftlock.server.format;

import java.io.IOException;

/** Thrown when bytes cannot be decoded. */
final class UnreadableException extends IOException {
    UnreadableException(String what) {
        super(what);
    }

    UnreadableException(String what, Throwable cause) {
        super(what, cause);
    }
}
