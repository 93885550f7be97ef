package io.raftlock.server.format;

/** Thrown when a snapshot is truncated, corrupt or unreadable. */
public final class DamagedSnapshotException extends Exception {
    DamagedSnapshotException(String what) {
        super(what);
    }

    DamagedSnapshotException(String what, Throwable cause) {
        super(what, cause);
    }
}
