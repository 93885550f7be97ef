package io.raftlock.server.redis;

import io.raftlock.protocol.Login;
import io.raftlock.server.gateway.GatewayCaller;

import org.jspecify.annotations.Nullable;

/**
 * The connections of one host that have authenticated alike. They share a session.
 *
 * @param login null before AUTH
 */
record RedisCaller(String host, @Nullable Login login) implements GatewayCaller {
    @Override
    public String address() {
        return host + " (Redis)";
    }

    /** A follower could not pass a certificate on, so none counts. */
    @Override
    public String certificateName() {
        return "";
    }
}
