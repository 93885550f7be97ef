package io.raftlock.server.raft;

/** Is notified when a node cannot continue. */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Called once, on a thread of the engine. It should stop the node at once, preferably by
     * exiting the process: the node no longer responds, and only a restart helps.
     */
    void fatal(String what, Throwable cause);

    /** Called repeatedly while the start of the node waits for other members. */
    default void waiting() {}
}
