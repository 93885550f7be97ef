package io.raftlock.server.api;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.server.Patience;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A real nginx on the loopback interface, which gives each request four seconds. */
final class Nginx implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/nginx");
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
            }
            """;

    private final ServerProcess process;
    private final int port;

    /** Starts it, or skips the test if it is not installed. */
    Nginx(Path folder, int port, List<String> addresses) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "needs " + PROGRAM);
        this.port = port;
        String servers =
                addresses.stream()
                        .map(address -> "server " + address + " max_fails=0;")
                        .collect(Collectors.joining(" "));
        Files.writeString(folder.resolve("nginx.conf"), CONFIG.formatted(servers, port));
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

    String url() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
