package io.raftlock.server.raft;

/** Handles failures after which a node cannot continue. */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Handles a fatal failure. Called once, on a thread of the Raft engine. Implementations should
     * stop the node at once, preferably by exiting the process: the node no longer responds, and
     * only a restart helps.
     *
     * @param what the message for the operator
     */
    void fatal(String what, Throwable cause);

    /** Called repeatedly while a starting node waits for other members. */
    default void waiting() {}
}
