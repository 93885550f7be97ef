package io.raftlock.server.raft;

/** Handles failures after which a node cannot continue. */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Called once, on an engine thread. It should stop the node at once, preferably by exiting the
     * process: the node no longer responds, and only a restart helps.
     */
    void fatal(String what, Throwable cause);

    /** Called repeatedly while a starting node waits for other members. */
    default void waiting() {}
}
