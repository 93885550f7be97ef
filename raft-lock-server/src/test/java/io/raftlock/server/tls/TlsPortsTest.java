package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.startup.Preflight;
import io.raftlock.server.wire.Sockets;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The ports of a node with TLS, and what those are told who cannot be served. */
class TlsPortsTest {
    private static final Duration TRY = Duration.ofSeconds(1);

    @TempDir private Path folder;

    private final LoopbackPorts ports = new LoopbackPorts();
    private final int raftPort = ports.next();
    private final int clientPort = ports.next();
    private final int httpPort = ports.next();
    private TrialFiles files;
    private TrialFiles others;
    private @Nullable RaftLockServer node;
    private LogLines log;

    @BeforeEach
    void writeFiles() {
        files = TrialFiles.in(folder.resolve("tls"));
        others = TrialFiles.in(folder.resolve("others"));
        files.write("n1", newNode(files));
        log = new LogLines(HandshakeLog.class);
    }

    private static Identity newNode(TrialFiles by) {
        return by.authority()
                .node("n1", List.of("127.0.0.1"), TrialFiles.YESTERDAY, TrialFiles.TOMORROW);
    }

    private Identity billing() {
        return files.authority().client("billing", TrialFiles.YESTERDAY, TrialFiles.TOMORROW);
    }

    @AfterEach
    void stop() {
        log.close();
        if (node != null) {
            node.close();
        }
    }

    private void start(String tls) throws Exception {
        Path config =
                Files.writeString(
                        folder.resolve("n1.yaml"),
                        """
                        node-id: n1
                        bootstrap: true
                        data-dir: data
                        admin-address: 127.0.0.1:%d
                        members:
                          - {id: n1, raft: "127.0.0.1:%d", client: "127.0.0.1:%d"}
                        """
                                        .formatted(httpPort, raftPort, clientPort)
                                + tls);
        node = TestNodes.start(config);
    }

    private void startWithTls() throws Exception {
        start("tls: {certificate: tls/n1.pem, key: tls/n1.key, authority: tls/ca.pem}\n");
    }

    private RaftLockClient client(String host, @Nullable TlsOptions tls) {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(host + ":" + clientPort)
                        .sessionTtl(Duration.ofSeconds(60));
        return (tls == null ? builder : builder.tls(tls)).build();
    }

    private void awaitServed(RaftLockClient client) {
        Await.until("the node serves the client", Patience.LONG, () -> isServed(client));
    }

    private static boolean isServed(RaftLockClient client) {
        try {
            client.ping(TRY);
            return true;
        } catch (ClusterUnavailableException notYet) {
            return false;
        }
    }

    /** Both ends say what is wrong: the client to its caller, and the node in its log. */
    private void requireRefused(
            String host, @Nullable TlsOptions tls, String toClient, String inLog) {
        try (RaftLockClient client = client(host, tls)) {
            Await.until(
                    "the client says: " + toClient,
                    Patience.LONG,
                    () -> {
                        try {
                            client.ping(TRY);
                            throw new AssertionError("the node has served the client");
                        } catch (ClusterUnavailableException refused) {
                            return refused.getMessage().contains(toClient);
                        }
                    });
        }
        awaitLogged(inLog);
    }

    private void awaitLogged(String text) {
        Await.until(
                "the node logs: " + text,
                Patience.LONG,
                () -> log.lines().stream().anyMatch(line -> line.contains(text)));
    }

    @Test
    void clientsWithAndWithoutACertificateAreServed() throws Exception {
        startWithTls();
        char[] password = "a password".toCharArray();
        TlsOptions store = TlsOptions.defaults().store(files.store(billing(), password), password);
        try (RaftLockClient unknown = client("127.0.0.1", files.trusted());
                RaftLockClient billing = client("127.0.0.1", files.shownTo(files, billing()));
                RaftLockClient withStore = client("127.0.0.1", store)) {
            awaitServed(unknown);
            awaitServed(billing);
            awaitServed(withStore);
        }
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void whoIsWrongIsToldSo() throws Exception {
        startWithTls();
        requireRefused(
                "127.0.0.1",
                null,
                "this node accepts only TLS connections: configure TLS in the client",
                "client port: refused 127.0.0.1: it does not speak TLS");
        requireRefused(
                "127.0.0.1",
                others.trusted(),
                "has a certificate from an untrusted CA",
                "it rejected the certificate presented to it");
        requireRefused(
                "localhost",
                files.trusted(),
                "has a certificate for 127.0.0.1, not for localhost",
                "it rejected the certificate presented to it");
        requireRefused(
                "127.0.0.1",
                others.shownTo(
                        files,
                        others.authority()
                                .client("billing", TrialFiles.YESTERDAY, TrialFiles.TOMORROW)),
                "rejected the certificate presented to it",
                "it has a certificate from an untrusted CA");
        requireRefused(
                "127.0.0.1",
                files.shownTo(
                        files,
                        files.authority()
                                .client(
                                        "billing",
                                        TrialFiles.YESTERDAY,
                                        Instant.now().minusSeconds(60))),
                "rejected the certificate presented to it",
                "it has a certificate that expired on 20");
    }

    @Test
    void aNodeWithoutTlsSaysSo() throws Exception {
        start("");
        requireRefused(
                "127.0.0.1",
                files.trusted(),
                "closed the connection without an answer, as a node without TLS does",
                "client port: refused 127.0.0.1: it speaks TLS, which this node is not");
    }

    @Test
    void changedFilesAreUsedAndOpenConnectionsStay() throws Exception {
        startWithTls();
        try (RaftLockClient former = client("127.0.0.1", files.trusted());
                LockGrant held = former.lock("orders/42").acquire()) {
            // The key comes a moment later, as when people copy files.
            Files.copy(
                    others.certificate("ca"),
                    files.certificate("ca"),
                    StandardCopyOption.REPLACE_EXISTING);
            files.write("n1", newNode(others));
            try (RaftLockClient next = client("127.0.0.1", others.trusted())) {
                awaitServed(next);
            }
            assertThatCode(() -> former.ping(Patience.LONG)).doesNotThrowAnyException();
            assertThat(held.lost()).isNotDone();
        }
    }

    @Test
    void theHttpPortSpeaksHttps() throws Exception {
        startWithTls();
        SSLContext trusting = SSLContext.getInstance("TLSv1.3");
        trusting.init(
                null, new TrustManager[] {PeerTrust.of(files.authority().own().chain())}, null);
        HttpClient https = HttpClient.newBuilder().sslContext(trusting).build();
        assertThat(get(https, "https").statusCode()).isIn(200, 503);
        HttpResponse<String> plain = get(HttpClient.newHttpClient(), "http");
        assertThat(plain.statusCode()).isEqualTo(400);
        assertThat(plain.body()).contains("this port accepts only HTTPS");
    }

    private HttpResponse<String> get(HttpClient client, String scheme)
            throws IOException, InterruptedException {
        URI uri = URI.create(scheme + "://127.0.0.1:" + httpPort + "/health");
        return client.send(
                HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void eachEndKnowsTheNameInTheCertificateOfTheOther() throws Exception {
        startWithTls();
        onConnectionTo(
                clientPort,
                channel -> {
                    SslHandler tls = channel.pipeline().get(SslHandler.class);
                    assertThat(tls.handshakeFuture().await(Patience.LONG.toMillis())).isTrue();
                    assertThat(PeerCertificate.commonName(channel)).contains("n1");
                });
        assertThat(PeerCertificate.commonName(new EmbeddedChannel())).isEmpty();
    }

    @Test
    void aClientsCertificateDoesNotOpenTheRaftPort() throws Exception {
        startWithTls();
        onConnectionTo(
                raftPort,
                channel ->
                        assertThat(channel.closeFuture().await(Patience.LONG.toMillis())).isTrue());
        awaitLogged("raft port: refused 127.0.0.1: it has a certificate that cannot be used");
    }

    private interface Step {
        void run(Channel channel) throws InterruptedException;
    }

    /** Connects with the certificate of a client. */
    private void onConnectionTo(int port, Step step) throws InterruptedException {
        TlsClient tls = new TlsClient(PeerTrust.of(files.authority().own().chain()), billing());
        EventLoopGroup loop = Sockets.loops(1, "test");
        try {
            step.run(
                    new Bootstrap()
                            .group(loop)
                            .channel(NioSocketChannel.class)
                            .handler(
                                    new ChannelInitializer<Channel>() {
                                        @Override
                                        protected void initChannel(Channel opened) {
                                            opened.pipeline()
                                                    .addLast(
                                                            tls.handler(
                                                                    opened.alloc(),
                                                                    "127.0.0.1",
                                                                    port,
                                                                    ImmediateExecutor.INSTANCE,
                                                                    Patience.LONG));
                                        }
                                    })
                            .connect("127.0.0.1", port)
                            .sync()
                            .channel());
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1_000);
        }
    }

    @Test
    void aRedisHostThatTheCertificateLacksCausesAWarning() throws Exception {
        assertThat(sentinelWarning("127.0.0.1")).isEmpty();
        assertThat(sentinelWarning("localhost").orElseThrow())
                .contains("not for localhost", "redis.advertised-address");
    }

    private Optional<String> sentinelWarning(String host) throws Exception {
        Path config =
                Files.writeString(
                        folder.resolve("redis.yaml"),
                        """
                        node-id: n1
                        data-dir: data
                        redis-address: %s:7701
                        tls: {certificate: tls/n1.pem, key: tls/n1.key, authority: tls/ca.pem}
                        members: [{id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}]
                        """
                                .formatted(host));
        return Preflight.sentinelWarning(ConfigLoader.of(config).node());
    }
}
