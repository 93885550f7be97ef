package io.raftlock.chaos.security;

import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** How a process connects to the nodes: with TLS and as a user, or with neither. Immutable. */
public final class Security {

    public static final Security NONE = new Security();

    /** Has the path of the user's files without their suffix, if the run has TLS. */
    static final String VARIABLE = "RAFT_LOCK_CHAOS_USER";

    static final String CA = "ca.pem";
    static final String CERTIFICATE = ".pem";
    static final String KEY = ".key";
    static final String SECRET = ".secret";

    private final @Nullable Path files;
    private final @Nullable Login login;
    private final @Nullable TlsClient tls;
    private final @Nullable TrustManagerFactory trust;
    private final @Nullable SSLContext sslContext;

    private Security() {
        files = null;
        login = null;
        tls = null;
        trust = null;
        sslContext = null;
    }

    private Security(Path files) {
        this.files = files;
        login = loginIn(files);
        List<X509Certificate> ca = new PemFile(files.resolveSibling(CA)).certificates();
        Path certificate = with(files, CERTIFICATE);
        tls =
                new TlsClient(
                        PeerTrust.of(ca),
                        Files.exists(certificate)
                                ? Identity.read(certificate, with(files, KEY))
                                : null);
        trust = trusting(ca.get(0));
        sslContext = contextOf(trust);
    }

    /** Returns what {@link Secrets#securing} has set for this process. */
    public static Security ofProcess() {
        String files = System.getenv(VARIABLE);
        return files == null ? NONE : new Security(Path.of(files));
    }

    private static Path with(Path files, String suffix) {
        return Path.of(files + suffix);
    }

    private static @Nullable Login loginIn(Path files) {
        Path secret = with(files, SECRET);
        return Files.exists(secret)
                ? new Login(
                        files.getFileName().toString(),
                        Unchecked.get(() -> Files.readString(secret)))
                : null;
    }

    private static TrustManagerFactory trusting(X509Certificate ca) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("ca", ca);
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return trust;
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("every JDK has PKCS #12", impossible);
        }
    }

    private static SSLContext contextOf(TrustManagerFactory trust) {
        try {
            SSLContext context = SSLContext.getInstance(TlsClient.PROTOCOL);
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has TLS 1.3", impossible);
        }
    }

    /** Returns the name and secret of the user, or null if it has no secret. */
    public @Nullable Login login() {
        return login;
    }

    /** Returns those of another user of the same run. */
    @Nullable Login loginOf(String user) {
        return files == null ? null : loginIn(files.resolveSibling(user));
    }

    /** Returns null in a run without TLS. */
    public @Nullable TlsClient tls() {
        return tls;
    }

    /** Returns null in a run without TLS. */
    public @Nullable TrustManagerFactory trust() {
        return trust;
    }

    /** Returns null in a run without TLS. */
    public @Nullable SSLContext sslContext() {
        return sslContext;
    }

    /** Returns a builder of the product's client, with TLS and credentials set. */
    public RaftLockClient.Builder clientBuilder() {
        RaftLockClient.Builder builder = RaftLockClient.builder();
        if (files == null) {
            return builder;
        }
        TlsOptions options = TlsOptions.defaults().authority(files.resolveSibling(CA));
        return login == null
                ? builder.tls(options.certificate(with(files, CERTIFICATE), with(files, KEY)))
                : builder.tls(options).credentials(new Credentials(login.user(), login.secret()));
    }

    /** Opens a connection of the plain protocol. */
    public NodeConnection connect(String endpoint, Duration bound) throws IOException {
        int version = ProtocolLimits.NEWEST_VERSION;
        return NodeConnection.open(
                endpoint, bound, new Request.Hello(version, version, login), tls);
    }

    /** Opens a socket, and completes the TLS handshake if the run has TLS. */
    public Socket openSocket(String host, int port, Duration bound) throws IOException {
        Socket socket =
                sslContext == null ? new Socket() : sslContext.getSocketFactory().createSocket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) bound.toMillis());
            socket.connect(new InetSocketAddress(host, port), (int) bound.toMillis());
            if (socket instanceof SSLSocket secured) {
                secured.startHandshake();
            }
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }
}
