package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.thread.GrowingPool;
import io.raftlock.thread.TimerThread;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsHandler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import javax.net.ssl.SSLException;

/**
 * TLS for a node's ports; only TLS 1.3 is supported. Changed certificate, key and CA files are
 * reloaded within seconds, without closing open connections.
 */
public final class NodeTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long RELOAD_INTERVAL_SECONDS = 2;

    /**
     * The handshake timeout for clients. It is generous, because many clients may connect at once
     * after a failover.
     */
    private static final Duration CLIENT_HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The handshake timeout between nodes. It is short, because the Raft port has few connection
     * slots and elections wait for these handshakes.
     */
    private static final Duration NODE_HANDSHAKE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The size of each handshake pool. A handshake takes about a millisecond of CPU time. The cap
     * leaves processors for the rest of the node.
     */
    private static final int HANDSHAKE_THREADS =
            Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    /** The TLS contexts built from the files, for each port and for outbound connections. */
    private record Contexts(
            SslContext optionalClientAuth,
            SslContext noClientAuth,
            SslContext inboundFromNodes,
            TlsClient outboundToNodes,
            X509Certificate certificate,
            Validity ca) {}

    private final Tls settings;
    private final boolean requiresExtendedKeyUsage;
    private final List<String> hosts;
    private final ExpiryLog expiryLog = new ExpiryLog();
    private final Reloaded<Contexts> contexts;
    private final HandshakeLog log = new HandshakeLog();
    private final ExecutorService handshakePool = pool(HANDSHAKE_THREADS, "tls");

    /** A separate pool, so that a storm of client handshakes cannot delay an election. */
    private final ExecutorService nodeHandshakePool = pool(HANDSHAKE_THREADS, "tls-raft");

    private final ScheduledExecutorService reloader = new TimerThread("tls-files");

    /**
     * Loads the certificate, key and CA files.
     *
     * @param requiresExtendedKeyUsage whether certificates of nodes must have an extended key usage
     * @param hosts the hosts by which others connect to this node
     * @throws ConfigException if a file cannot be used
     */
    public NodeTls(Tls settings, boolean requiresExtendedKeyUsage, List<String> hosts) {
        this.requiresExtendedKeyUsage = requiresExtendedKeyUsage;
        this.settings = settings;
        this.hosts = hosts.stream().distinct().toList();
        try {
            contexts =
                    new Reloaded<>(
                            List.of(settings.certificate(), settings.key(), settings.authority()),
                            () -> read(settings, requiresExtendedKeyUsage),
                            this::renew);
        } catch (IllegalArgumentException invalid) {
            throw new ConfigException("tls", String.valueOf(invalid.getMessage()));
        }
        // A host that the certificate does not cover causes only a warning, because clients may all
        // connect by another name, and a single-node cluster has no peers to check it.
        X509Certificate certificate = contexts.get().certificate();
        this.hosts.stream()
                .filter(host -> !PeerCertificate.isFor(certificate, host))
                .forEach(host -> LOG.warn("{}", hostMismatch(settings, certificate, host)));
        reloader.scheduleWithFixedDelay(
                this::reloadAndCheckExpiry, 0, RELOAD_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Reloads changed files, and warns about expiring certificates. */
    synchronized void reloadAndCheckExpiry() {
        // Calls renew() if the files have changed.
        contexts.look();
        expiryLog.check(status(), Instant.now());
    }

    /**
     * Loads the changed files. The new certificate must cover every host of this node that the
     * current one covers.
     */
    private Contexts renew(Contexts currentContexts) {
        Contexts newContexts = read(settings, requiresExtendedKeyUsage);
        for (String host : hosts) {
            if (PeerCertificate.isFor(currentContexts.certificate(), host)
                    && !PeerCertificate.isFor(newContexts.certificate(), host)) {
                throw new IllegalArgumentException(
                        hostMismatch(settings, newContexts.certificate(), host));
            }
        }
        return newContexts;
    }

    private static String hostMismatch(Tls settings, X509Certificate certificate, String host) {
        return ("the certificate in %s is for %s, not for %s, which is this node's host in"
                        + " \"members\": issue one with the subject alternative name %s")
                .formatted(
                        settings.certificate(),
                        PeerCertificate.hosts(certificate),
                        host,
                        PeerCertificate.alternativeNameFor(host));
    }

    /** Returns the state of the certificates in use. For use by any thread. */
    public CertificateStatus status() {
        Contexts currentContexts = contexts.get();
        return new CertificateStatus(
                Validity.of(currentContexts.certificate()),
                currentContexts.ca(),
                contexts.isRefused());
    }

    private static ExecutorService pool(int count, String name) {
        return new GrowingPool(count, name);
    }

    /**
     * Checks whether the files can be used.
     *
     * @param requiresExtendedKeyUsage whether certificates of nodes must have an extended key usage
     * @throws ConfigException if not
     */
    public static void check(Tls settings, boolean requiresExtendedKeyUsage) {
        try {
            Contexts _ = read(settings, requiresExtendedKeyUsage);
        } catch (IllegalArgumentException invalid) {
            throw new ConfigException("tls", String.valueOf(invalid.getMessage()));
        }
    }

    /** Returns the warnings about expiry that a node would log. The files must be usable. */
    public static List<String> expiryWarnings(Tls settings) {
        Contexts files = read(settings, false);
        return new CertificateStatus(Validity.of(files.certificate()), files.ca(), false)
                .expiryWarnings(Instant.now());
    }

    /**
     * Checks that others can verify the node's certificate when they connect to the given host.
     *
     * @throws ConfigException if not
     */
    public static void checkHost(Tls settings, String host) {
        X509Certificate certificate =
                Identity.read(settings.certificate(), settings.key()).chain().get(0);
        if (!PeerCertificate.isFor(certificate, host)) {
            throw new ConfigException("tls.certificate", hostMismatch(settings, certificate, host));
        }
    }

    private static Contexts read(Tls settings, boolean requiresExtendedKeyUsage) {
        Identity identity = Identity.read(settings.certificate(), settings.key());
        List<X509Certificate> authorities = new PemFile(settings.authority()).certificates();
        PeerTrust trust = PeerTrust.of(authorities);
        PeerTrust nodeTrust =
                requiresExtendedKeyUsage ? trust.forNodes() : trust.forNodesWithOptionalUsage();
        try {
            nodeTrust.checkClientTrusted(
                    identity.chain().toArray(X509Certificate[]::new),
                    identity.key().getAlgorithm());
        } catch (CertificateException rejection) {
            throw new IllegalArgumentException(
                    "the other nodes would refuse this one: it %s, according to %s and %s"
                            .formatted(
                                    rejection.getMessage(),
                                    settings.certificate(),
                                    settings.authority()),
                    rejection);
        }
        try {
            return new Contexts(
                    server(identity, trust, ClientAuth.OPTIONAL),
                    server(identity, trust, ClientAuth.NONE),
                    server(identity, nodeTrust, ClientAuth.REQUIRE),
                    new TlsClient(trust, identity),
                    identity.chain().get(0),
                    Validity.ofIssuers(identity.chain(), authorities));
        } catch (SSLException unusable) {
            throw new IllegalArgumentException(
                    "TLS cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static SslContext server(Identity identity, PeerTrust trust, ClientAuth clientAuth)
            throws SSLException {
        return SslContextBuilder.forServer(identity.key(), identity.chain())
                .sslProvider(SslProvider.JDK)
                .protocols(TlsClient.PROTOCOL)
                .trustManager(trust)
                .clientAuth(clientAuth)
                .build();
    }

    /** Returns TLS for the client port, where a client certificate is optional. */
    public TlsPort clientPort() {
        return port(
                "client port",
                Contexts::optionalClientAuth,
                handshakePool,
                CLIENT_HANDSHAKE_TIMEOUT);
    }

    /** Returns TLS for the HTTP API port, where a client certificate is optional. */
    public TlsPort apiPort() {
        return port(
                "API port", Contexts::optionalClientAuth, handshakePool, CLIENT_HANDSHAKE_TIMEOUT);
    }

    /** Returns TLS for the Redis port, which asks for no certificate. */
    public TlsPort redisPort() {
        return port("Redis port", Contexts::noClientAuth, handshakePool, CLIENT_HANDSHAKE_TIMEOUT);
    }

    /** Returns TLS for the admin port, which asks for no certificate. */
    public TlsPort adminPort() {
        return port("HTTP port", Contexts::noClientAuth, handshakePool, CLIENT_HANDSHAKE_TIMEOUT);
    }

    /**
     * Returns TLS for the Raft port, where connecting peers must present a server certificate, so
     * that a client cannot pose as a node.
     */
    public TlsPort nodePort() {
        return port(
                "raft port", Contexts::inboundFromNodes, nodeHandshakePool, NODE_HANDSHAKE_TIMEOUT);
    }

    private TlsPort port(
            String name,
            Function<Contexts, SslContext> context,
            ExecutorService executor,
            Duration timeout) {
        return new TlsPort(
                name,
                caller ->
                        new TlsHandler(
                                context.apply(contexts.get()).newEngine(caller.alloc()),
                                whileOpen(caller, executor)),
                timeout,
                settings.mode() == Tls.Mode.OPTIONAL,
                log);
    }

    /**
     * Returns an executor that skips handshake tasks once the caller has disconnected. In a
     * connection storm, that wasted work would make later callers time out too.
     */
    static Executor whileOpen(Channel caller, Executor handshakePool) {
        return task ->
                handshakePool.execute(
                        () -> {
                            if (caller.isOpen()) {
                                task.run();
                            }
                        });
    }

    /** Returns TLS for connections to other nodes. */
    public TlsLinks links() {

        return new TlsLinks(
                (allocator, host, port) ->
                        contexts.get()
                                .outboundToNodes()
                                .handler(
                                        allocator,
                                        host,
                                        port,
                                        nodeHandshakePool,
                                        NODE_HANDSHAKE_TIMEOUT),
                settings.mode() == Tls.Mode.OPTIONAL,
                log);
    }

    /** Returns how many handshakes have failed since startup. For use by any thread. */
    public long failedHandshakes() {
        return log.failures();
    }

    @Override
    public void close() {
        reloader.shutdownNow();
        handshakePool.shutdownNow();
        nodeHandshakePool.shutdownNow();
    }
}
