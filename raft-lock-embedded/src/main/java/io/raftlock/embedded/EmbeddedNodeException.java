package io.raftlock.embedded;

/** A node cannot start or keep running. The message says why, and what to do. */
public final class EmbeddedNodeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    EmbeddedNodeException(String message, Throwable cause) {
        super(message, cause);
    }
}
