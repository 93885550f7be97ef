package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;
import io.raftlock.server.gateway.GatewayNode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What the Redis port needs from its node. The answers come from this node's state, which may lag.
 */
public interface RedisNode extends GatewayNode {
    /** Whether a user, or an anonymous caller if the name is null, may acquire the lock. */
    boolean mayAcquire(@Nullable String user, LockName name);

    /** Whether this node has a state, in which callers need no credentials. */
    boolean allowsAnonymous();

    /** Returns the client address of another member, or an empty string if it is unknown. */
    String addressOfOther(String memberId);

    /** Returns the client addresses of the other voters. */
    List<String> otherAddresses();
}
