package io.raftlock.server.raft.transport;

/** Thrown if a peer sends an invalid frame. The connection is then closed. */
final class MalformedFrameException extends Exception {
    MalformedFrameException(String message) {
        super(message);
    }

    MalformedFrameException(String message, Throwable cause) {
        super(message, cause);
    }
}
