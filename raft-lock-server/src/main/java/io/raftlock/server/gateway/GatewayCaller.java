package io.raftlock.server.gateway;

import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;

/**
 * The caller on whose behalf a gateway sends requests. The leader verifies its credentials; the
 * gateway does not.
 */
public interface GatewayCaller {
    /** Returns the caller's address and the name of the port it uses, for logs. */
    String address();

    /** Returns the common name of the client certificate, or an empty string. */
    String certificateName();

    /** Returns the caller's user name and secret, or null if it gave none. */
    @Nullable Login login();
}
