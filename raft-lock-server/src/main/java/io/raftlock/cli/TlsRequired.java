package io.raftlock.cli;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.HostPort;

/** A node has refused a connection because it is not encrypted. Asking again does not help. */
final class TlsRequired {
    static final String REASON = "requires TLS";

    private TlsRequired() {}

    /** Returns the error for a command that no node has answered. */
    static CommandException at(HostPort node) {
        return new CommandException(
                ExitCode.CANNOT_START,
                "%s %s: specify the cluster's CA certificate with --ca FILE or %s"
                        .formatted(node, REASON, Targets.CA_VARIABLE));
    }

    /** Whether a node has refused the greeting for this reason, which has no code of its own. */
    static boolean isReasonOf(Response greeting) {
        return greeting instanceof Response.Refused refusal
                && refusal.code() == ErrorCode.UNSUPPORTED_VERSION
                && refusal.message().contains("TLS");
    }
}
