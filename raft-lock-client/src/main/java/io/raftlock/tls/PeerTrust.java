package io.raftlock.tls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that explains its rejections. Each exception message completes a sentence about
 * the peer, as in "has a certificate that expired on ...".
 */
public final class PeerTrust extends X509ExtendedTrustManager {
    private static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USAGE_OID = "2.5.29.37.0";

    /**
     * The authentication type passed to the JDK to check a connecting node's certificate as a
     * server certificate. The type is unknown because TLS 1.3 cipher suites do not specify a key
     * type.
     */
    private static final String UNKNOWN_AUTH_TYPE = "UNKNOWN";

    /**
     * The kind of peer that may connect. It determines which extended key usage the peer's
     * certificate must have.
     */
    private enum CallerKind {
        CLIENTS,
        NODES,
        NODES_WITH_OPTIONAL_USAGE
    }

    private final X509ExtendedTrustManager authorities;
    private final CallerKind callerKind;

    private PeerTrust(X509ExtendedTrustManager authorities, CallerKind callerKind) {
        this.authorities = authorities;
        this.callerKind = callerKind;
    }

    /** Returns a trust manager that accepts certificates issued by these CAs. */
    public static PeerTrust of(Collection<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate each : authorities) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            return new PeerTrust(createTrustManager(store), CallerKind.CLIENTS);
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("cannot create an in-memory trust store", impossible);
        }
    }

    /** Returns a trust manager that uses the JVM's default or configured trust store. */
    public static PeerTrust ofPlatform() {
        try {
            return new PeerTrust(createTrustManager(null), CallerKind.CLIENTS);
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "the JVM's trust store cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static X509ExtendedTrustManager createTrustManager(@Nullable KeyStore store)
            throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        for (TrustManager each : factory.getTrustManagers()) {
            if (each instanceof X509ExtendedTrustManager trustManager) {
                return trustManager;
            }
        }
        throw new IllegalStateException("this JDK has no X509ExtendedTrustManager");
    }

    /**
     * Returns a copy for incoming connections from other nodes. It requires server certificates, so
     * that a client cannot pose as a node.
     */
    public PeerTrust forNodes() {
        return new PeerTrust(authorities, CallerKind.NODES);
    }

    /**
     * Like {@link #forNodes}, but also accepts a certificate that has no extended key usage. A
     * client-only certificate is still refused.
     */
    public PeerTrust forNodesWithOptionalUsage() {
        return new PeerTrust(authorities, CallerKind.NODES_WITH_OPTIONAL_USAGE);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType)
            throws CertificateException {
        try {
            if (callerKind != CallerKind.CLIENTS) {
                requireServerAuthUsage(chain[0]);
                authorities.checkServerTrusted(chain, UNKNOWN_AUTH_TYPE);
            } else {
                authorities.checkClientTrusted(chain, keyType);
            }
        } catch (CertificateException rejection) {
            throw withExplanation(chain, rejection);
        }
    }

    private void requireServerAuthUsage(X509Certificate certificate) throws CertificateException {
        List<String> keyUsages = certificate.getExtendedKeyUsage();
        if (keyUsages != null && keyUsages.contains(SERVER_AUTH_OID)) {
            return;
        }
        if (keyUsages != null && !keyUsages.contains(ANY_USAGE_OID)) {
            throw new CertificateException(
                    "it is not valid for server authentication, which a"
                            + " node's certificate must be");
        }
        if (callerKind != CallerKind.NODES_WITH_OPTIONAL_USAGE) {
            throw new CertificateException(
                    "it lacks the extended key usage serverAuth (issue it with that usage, or set"
                            + " tls.require-extended-key-usage to false on all nodes)");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType)
            throws CertificateException {
        try {
            authorities.checkServerTrusted(chain, keyType);
        } catch (CertificateException rejection) {
            throw withExplanation(chain, rejection);
        }
    }

    /** Checks the chain, and that the certificate matches the peer's host name. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
            throws CertificateException {
        try {
            authorities.checkServerTrusted(chain, keyType, engine);
            if (UnderscoreHosts.appliesTo(engine.getPeerHost())) {
                UnderscoreHosts.verify(engine.getPeerHost(), chain[0]);
            }
        } catch (CertificateException rejection) {
            checkServerTrusted(chain, keyType); // Throws if the chain itself is invalid.
            throw new WrongHostException(
                    "has a certificate for %s, not for %s"
                            .formatted(hosts(chain[0]), engine.getPeerHost()),
                    rejection);
        }
    }

    private static String hosts(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? "no host"
                : names.stream()
                        .map(name -> String.valueOf(name.get(1)))
                        .collect(Collectors.joining(", "));
    }

    private static CertificateException withExplanation(
            X509Certificate[] chain, CertificateException rejection) {
        return new CertificateException(explanation(chain, rejection), rejection);
    }

    private static String explanation(X509Certificate[] chain, CertificateException rejection) {
        Instant now = Instant.now();
        for (X509Certificate each : chain) {
            Instant notBefore = each.getNotBefore().toInstant();
            Instant notAfter = each.getNotAfter().toInstant();
            if (now.isAfter(notAfter)) {
                return "has a certificate that expired on " + day(notAfter);
            }
            if (now.isBefore(notBefore)) {
                return "has a certificate that is not valid until %s: check the clocks"
                        .formatted(day(notBefore));
            }
        }
        Throwable cause = rejection.getCause();
        if (cause instanceof CertPathBuilderException
                || cause instanceof CertPathValidatorException) {
            return "has a certificate from an untrusted CA: "
                    + chain[chain.length - 1].getIssuerX500Principal().getName();
        }
        return "has a certificate that cannot be used: " + rejection.getMessage();
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    /**
     * Checks the chain, and prevents TLS session resumption. A resumed handshake checks no
     * certificate and issues a new ticket, so the peer would stay authenticated after its
     * certificate expires.
     */
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, keyType);
        engine.getHandshakeSession().invalidate();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, keyType);
    }

    /** Always fails, because this class needs an {@link SSLEngine} to verify the host name. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, Socket socket)
            throws CertificateException {
        throw new CertificateException("cannot be verified without an SSLEngine");
    }

    /**
     * Returns no issuers, so that the peer presents whichever certificate it has. Given a list of
     * issuers, the peer would withhold a certificate from another CA, and neither side could report
     * the real problem.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
