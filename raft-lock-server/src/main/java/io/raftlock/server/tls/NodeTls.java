package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ServerConfig.Tls;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import javax.net.ssl.SSLException;

/**
 * TLS on the ports of one node, in version 1.3 alone. Files that change are read again within
 * seconds; connections that are open stay so.
 */
public final class NodeTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long LOOK_SECONDS = 2;

    /** For callers, who may be many at once after a failover. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** For nodes. Their port has few places, and an election waits for them. */
    private static final Duration NODE_LIMIT = Duration.ofSeconds(3);

    /** Handshakes take a millisecond of a processor each, and leave the others to the node. */
    private static final int THREADS =
            Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    /** What is made of the files, for each port and for connections to other nodes. */
    private record Contexts(
            SslContext clients,
            SslContext admin,
            SslContext nodes,
            TlsClient toNodes,
            TlsClient anonymous,
            X509Certificate certificate,
            Validity ca) {}

    private final Tls settings;
    private final boolean requiresUsage;
    private final List<String> hosts;
    private final ExpiryLog expiry = new ExpiryLog();
    private final Reloaded<Contexts> contexts;
    private final HandshakeLog log = new HandshakeLog();
    private final ExecutorService threads = pool(THREADS, "tls");

    /** Apart from the others, so that a storm of clients delays no election. */
    private final ExecutorService nodeThreads = pool(THREADS, "tls-raft");

    private final ScheduledExecutorService looks =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tls-files", true));

    /**
     * Reads the files.
     *
     * @throws ConfigException if one cannot be used
     */
    public NodeTls(Tls settings) {
        this(settings, true, List.of());
    }

    /**
     * Reads the files.
     *
     * @param requiresUsage whether certificates of nodes must have an extended key usage
     * @param hosts by which others connect to this node
     * @throws ConfigException if a file cannot be used
     */
    public NodeTls(Tls settings, boolean requiresUsage, List<String> hosts) {
        this.requiresUsage = requiresUsage;
        this.settings = settings;
        this.hosts = hosts.stream().distinct().toList();
        try {
            contexts =
                    new Reloaded<>(
                            List.of(settings.certificate(), settings.key(), settings.authority()),
                            () -> read(settings, requiresUsage),
                            this::renew);
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException("tls", String.valueOf(wrong.getMessage()));
        }
        // Only a warning: clients may all come by another name, and a single node has no peers.
        X509Certificate certificate = contexts.get().certificate();
        this.hosts.stream()
                .filter(host -> !PeerCertificate.isFor(certificate, host))
                .forEach(host -> LOG.warn("{}", notFor(settings, certificate, host)));
        ScheduledFuture<?> unused =
                looks.scheduleWithFixedDelay(this::look, 0, LOOK_SECONDS, TimeUnit.SECONDS);
    }

    /** Takes changed files into use, and warns of expiry. */
    synchronized void look() {
        contexts.look();
        expiry.check(status(), Instant.now());
    }

    /** Reads changed files, whose certificate must not lose a host of this node. */
    private Contexts renew(Contexts inUse) {
        Contexts renewed = read(settings, requiresUsage);
        for (String host : hosts) {
            if (PeerCertificate.isFor(inUse.certificate(), host)
                    && !PeerCertificate.isFor(renewed.certificate(), host)) {
                throw new IllegalArgumentException(notFor(settings, renewed.certificate(), host));
            }
        }
        return renewed;
    }

    private static String notFor(Tls settings, X509Certificate certificate, String host) {
        return ("the certificate in %s is for %s, not for %s, which is this node's host in"
                        + " \"members\": issue one with the subject alternative name %s")
                .formatted(
                        settings.certificate(),
                        PeerCertificate.hosts(certificate),
                        host,
                        PeerCertificate.alternativeNameFor(host));
    }

    /** Returns the state of the certificates in use. For any thread. */
    public CertificateStatus status() {
        Contexts inUse = contexts.get();
        return new CertificateStatus(
                Validity.of(inUse.certificate()), inUse.ca(), contexts.isRefused());
    }

    private static ExecutorService pool(int count, String name) {
        return Executors.newFixedThreadPool(count, new DefaultThreadFactory(name, true));
    }

    /**
     * Checks whether the files can be used.
     *
     * @throws ConfigException if not
     */
    public static void check(Tls settings) {
        check(settings, true);
    }

    /**
     * Checks whether the files can be used.
     *
     * @param requiresUsage whether certificates of nodes must have an extended key usage
     * @throws ConfigException if not
     */
    public static void check(Tls settings, boolean requiresUsage) {
        try {
            Contexts unused = read(settings, requiresUsage);
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException("tls", String.valueOf(wrong.getMessage()));
        }
    }

    /**
     * Checks that others can verify the node's certificate when they connect to that host.
     *
     * @throws ConfigException if not
     */
    public static void checkHost(Tls settings, String host) {
        X509Certificate own = Identity.read(settings.certificate(), settings.key()).chain().get(0);
        if (!PeerCertificate.isFor(own, host)) {
            throw new ConfigException("tls.certificate", notFor(settings, own, host));
        }
    }

    private static Contexts read(Tls settings, boolean requiresUsage) {
        Identity identity = Identity.read(settings.certificate(), settings.key());
        List<X509Certificate> authorities = new PemFile(settings.authority()).certificates();
        PeerTrust trust = PeerTrust.of(authorities);
        PeerTrust nodeTrust = requiresUsage ? trust.forNodes() : trust.forNodesWithOptionalUsage();
        try {
            nodeTrust.checkClientTrusted(
                    identity.chain().toArray(X509Certificate[]::new),
                    identity.key().getAlgorithm());
        } catch (CertificateException refused) {
            throw new IllegalArgumentException(
                    "the other nodes would refuse this one: it %s, according to %s and %s"
                            .formatted(
                                    refused.getMessage(),
                                    settings.certificate(),
                                    settings.authority()),
                    refused);
        }
        try {
            return new Contexts(
                    server(identity, trust, ClientAuth.OPTIONAL),
                    server(identity, trust, ClientAuth.NONE),
                    server(identity, nodeTrust, ClientAuth.REQUIRE),
                    new TlsClient(trust, identity),
                    new TlsClient(trust, null),
                    identity.chain().get(0),
                    Validity.ofIssuers(identity.chain(), authorities));
        } catch (SSLException unusable) {
            throw new IllegalArgumentException(
                    "TLS cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static SslContext server(Identity identity, PeerTrust trust, ClientAuth callers)
            throws SSLException {
        return SslContextBuilder.forServer(identity.key(), identity.chain())
                .sslProvider(SslProvider.JDK)
                .protocols(TlsClient.PROTOCOL)
                .trustManager(trust)
                .clientAuth(callers)
                .build();
    }

    /** Returns TLS for the port for clients, who may show a certificate. */
    public TlsPort clientPort() {
        return port("client port", Contexts::clients, threads, LIMIT);
    }

    /** Returns TLS for the port of the HTTP API, whose callers may show a certificate. */
    public TlsPort apiPort() {
        return port("API port", Contexts::clients, threads, LIMIT);
    }

    /** Returns TLS for the Redis port, which asks for no certificate. */
    public TlsPort redisPort() {
        return port("Redis port", Contexts::admin, threads, LIMIT);
    }

    /** Returns TLS for the HTTP port, which asks for no certificate. */
    public TlsPort adminPort() {
        return port("HTTP port", Contexts::admin, threads, LIMIT);
    }

    /** Returns TLS for the port for other nodes, who must show the certificate of a server. */
    public TlsPort nodePort() {
        return port("raft port", Contexts::nodes, nodeThreads, NODE_LIMIT);
    }

    private TlsPort port(
            String name,
            Function<Contexts, SslContext> context,
            ExecutorService executor,
            Duration limit) {
        return new TlsPort(
                name,
                caller ->
                        context.apply(contexts.get())
                                .newHandler(caller.alloc(), whileOpen(caller, executor)),
                limit,
                settings.mode() == Tls.Mode.OPTIONAL,
                log);
    }

    /**
     * Skips the handshakes of callers who have given up: in a storm, they would make the next ones
     * give up too.
     */
    static Executor whileOpen(Channel caller, Executor threads) {
        return step ->
                threads.execute(
                        () -> {
                            if (caller.isOpen()) {
                                step.run();
                            }
                        });
    }

    /** Returns TLS for connections to other nodes. */
    public TlsLinks links() {
        return links(Contexts::toNodes, nodeThreads);
    }

    /** Returns TLS for connections that are made for a caller, and so show no certificate. */
    public TlsLinks anonymousLinks() {
        return links(Contexts::anonymous, threads);
    }

    private TlsLinks links(Function<Contexts, TlsClient> client, Executor executor) {
        return new TlsLinks(
                (allocator, host, port) ->
                        client.apply(contexts.get())
                                .handler(allocator, host, port, executor, NODE_LIMIT),
                settings.mode() == Tls.Mode.OPTIONAL,
                log);
    }

    /** Returns how many handshakes have failed since the start. For any thread. */
    public long failedHandshakes() {
        return log.failures();
    }

    @Override
    public void close() {
        looks.shutdownNow();
        threads.shutdownNow();
        nodeThreads.shutdownNow();
    }
}
