package io.raftlock.server.format;

/** Thrown when a snapshot is truncated, corrupt or unreadable. */
public final class DamagedSnapshotException extends Exception {
    DamagedSnapshotException(String message) {
        super(message);
    }

    DamagedSnapshotException(String message, Throwable cause) {
        super(message, cause);
    }
}
