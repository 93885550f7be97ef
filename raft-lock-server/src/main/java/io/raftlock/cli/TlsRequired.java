package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;

/** Recognizes and reports a node's refusal of a plaintext connection. Retrying does not help. */
final class TlsRequired {
    static final String REASON = "requires TLS";

    private TlsRequired() {}

    /** Returns the error to report when no node has responded and the given node requires TLS. */
    static CommandException errorFor(HostPort node) {
        return new CommandException(
                ExitCode.CANNOT_START,
                "%s %s: specify the cluster's CA certificate with --ca FILE or %s"
                        .formatted(node, REASON, ConnectionOptions.CA_VARIABLE));
    }

    /**
     * Whether the node refused the protocol handshake because it requires TLS. There is no
     * dedicated error code for this.
     */
    static boolean isTlsRefusal(Response greeting) {
        return greeting instanceof Response.Refused refusal
                && refusal.code() == ErrorCode.UNSUPPORTED_VERSION
                && refusal.message().contains("TLS");
    }
}
