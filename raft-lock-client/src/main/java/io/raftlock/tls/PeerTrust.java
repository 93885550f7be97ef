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
 * Decides whose certificates are accepted. If one is not, the exception's message says why in a
 * sentence without its subject, which is the other end.
 */
public final class PeerTrust extends X509ExtendedTrustManager {
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USE = "2.5.29.37.0";

    /** For the checks of the JDK: TLS 1.3 does not choose a cipher by the kind of key. */
    private static final String ANY_KEY = "UNKNOWN";

    /** What a caller's certificate must be issued for. */
    private enum Callers {
        CLIENTS,
        NODES,
        NODES_WITH_OPTIONAL_USAGE
    }

    private final X509ExtendedTrustManager authorities;
    private final Callers callers;

    private PeerTrust(X509ExtendedTrustManager authorities, Callers callers) {
        this.authorities = authorities;
        this.callers = callers;
    }

    /** Accepts what one of these authorities has signed. */
    public static PeerTrust of(Collection<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate each : authorities) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            return new PeerTrust(manager(store), Callers.CLIENTS);
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("a key store in memory", impossible);
        }
    }

    /** Accepts what the JVM accepts, by its own trust store or the one that its options name. */
    public static PeerTrust ofPlatform() {
        try {
            return new PeerTrust(manager(null), Callers.CLIENTS);
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "the JVM's trust store cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static X509ExtendedTrustManager manager(@Nullable KeyStore store)
            throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        for (TrustManager each : factory.getTrustManagers()) {
            if (each instanceof X509ExtendedTrustManager found) {
                return found;
            }
        }
        throw new IllegalStateException("every JDK has an X509ExtendedTrustManager");
    }

    /**
     * Returns the same, but for callers that act as nodes: their certificates must be for servers,
     * so that a client's does not do.
     */
    public PeerTrust forNodes() {
        return new PeerTrust(authorities, Callers.NODES);
    }

    /**
     * Like {@link #forNodes}, but also accepts a certificate that has no extended key usage. One
     * that is for clients alone is still refused.
     */
    public PeerTrust forNodesWithOptionalUsage() {
        return new PeerTrust(authorities, Callers.NODES_WITH_OPTIONAL_USAGE);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String keyType)
            throws CertificateException {
        try {
            if (callers != Callers.CLIENTS) {
                requireServerUse(chain[0]);
                authorities.checkServerTrusted(chain, ANY_KEY);
            } else {
                authorities.checkClientTrusted(chain, keyType);
            }
        } catch (CertificateException refused) {
            throw explained(chain, refused);
        }
    }

    private void requireServerUse(X509Certificate certificate) throws CertificateException {
        List<String> uses = certificate.getExtendedKeyUsage();
        if (uses != null && uses.contains(SERVER_USE)) {
            return;
        }
        if (uses != null && !uses.contains(ANY_USE)) {
            throw new CertificateException(
                    "it is not valid for server authentication, which a"
                            + " node's certificate must be");
        }
        if (callers != Callers.NODES_WITH_OPTIONAL_USAGE) {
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
        } catch (CertificateException refused) {
            throw explained(chain, refused);
        }
    }

    /** Also checks that the certificate is for the host that was connected to. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
            throws CertificateException {
        try {
            authorities.checkServerTrusted(chain, keyType, engine);
            if (UnderscoreHosts.includes(engine.getPeerHost())) {
                UnderscoreHosts.verify(engine.getPeerHost(), chain[0]);
            }
        } catch (CertificateException refused) {
            checkServerTrusted(chain, keyType); // Throws if the host is not the reason.
            throw new CertificateException(
                    "has a certificate for %s, not for %s"
                            .formatted(hosts(chain[0]), engine.getPeerHost()),
                    refused);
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

    private static CertificateException explained(
            X509Certificate[] chain, CertificateException refused) {
        return new CertificateException(explanation(chain, refused), refused);
    }

    private static String explanation(X509Certificate[] chain, CertificateException refused) {
        Instant now = Instant.now();
        for (X509Certificate each : chain) {
            Instant from = each.getNotBefore().toInstant();
            Instant until = each.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                return "has a certificate that expired on " + day(until);
            }
            if (now.isBefore(from)) {
                return "has a certificate that is not valid until %s: check the clocks"
                        .formatted(day(from));
            }
        }
        Throwable cause = refused.getCause();
        if (cause instanceof CertPathBuilderException
                || cause instanceof CertPathValidatorException) {
            return "has a certificate from an untrusted CA: "
                    + chain[chain.length - 1].getIssuerX500Principal().getName();
        }
        return "has a certificate that cannot be used: " + refused.getMessage();
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    /**
     * Also keeps the session from being resumed. A resumed handshake has no certificate to check,
     * and earns a new ticket, so its caller would stay authenticated after the certificate expires.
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

    /** Cannot compare the host, which only an engine knows here. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String keyType, Socket socket)
            throws CertificateException {
        throw new CertificateException("connections have an SSLEngine");
    }

    /**
     * None, so that the other end shows the certificate that it has. If it were told the
     * authorities, it would hide one of another authority, and nobody would say what is wrong.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
