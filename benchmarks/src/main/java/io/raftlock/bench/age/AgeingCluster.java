package io.raftlock.bench.age;

import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.TlsCluster;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.tls.PemFile;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Three nodes with TLS, both gateways, a snapshot every second and a small history. Thread-safe.
 */
final class AgeingCluster {
    static final int SIZE = 3;

    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String SETTINGS =
            """
            api-address: %s
            redis-address: %s
            snapshot: {interval: 1s, margin: 10}
            history: {size-mib: 16, retention: 5m}
            """;

    private final List<String> apiAddresses = new ArrayList<>();
    private final List<String> redisAddresses = new ArrayList<>();
    private final HttpClient http;

    /** Configures and starts the nodes. */
    AgeingCluster(TlsCluster nodes) throws IOException, GeneralSecurityException {
        LoopbackPorts ports = new LoopbackPorts();
        for (int i = 0; i < SIZE; i++) {
            apiAddresses.add("127.0.0.1:" + ports.next());
            redisAddresses.add("127.0.0.1:" + ports.next());
            Files.writeString(
                    nodes.nodes().get(i).spec().configFile(),
                    SETTINGS.formatted(apiAddress(i), redisAddress(i)),
                    StandardOpenOption.APPEND);
        }
        nodes.start();
        http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(trusting(nodes.file("ca.pem")))
                        .build();
    }

    private static SSLContext trusting(Path ca) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry("ca", new PemFile(ca).certificates().get(0));
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    SSLContext tls() {
        return http.sslContext();
    }

    /** Returns the address of each node in turn. */
    String apiAddress(long turn) {
        return apiAddresses.get((int) (turn % SIZE));
    }

    String redisAddress(long turn) {
        return redisAddresses.get((int) (turn % SIZE));
    }

    HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return http.send(
                request.timeout(Duration.ofSeconds(20)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    Meters scrape(NodeProcess node) throws IOException, InterruptedException {
        return Meters.parse(
                send(HttpRequest.newBuilder(
                                URI.create("https://" + node.spec().adminAddress() + "/metrics")))
                        .body());
    }
}
