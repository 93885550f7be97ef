package io.raftlock.server.redis;

import io.raftlock.protocol.Login;
import io.raftlock.server.gateway.GatewayCaller;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the connections from one host that use the same credentials. They share a session.
 *
 * @param login the credentials, or null before AUTH
 */
record RedisCaller(String host, @Nullable Login login) implements GatewayCaller {
    @Override
    public String address() {
        return host + " (Redis)";
    }

    /** Returns an empty string: this port knows its callers only by AUTH. */
    @Override
    public String certificateName() {
        return "";
    }
}
