package io.raftlock.server.history;

import java.io.IOException;

/** Signals that the store cannot be read, and retrying would not help. */
final class DamagedStoreException extends IOException {
    DamagedStoreException(Exception cause) {
        super(cause.getMessage(), cause);
    }
}
