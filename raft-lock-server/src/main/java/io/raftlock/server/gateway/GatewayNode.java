package io.raftlock.server.gateway;

import io.raftlock.protocol.Response;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.net.FrontEnd;

import org.jspecify.annotations.Nullable;

/** What a gateway needs from its node. Called on the gateway's thread; nothing here blocks. */
public interface GatewayNode {

    /** Returns this node's current view of its role, the term and the leader. */
    Leadership leadership();

    /** Returns what serves the clients of this node, and so the gateway's callers. */
    FrontEnd frontEnd();

    /**
     * Returns the answer for all callers while this node is closed and knows no users, or else
     * null. The leader cannot decide that, because it may be open itself.
     */
    @Nullable Response refusal();
}
