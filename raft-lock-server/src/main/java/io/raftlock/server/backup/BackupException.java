package io.raftlock.server.backup;

import org.jspecify.annotations.Nullable;

/**
 * Signals that a backup cannot be used. The message is for the operator: what is wrong, and what to
 * do.
 */
public final class BackupException extends Exception {
    BackupException(String message) {
        super(message);
    }

    BackupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
