package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A real etcd, API server and controller manager, on a loopback address of their own. */
final class ControlPlane implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String host = Unpacked.ownNetwork() + 1;
    private final String token = UUID.randomUUID().toString();
    private final List<ServerProcess> servers = new ArrayList<>();
    private final Path folder;
    private HttpClient http;

    ControlPlane(Path folder) {
        this.folder = folder;
    }

    void start() throws IOException, GeneralSecurityException {
        new Unpacked(folder)
                .run(
                        """
                        openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out certificate.pem \
                            -subj /CN=kubernetes -addext subjectAltName=IP:%s
                        echo %s,test,test,system:masters >tokens.csv
                        """
                                .formatted(host, token));
        http = HttpClient.newBuilder().sslContext(trust()).build();
        launch(
                """
                etcd --data-dir=etcd --listen-client-urls=http://HOST:12379
                --advertise-client-urls=http://HOST:12379 --listen-peer-urls=http://HOST:12380
                --initial-advertise-peer-urls=http://HOST:12380
                --initial-cluster=default=http://HOST:12380
                """);
        launch(
                """
                kube-apiserver --etcd-servers=http://HOST:12379 --bind-address=HOST --secure-port=6443
                --advertise-address=HOST --endpoint-reconciler-type=none
                --tls-cert-file=certificate.pem --tls-private-key-file=key.pem
                --token-auth-file=tokens.csv --authorization-mode=RBAC
                --service-account-issuer=https://HOST:6443 --service-account-key-file=key.pem
                --service-account-signing-key-file=key.pem --service-cluster-ip-range=10.96.0.0/16
                """);
        Await.until("the API server is ready", Unpacked.BOUND, this::isReady);
        launch(
                """
                kube-controller-manager --kubeconfig=%s --secure-port=0 --leader-elect=false
                --controllers=statefulset,job,garbagecollector,pvc-protection,serviceaccount
                """
                        .formatted(kubeconfig("default").getFileName()));
    }

    private SSLContext trust() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(folder.resolve("certificate.pem"))) {
            store.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private void launch(String line) {
        List<String> command = List.of(line.replace("HOST", host).strip().split("\\s+"));
        String name = command.get(0);
        ServerProcess server = new ServerProcess(name, command, folder.resolve(name + ".log"));
        server.environment().keySet().retainAll(List.of("PATH"));
        servers.add(server);
        server.start();
    }

    private boolean isReady() {
        for (ServerProcess server : servers) {
            if (!server.isRunning()) {
                throw new IllegalStateException(server.logTail(20));
            }
        }
        try {
            return send("GET", "/readyz", "").statusCode() == 200;
        } catch (UncheckedIOException notListening) {
            return false;
        }
    }

    /** Creates a namespace that admits only restricted pods, and returns a kubeconfig for it. */
    Path createNamespace(String name) throws IOException {
        change(
                "POST",
                "/api/v1/namespaces",
                """
                {"metadata": {"name": "%s", "labels": {
                  "pod-security.kubernetes.io/enforce": "restricted",
                  "pod-security.kubernetes.io/warn": "restricted"}}}
                """
                        .formatted(name));
        Await.value(
                "the controller manager runs",
                Unpacked.BOUND,
                () -> get("/api/v1/namespaces/" + name + "/serviceaccounts/default"));
        return kubeconfig(name);
    }

    private Path kubeconfig(String namespace) throws IOException {
        Path file = folder.resolve(namespace + ".kubeconfig");
        return Files.writeString(
                file,
                """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                clusters: [{name: test, cluster: {server: "https://%s:6443", certificate-authority: certificate.pem}}]
                users: [{name: test, user: {token: %s}}]
                """
                        .formatted(namespace, host, token));
    }

    /** Returns the object; empty if there is none. */
    Optional<JsonNode> get(String path) {
        HttpResponse<String> response = send("GET", path, "");
        if (response.statusCode() == 404) {
            return Optional.empty();
        }
        try {
            return Optional.of(JSON.readTree(successful(response).body()));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Changes an object, unless it has been deleted or replaced meanwhile. */
    void change(String method, String path, String body) {
        HttpResponse<String> response = send(method, path, body);
        if (response.statusCode() != 404
                && response.statusCode() != 409
                && !response.body().contains("metadata.uid")) {
            successful(response);
        }
    }

    private static HttpResponse<String> successful(HttpResponse<String> response) {
        if (response.statusCode() >= 300) {
            throw new IllegalStateException(response + ": " + response.body());
        }
        return response;
    }

    private HttpResponse<String> send(String method, String path, String body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        try {
            return http.send(
                    HttpRequest.newBuilder(URI.create("https://" + host + ":6443" + path))
                            .method(method, HttpRequest.BodyPublishers.ofString(body))
                            .header("Authorization", "Bearer " + token)
                            .header("Content-Type", type)
                            .timeout(Unpacked.BOUND)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
    }
}
