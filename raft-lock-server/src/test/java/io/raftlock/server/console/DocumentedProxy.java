package io.raftlock.server.console;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** nginx in front of one node, with the settings of docs/http-api.md. */
final class DocumentedProxy implements AutoCloseable {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final String CONFIGURATION =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path temp;
                proxy_temp_path temp;
                fastcgi_temp_path temp;
                uwsgi_temp_path temp;
                scgi_temp_path temp;
                %s
            }
            """;

    private final int port = new LoopbackPorts().next();
    private final Process process;

    DocumentedProxy(Path prefix, String nodeUrl) throws IOException {
        assumeTrue(Files.isExecutable(NGINX), "nginx is not installed");
        String page = Files.readString(Path.of("../docs/http-api.md"));
        int start = page.indexOf("upstream raft_lock");
        String settings =
                page.substring(start, page.indexOf("```", start))
                        .replaceAll(
                                "server \\S+:7601", "server " + URI.create(nodeUrl).getAuthority())
                        .replaceAll("listen \\S+;", "listen 127.0.0.1:" + port + ";");
        Files.writeString(prefix.resolve("nginx.conf"), CONFIGURATION.formatted(settings));
        process =
                new ProcessBuilder(
                                NGINX.toString(),
                                "-p",
                                prefix.toString(),
                                "-c",
                                "nginx.conf",
                                "-e",
                                "stderr")
                        .redirectErrorStream(true)
                        .redirectOutput(prefix.resolve("nginx.log").toFile())
                        .start();
        Await.until(
                "nginx has bound its port",
                Patience.LONG,
                () -> Files.exists(prefix.resolve("nginx.pid")) || !process.isAlive());
        if (!process.isAlive()) {
            throw new IOException(Files.readString(prefix.resolve("nginx.log")));
        }
    }

    String url() {
        return "http://127.0.0.1:" + port + "/";
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
