package io.raftlock.server.tls;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of the certificates that a node is using.
 *
 * @param ca the validity of whichever CA in the node's certificate chain expires first
 * @param isRenewalRefused whether the certificate, key or CA files have changed but cannot be used
 */
public record CertificateStatus(Validity node, Validity ca, boolean isRenewalRefused) {

    /** Returns a warning for each certificate that has expired, or soon will. */
    public List<String> expiryWarnings(Instant now) {
        return Stream.of(
                        node.warning("the node's certificate", now),
                        ca.warning("the CA certificate", now))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Adds what to do to one of the {@link #expiryWarnings}. */
    public static String withRemedy(String warning) {
        return warning + ": renew it (docs/operate/security.md)";
    }
}
