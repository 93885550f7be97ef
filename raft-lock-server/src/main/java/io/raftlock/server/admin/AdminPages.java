package io.raftlock.server.admin;

/** The content served on the admin port. Called on the admin thread. */
public interface AdminPages {

    /** Returns the metrics in the text format of Prometheus. */
    String metrics();

    /** Returns the health of the node. */
    Health health();

    /**
     * The health of a node.
     *
     * @param isServing whether the node is the leader or reaches it
     * @param text a human-readable one-line description
     */
    record Health(boolean isServing, String text) {}
}
