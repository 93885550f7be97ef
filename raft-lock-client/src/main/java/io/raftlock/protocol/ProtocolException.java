package io.raftlock.protocol;

/** Thrown when bytes are not a valid protocol message. The connection is unusable afterwards. */
public final class ProtocolException extends RuntimeException {
    public ProtocolException(String message) {
        super(message);
    }

    public ProtocolException(String message, Throwable cause) {
        super(message, cause);
    }
}
