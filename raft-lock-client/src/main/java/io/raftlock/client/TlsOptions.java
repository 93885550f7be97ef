package io.raftlock.client;

import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * How a client encrypts its connections, and whom it trusts. Immutable: each method returns a
 * changed copy, as in {@code TlsOptions.defaults().authority(Path.of("ca.pem"))}.
 *
 * <p>The certificate of each node must be for the host in its client address. Files that change are
 * read again while the client runs.
 */
public final class TlsOptions {
    private static final TlsOptions DEFAULTS = new TlsOptions(null, null, null, null, new char[0]);

    private final @Nullable Path authority;
    private final @Nullable Path certificate;
    private final @Nullable Path key;
    private final @Nullable Path store;
    private final char[] password;

    private TlsOptions(
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path store,
            char[] password) {
        this.authority = authority;
        this.certificate = certificate;
        this.key = key;
        this.store = store;
        this.password = password;
    }

    /**
     * Returns options that trust what the JVM trusts, by its own trust store or that of {@code
     * javax.net.ssl.trustStore}, and show no certificate.
     */
    public static TlsOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Trusts nodes whose certificates one of these authorities has signed, and no others.
     *
     * @param pem file with the certificates of one or more authorities
     */
    public TlsOptions authority(Path pem) {
        return new TlsOptions(
                Objects.requireNonNull(pem, "pem"), certificate, key, store, password);
    }

    /**
     * Shows the nodes a certificate, whose common name is the user's name.
     *
     * @param pem file with the certificate, and then those between it and its authority
     * @param key file with its private key, in PKCS#8, PKCS#1 or SEC1 and not encrypted
     */
    public TlsOptions certificate(Path pem, Path key) {
        return new TlsOptions(
                authority,
                Objects.requireNonNull(pem, "pem"),
                Objects.requireNonNull(key, "key"),
                store,
                password);
    }

    /**
     * Takes both from a key store: shows the certificate of its private key, if it has one, and
     * trusts the authorities in it, if there are any. What is set by {@link #authority} or {@link
     * #certificate} comes first.
     *
     * @param file in PKCS 12, such as {@code billing.p12}
     * @param password of the file and its key
     */
    public TlsOptions store(Path file, char[] password) {
        return new TlsOptions(
                authority,
                certificate,
                key,
                Objects.requireNonNull(file, "file"),
                Objects.requireNonNull(password, "password").clone());
    }

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if one cannot be used
     */
    Reloaded<TlsClient> open() {
        return new Reloaded<>(
                Stream.of(authority, certificate, key, store).filter(Objects::nonNull).toList(),
                this::read);
    }

    private TlsClient read() {
        List<X509Certificate> trusted = new ArrayList<>();
        Identity identity = store == null ? null : readStore(store, trusted);
        if (authority != null) {
            trusted.clear();
            trusted.addAll(new PemFile(authority).certificates());
        }
        if (certificate != null && key != null) {
            identity = Identity.read(certificate, key);
        }
        return new TlsClient(
                trusted.isEmpty() ? PeerTrust.ofPlatform() : PeerTrust.of(trusted), identity);
    }

    /** Adds the authorities in the store to the list, and returns the first key. */
    private @Nullable Identity readStore(Path file, List<X509Certificate> trusted) {
        Identity found = null;
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore entries = KeyStore.getInstance("PKCS12");
            entries.load(in, password);
            for (String alias : Collections.list(entries.aliases())) {
                if (entries.isKeyEntry(alias) && found == null) {
                    found =
                            new Identity(
                                    (PrivateKey) entries.getKey(alias, password),
                                    x509(entries.getCertificateChain(alias)));
                } else if (entries.isCertificateEntry(alias)) {
                    trusted.addAll(x509(entries.getCertificate(alias)));
                }
            }
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(file + " does not exist", missing);
        } catch (IOException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "%s is not a PKCS 12 file, or the password is wrong (%s)"
                            .formatted(file, unusable.getMessage()),
                    unusable);
        }
        return found;
    }

    private static List<X509Certificate> x509(Certificate... certificates) {
        return Stream.of(certificates).map(X509Certificate.class::cast).toList();
    }
}
