package io.raftlock.server.history;

import java.io.IOException;

/** The store cannot be read, and retrying would not help. */
final class DamagedStoreException extends IOException {
    DamagedStoreException(Exception cause) {
        super(cause.getMessage(), cause);
    }
}
