package io.raftlock.tls;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Verifies host names that contain an underscore. The JDK rejects such names regardless of the
 * certificate. The host is matched only against subject alternative names of type DNS, and a
 * wildcard must be the entire first label, followed by at least two more labels.
 */
final class UnderscoreHosts {
    private static final int DNS_NAME = 2;

    private UnderscoreHosts() {}

    /**
     * Whether the host is a name with an underscore. IPv6 addresses are excluded, although their
     * zone id may contain one.
     */
    static boolean appliesTo(@Nullable String host) {
        return host != null && host.contains("_") && !host.contains(":");
    }

    static void verify(String host, X509Certificate certificate) throws CertificateException {
        String exactName = host.replaceFirst("\\.$", "");
        String wildcardName = exactName.replaceFirst("^[^.]+(?=\\.[^.]+\\.[^.])", "*");
        if (Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> name.get(0).equals(DNS_NAME))
                .map(name -> String.valueOf(name.get(1)))
                .noneMatch(
                        name ->
                                name.equalsIgnoreCase(exactName)
                                        || name.equalsIgnoreCase(wildcardName))) {
            throw new CertificateException("no subject alternative name matches " + host);
        }
    }
}
