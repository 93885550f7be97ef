package io.raftlock.server.raft;

/** The node was removed from its cluster, so it must stop. */
public final class NodeRemovedException extends RuntimeException {
    public NodeRemovedException(String message) {
        super(message);
    }
}
