package io.raftlock.server.tls;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of the certificates that a node is using.
 *
 * @param ca the validity of the first CA in the node's chain to expire
 * @param isRenewalRefused whether the files have changed but cannot be used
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
}
