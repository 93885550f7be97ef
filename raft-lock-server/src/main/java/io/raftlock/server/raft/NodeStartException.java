package io.raftlock.server.raft;

/**
 * Thrown if the node cannot start. The message tells the operator what was wrong, what was expected
 * and what to do.
 */
public class NodeStartException extends Exception {
    public NodeStartException(String message) {
        super(message);
    }

    public NodeStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
