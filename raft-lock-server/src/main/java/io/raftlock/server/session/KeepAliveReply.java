package io.raftlock.server.session;

/**
 * Receives the result of a keep-alive. Exactly one method is called, normally on the tick thread,
 * and it must not block.
 */
public interface KeepAliveReply {
    /** The session is open, and this node was still the leader after the keep-alive arrived. */
    void alive();

    /** The session does not exist, and a majority has confirmed that. */
    void expired();

    /** This node could not confirm its leadership, so the session's state is unknown. */
    void unconfirmed();
}
