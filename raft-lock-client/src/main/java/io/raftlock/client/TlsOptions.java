package io.raftlock.client;

import io.raftlock.io.UserFile;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The TLS settings of a client. Instances are immutable: each method returns a modified copy, as in
 * {@code TlsOptions.defaults().authority(Path.of("ca.pem"))}.
 *
 * <p>The certificate of each node must be valid for the host in the address at which clients
 * connect to that node, or for the {@linkplain #serverName server name}. Files that change are
 * reloaded while the client runs.
 */
public final class TlsOptions {
    private static final TlsOptions DEFAULTS = new TlsOptions(null, null, null, new char[0], null);

    private final @Nullable Source<List<X509Certificate>> authorities;
    private final @Nullable Source<Identity> identity;

    /** The key store that {@link #password} opens, or null. */
    private final @Nullable Path store;

    private final char[] password;
    private final @Nullable String serverName;

    /**
     * Where a setting comes from.
     *
     * @param files empty if the application supplies the value
     */
    private record Source<T>(List<Path> files, Supplier<T> reader) {}

    private TlsOptions(
            @Nullable Source<List<X509Certificate>> authorities,
            @Nullable Source<Identity> identity,
            @Nullable Path store,
            char[] password,
            @Nullable String serverName) {
        this.authorities = authorities;
        this.identity = identity;
        this.store = store;
        this.password = password;
        this.serverName = serverName;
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
        Objects.requireNonNull(pem, "pem");
        return withAuthorities(new Source<>(List.of(pem), () -> new PemFile(pem).certificates()));
    }

    /**
     * Trusts CA certificates that are not in a file. Replaces any set with {@link #authority}.
     *
     * @param supplier returns one or more certificates. The supplier is called again, on a
     *     background thread, whenever the client connects. If the result has changed, later
     *     connections use the new certificates
     */
    public TlsOptions authorities(Supplier<? extends Collection<X509Certificate>> supplier) {
        Objects.requireNonNull(supplier, "supplier");
        return withAuthorities(new Source<>(List.of(), () -> requireNonEmpty(supplier.get())));
    }

    private static List<X509Certificate> requireNonEmpty(Collection<X509Certificate> authorities) {
        if (authorities.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no CA certificate to trust: supply at least one");
        }
        return List.copyOf(authorities);
    }

    private TlsOptions withAuthorities(Source<List<X509Certificate>> source) {
        return new TlsOptions(source, identity, store, password, serverName);
    }

    /**
     * Authenticates with a client certificate, whose common name is the user name.
     *
     * @param pem a PEM file with the certificate, followed by any intermediate certificates
     * @param key a file with its unencrypted private key, in PKCS#8, PKCS#1 or SEC1 format
     */
    public TlsOptions certificate(Path pem, Path key) {
        Objects.requireNonNull(pem, "pem");
        Objects.requireNonNull(key, "key");
        return withIdentity(new Source<>(List.of(pem, key), () -> Identity.read(pem, key)));
    }

    /**
     * Authenticates with a key and certificate that are not in files. Replaces any set with {@link
     * #certificate}.
     *
     * @param supplier returns the private key with its chain of X.509 certificates. The supplier is
     *     polled for changes as described for {@link #authorities}
     */
    public TlsOptions keyEntry(Supplier<KeyStore.PrivateKeyEntry> supplier) {
        Objects.requireNonNull(supplier, "supplier");
        return withIdentity(new Source<>(List.of(), () -> identityOf(supplier.get())));
    }

    private static Identity identityOf(KeyStore.PrivateKeyEntry entry) {
        return new Identity(entry.getPrivateKey(), x509(entry.getCertificateChain()));
    }

    private TlsOptions withIdentity(Source<Identity> source) {
        return new TlsOptions(authorities, source, store, password, serverName);
    }

    /**
     * Uses a key store: its private key entry, if any, as the client certificate, and its CA
     * certificates, if any, as the trusted CAs. The other settings take precedence.
     *
     * @param file a PKCS 12 file, such as {@code billing.p12}
     * @param password the password of the file and its key
     */
    public TlsOptions store(Path file, char[] password) {
        return new TlsOptions(
                authorities,
                identity,
                Objects.requireNonNull(file, "file"),
                Objects.requireNonNull(password, "password").clone(),
                serverName);
    }

    /**
     * Verifies the certificates at the client's endpoints against this name instead of their host,
     * and sends it as the TLS server name (SNI). Use it when an endpoint is a tunnel or a
     * port-forward, such as {@code localhost:7401}. Other addresses, which the client learns from
     * the nodes, are still verified against their own hosts.
     *
     * @param name a host name or IP address in the certificate of the node behind each endpoint
     * @throws IllegalArgumentException if it is neither a host name nor an IP address
     */
    public TlsOptions serverName(String name) {
        TlsClient.requireServerName(Objects.requireNonNull(name, "name"));
        return new TlsOptions(authorities, identity, store, password, name);
    }

    /**
     * Reads the files and calls the suppliers.
     *
     * @param endpoints the addresses to which the server name applies
     * @throws IllegalArgumentException if a file or a supplied value cannot be used
     */
    Reloaded<TlsClient> open(List<String> endpoints) {
        List<Path> files = new ArrayList<>();
        List<Supplier<?>> suppliers = new ArrayList<>();
        for (Source<?> source :
                Stream.of(authorities, identity).filter(Objects::nonNull).toList()) {
            files.addAll(source.files());
            if (source.files().isEmpty()) {
                suppliers.add(source.reader());
            }
        }
        if (store != null) {
            files.add(store);
        }
        return Reloaded.of(
                files,
                suppliers,
                () -> serverName == null ? read() : read().withServerName(serverName, endpoints));
    }

    private TlsClient read() {
        List<X509Certificate> storeAuthorities = new ArrayList<>();
        Identity storeIdentity = store == null ? null : readStore(store, storeAuthorities);
        List<X509Certificate> trusted =
                authorities == null ? storeAuthorities : authorities.reader().get();
        return new TlsClient(
                trusted.isEmpty() ? PeerTrust.ofPlatform() : PeerTrust.of(trusted),
                identity == null ? storeIdentity : identity.reader().get());
    }

    /**
     * Adds the key store's CA certificates to {@code trusted}, and returns its first private key
     * and chain, or null if it has none.
     */
    private @Nullable Identity readStore(Path file, List<X509Certificate> trusted) {
        Identity firstIdentity = null;
        try {
            KeyStore entries = KeyStore.getInstance("PKCS12");
            entries.load(new ByteArrayInputStream(UserFile.read(file)), password);
            for (String alias : Collections.list(entries.aliases())) {
                if (entries.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)
                        && firstIdentity == null) {
                    firstIdentity =
                            new Identity(
                                    (PrivateKey) entries.getKey(alias, password),
                                    x509(entries.getCertificateChain(alias)));
                } else if (entries.isCertificateEntry(alias)) {
                    trusted.addAll(x509(entries.getCertificate(alias)));
                }
            }
        } catch (IOException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException(
                    "%s is not a PKCS 12 file, or the password is wrong (%s)"
                            .formatted(file, unusable.getMessage()),
                    unusable);
        }
        return firstIdentity;
    }

    private static List<X509Certificate> x509(Certificate... certificates) {
        return Stream.of(certificates).map(X509Certificate.class::cast).toList();
    }
}
