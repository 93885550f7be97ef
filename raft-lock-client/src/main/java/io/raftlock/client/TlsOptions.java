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
 * The TLS settings of a client. Instances are immutable: each method returns a modified copy, as in
 * {@code TlsOptions.defaults().authority(Path.of("ca.pem"))}.
 *
 * <p>The certificate of each node must be valid for the host in its client address. Files that
 * change are reloaded while the client runs.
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
     * Returns options that use the JVM's trust store, or the one set by {@code
     * javax.net.ssl.trustStore}, and no client certificate.
     */
    public static TlsOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Trusts only nodes whose certificates are signed by one of the given CAs.
     *
     * @param pem a PEM file with one or more CA certificates
     */
    public TlsOptions authority(Path pem) {
        return new TlsOptions(
                Objects.requireNonNull(pem, "pem"), certificate, key, store, password);
    }

    /**
     * Authenticates with a client certificate, whose common name is the user name.
     *
     * @param pem a PEM file with the certificate, followed by any intermediate certificates
     * @param key a file with its unencrypted private key, in PKCS#8, PKCS#1 or SEC1 format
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
     * Uses a key store: its private key entry, if any, as the client certificate, and its CA
     * certificates, if any, as the trusted CAs. Settings made with {@link #authority} or {@link
     * #certificate} take precedence.
     *
     * @param file a PKCS 12 file, such as {@code billing.p12}
     * @param password the password of the file and its key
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
