package io.raftlock.server.gateway;

import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;

/** In whose name a gateway asks. Nothing is checked here: the leader does that. */
public interface GatewayCaller {
    /** Returns where the caller is and which port it uses, for logs. */
    String address();

    /** Returns the common name in the certificate that was shown, or an empty text. */
    String certificateName();

    @Nullable Login login();
}
