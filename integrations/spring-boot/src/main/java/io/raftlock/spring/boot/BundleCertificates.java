package io.raftlock.spring.boot;

import io.raftlock.client.TlsOptions;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;

import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * The certificates of an SSL bundle, as of its latest reload. Any thread may use it, so its methods
 * are synchronized.
 */
final class BundleCertificates {
    private static final String[] KEY_TYPES = {"EC", "RSA", "EdDSA", "RSASSA-PSS"};

    private final String name;
    private SslBundle bundle;
    private @Nullable Contents contents;

    private record Contents(List<X509Certificate> authorities, @Nullable PrivateKeyEntry key) {}

    private BundleCertificates(String name, SslBundle bundle) {
        this.name = name;
        this.bundle = bundle;
    }

    /**
     * Returns a copy of the options that follows the bundle.
     *
     * @throws InvalidSecurityException if it does not exist or cannot be used
     */
    static TlsOptions addTo(TlsOptions base, String name, @Nullable SslBundles bundles) {
        try {
            if (bundles == null) {
                throw new NoSuchSslBundleException(name, "the application has no SSL bundles");
            }
            BundleCertificates current = new BundleCertificates(name, bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, current::update);
            TlsOptions options = base.authorities(() -> current.contents().authorities());
            return current.contents().key() == null ? options : options.keyEntry(current::key);
        } catch (NoSuchSslBundleException missing) {
            throw new InvalidSecurityException(
                    "raft-lock.tls.bundle names the SSL bundle \"%s\", which does not exist: define it under spring.ssl.bundle"
                            .formatted(name),
                    missing);
        } catch (IllegalArgumentException unusable) {
            throw new InvalidSecurityException(
                    "raft-lock.tls.bundle: " + unusable.getMessage(), unusable);
        }
    }

    /** Reads nothing yet: an exception would keep the update from the bundle's other users. */
    private synchronized void update(SslBundle reloaded) {
        bundle = reloaded;
        contents = null;
    }

    private synchronized Contents contents() {
        if (contents == null) {
            try {
                contents = new Contents(authoritiesOf(bundle), keyOf(bundle));
            } catch (RuntimeException unusable) {
                throw new IllegalArgumentException(
                        "the SSL bundle \"%s\" cannot be used (%s): correct its files or passwords"
                                .formatted(
                                        name,
                                        NestedExceptionUtils.getMostSpecificCause(unusable)
                                                .getMessage()),
                        unusable);
            }
        }
        return contents;
    }

    private PrivateKeyEntry key() {
        PrivateKeyEntry key = contents().key();
        if (key == null) {
            throw new IllegalArgumentException(
                    "the SSL bundle \"%s\" no longer has a private key: restore it"
                            .formatted(name));
        }
        return key;
    }

    /** Without a trust store in the bundle, these are the JVM's. */
    private static List<X509Certificate> authoritiesOf(SslBundle bundle) {
        return ofType(X509TrustManager.class, bundle.getManagers().getTrustManagers())
                .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
                .toList();
    }

    private static @Nullable PrivateKeyEntry keyOf(SslBundle bundle) {
        return ofType(X509KeyManager.class, bundle.getManagers().getKeyManagers())
                .map(keys -> keyOf(keys, bundle.getKey().getAlias()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable PrivateKeyEntry keyOf(X509KeyManager keys, @Nullable String wanted) {
        String alias = wanted == null ? keys.chooseClientAlias(KEY_TYPES, null, null) : wanted;
        PrivateKey key = alias == null ? null : keys.getPrivateKey(alias);
        return key == null ? null : new PrivateKeyEntry(key, keys.getCertificateChain(alias));
    }

    private static <T> Stream<T> ofType(Class<T> type, Object[] managers) {
        return Stream.of(managers).filter(type::isInstance).map(type::cast);
    }
}
