package io.raftlock.server.raft;

/** Handles failures after which a node cannot continue. */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Handles a fatal failure. Called on one of the node's own threads: normally once, but again if
     * another part of the node also fails. Implementations should stop the node at once, preferably
     * by exiting the process: the node no longer responds, and only a restart helps.
     *
     * @param message the message for the operator
     */
    void fatal(String message, Throwable cause);

    /** Called repeatedly while a starting node waits for other members. */
    default void waiting() {}
}
