package io.raftlock.client;

/**
 * The client could not reach a leader in time. The call has no lasting effect: any request that
 * reached the cluster is undone in the background. The message names the nodes that were tried.
 */
public final class ClusterUnavailableException extends LockException {
    ClusterUnavailableException(String message) {
        super(message);
    }
}
