package io.raftlock.server.tls;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What operators need to know of the certificates that a node has in use.
 *
 * @param ca of the CA in the node's chain that expires first
 * @param isRenewalRefused whether the files have changed, and cannot be used
 */
public record CertificateStatus(Validity node, Validity ca, boolean isRenewalRefused) {

    /** Returns a sentence for each certificate that has expired, or soon will. */
    public List<String> expiryWarnings(Instant now) {
        return Stream.of(
                        node.warning("the node's certificate", now),
                        ca.warning("the CA certificate", now))
                .flatMap(Optional::stream)
                .toList();
    }
}
