package io.raftlock.server;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.harness.host.SourceTree;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A real nginx on the loopback interface. */
public final class Nginx implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/nginx");

    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String CONFIG =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                %s
            }
            """;

    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String BALANCER =
            """
            upstream nodes { %s }
            server {
                listen 127.0.0.1:%d;
                location / {
                    proxy_pass http://nodes;
                    proxy_http_version 1.1;
                    proxy_set_header Host $http_host;
                    proxy_connect_timeout 1s;
                    proxy_read_timeout 4s;
                }
            }
            """;

    private final ServerProcess process;
    private final int port;

    /** Starts a load balancer that gives each request four seconds. */
    public static Nginx balancing(Path folder, int port, List<String> addresses)
            throws IOException {
        String servers =
                addresses.stream()
                        .map(each -> "server " + each + " max_fails=0;")
                        .collect(Collectors.joining(" "));
        return new Nginx(folder, port, BALANCER.formatted(servers, port));
    }

    /** Starts a proxy for one node, with the settings of docs/develop/http-api.md. */
    public static Nginx asDocumented(Path folder, int port, String nodeUrl) throws IOException {
        String page = Files.readString(SourceTree.file("docs/develop/http-api.md"));
        int start = page.indexOf("upstream raft_lock");
        String settings =
                page.substring(start, page.indexOf("```", start))
                        .replaceAll(
                                "server \\S+:7601", "server " + URI.create(nodeUrl).getAuthority())
                        .replaceAll("listen \\S+;", "listen 127.0.0.1:" + port + ";");
        return new Nginx(folder, port, settings);
    }

    /** Skips the test if nginx is not installed. */
    private Nginx(Path folder, int port, String settings) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "needs " + PROGRAM);
        this.port = port;

        Files.writeString(folder.resolve("nginx.conf"), CONFIG.formatted(settings));
        process =
                new ServerProcess(
                        "nginx",
                        List.of(
                                PROGRAM.toString(),
                                "-p",
                                folder + "/",
                                "-c",
                                "nginx.conf",
                                "-e",
                                "stderr"),
                        folder.resolve("nginx.log"));
        process.start();
        Await.until("nginx listens", Patience.LONG, () -> !process.isRunning() || listens());
        if (!process.isRunning()) {
            throw new AssertionError(process.log());
        }
    }

    private boolean listens() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
