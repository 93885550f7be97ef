package io.raftlock.server.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The period in which a certificate is valid. */
public record Validity(Instant from, Instant until) {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(30);

    /**
     * Limits warnings to the last fifth of a certificate's lifetime, so that a certificate that is
     * renewed on time causes none. Automatic renewal is usually due when a third of the lifetime
     * remains.
     */
    private static final int WARNING_PERIOD_DIVISOR = 5;

    private static final Comparator<Validity> BY_EXPIRY = Comparator.comparing(Validity::until);

    static Validity of(X509Certificate certificate) {
        return new Validity(
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    }

    /**
     * Returns the validity of the earliest-expiring CA on the path from the chain's leaf
     * certificate to a trusted CA. Other trusted CAs, such as one that is being retired, do not
     * count.
     */
    static Validity ofIssuers(List<X509Certificate> chain, List<X509Certificate> trustedCas) {
        List<Validity> path = new ArrayList<>();
        X509Certificate current = chain.get(0);
        for (int step = 0; step < chain.size(); step++) {
            Optional<X509Certificate> anchor = issuer(current, trustedCas);
            Optional<X509Certificate> next = anchor.isPresent() ? anchor : issuer(current, chain);
            next.map(Validity::of).ifPresent(path::add);
            if (anchor.isPresent() || next.isEmpty()) {
                break;
            }
            current = next.get();
        }
        // The path is empty if the leaf certificate is trusted directly.
        return path.isEmpty() ? of(current) : Collections.min(path, BY_EXPIRY);
    }

    /**
     * Finds the issuer. A CA renewed with the same key has several certificates; the last to expire
     * is chosen.
     */
    private static Optional<X509Certificate> issuer(
            X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(candidate -> hasSigned(candidate, certificate))
                .max(Comparator.comparing(Validity::of, BY_EXPIRY));
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /**
     * Returns whether the certificate has expired, or has both less than a fifth of its lifetime
     * and less than 30 days left.
     */
    public boolean isExpiring(Instant now) {
        Duration warningPeriod = Duration.between(from, until).dividedBy(WARNING_PERIOD_DIVISOR);
        return now.isAfter(
                until.minus(Collections.min(List.of(warningPeriod, MAX_WARNING_PERIOD))));
    }

    /** Returns a warning about the named certificate if it is expiring. */
    Optional<String> warning(String name, Instant now) {
        return isExpiring(now)
                ? Optional.of(
                        "%s %s at %s"
                                .formatted(name, now.isAfter(until) ? "expired" : "expires", until))
                : Optional.empty();
    }
}
