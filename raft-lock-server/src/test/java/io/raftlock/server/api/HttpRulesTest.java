package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** RFC 9110 and 9112 on the API port and the admin port. In requests, ~ stands for CRLF. */
class HttpRulesTest {
    private static final String HEALTH = "GET /health HTTP/1.1~Host: localhost~";
    private static final String CLOSE = "Connection: close~~";
    private static final String OPEN =
            "POST /v1/open-session HTTP/1.1~Host: localhost~Content-Type: application/json~";

    private static LocalCluster cluster;
    private static InetSocketAddress api;
    private static List<InetSocketAddress> ports;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.in(folder).start();
        api = cluster.config(0).apiAddress().orElseThrow().resolve();
        ports = List.of(api, cluster.config(0).adminAddress().orElseThrow().resolve());
        Http.at(cluster.url(0)).open();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Returns all that arrives until the node closes, which must be before its idle timeout. */
    private static String exchange(InetSocketAddress port, String request) {
        try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
            socket.setSoTimeout(25_000);
            socket.getOutputStream()
                    .write(request.replace("~", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new AssertionError("no orderly answer from " + port, failure);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        GET /health HTTP/1.1~                                           | 400 | 0 Host headers
        GET /health HTTP/1.1~Host: localhost~host: localhost~           | 400 | 2 Host headers
        GET /health HTTP/1.0~Host: a~Host: b~                           | 400 | 2 Host headers
        GET /health HTTP/1.1~Host: a/b~                                 | 400 | Host header
        GET /health HTTP/1.1~Host : a~                                  | 400 | well-formed
        GET /health HTTP/2.0~Host: a~                                   | 400 | HTTP/1.0
        GET /health HTTP/1.0~                                           | 200 | date:
        GET /health HTTP/1.0~Connection: keep-alive~                    | 200 | date:
        GET /health HTTP/1.0~Expect: magic~                             | 200 | date:
        GET /health HTTP/1.0~Transfer-Encoding: chunked~~0~             | 400 | HTTP/1.1
        GET http://a/health HTTP/1.1~Host: b~Connection: close~         | 200 | date:
        $Connection: CLOSE~                                             | 200 | date:
        $Connection: keep-alive, Close , TE~                            | 200 | date:
        $Connection: TE~Connection: close~                              | 200 | date:
        $Expect: magic~                                                 | 417 | 100-continue
        $Expect: 100-continue~Content-Length: 9999999~                  | 413 | body
        $Transfer-Encoding: gzip~                                       | 400 | chunk
        $Transfer-Encoding: gzip, chunked~~0~                           | 400 | chunk
        $Transfer-Encoding: chunked, xchunked~~0~                       | 400 | chunk
        $Transfer-Encoding: chunked~Content-Length: 5~~0~               | 400 | Content-Length
        $Content-Length: 1~Content-Length: 2~                           | 400 | Content-Length
        $Content-Length: -1~                                            | 400 | Content-Length
        PUT /health HTTP/1.1~Host: localhost~Connection: close~         | 405 | allow: GET, HEAD
        PUT /nothing HTTP/1.1~Host: localhost~Connection: close~        | 404 | nothing
        """)
    void theLastRequestIsAnsweredAndNoneBehindIt(String request, int status, String text) {
        String behind = (HEALTH + "~").repeat(2_000);
        for (InetSocketAddress port : ports) {
            assertThat(exchange(port, request.replace("$", HEALTH) + "~" + behind))
                    .startsWith("HTTP/1.1 " + status)
                    .contains(text, "connection: close")
                    .containsOnlyOnce("content-length: ");
        }
    }

    @Test
    void aConnectionServesSeveralRequests() {
        for (InetSocketAddress port : ports) {
            assertThat(exchange(port, HEALTH + "~" + HEALTH + CLOSE).split("HTTP/1.1 200"))
                    .hasSize(3);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/health", "/metrics", "/", "/console/", "/v1/locks", "/v1/openapi.yaml"})
    void headHasTheStatusOfGetAndNoBody(String path) {
        for (InetSocketAddress port : ports) {
            String rest = " " + path + " HTTP/1.1~Host: localhost~";
            String status = exchange(port, "GET" + rest + CLOSE).lines().findFirst().orElseThrow();
            for (String end : List.of(CLOSE, "Expect: 100-continue~~")) {
                assertThat(exchange(port, "HEAD" + rest + end))
                        .startsWith(status)
                        .containsPattern("content-length: [1-9]")
                        .endsWith("\r\n\r\n");
            }
        }
    }

    @Test
    void chunksAreServedOnlyIfWellFormed() {
        String head = OPEN + "Transfer-Encoding: chunked~";

        assertThat(exchange(api, head + CLOSE + "2~{}~0~~")).startsWith("HTTP/1.1 200");
        assertThat(exchange(api, head + "~2\013zz~{}~0~~")).startsWith("HTTP/1.1 400");
    }

    @Test
    void aClientThatAsksIsToldToContinue() {
        assertThat(exchange(api, OPEN + "Expect: 100-Continue~Content-Length: 2~" + CLOSE + "{}"))
                .startsWith("HTTP/1.1 100")
                .contains("HTTP/1.1 200");
    }

    @Test
    void aRefusedLongBodyHonoursConnectionClose() {
        assertThat(exchange(api, OPEN + "Content-Length: 9999999~" + CLOSE))
                .contains("TOO_LARGE", "connection: close");
    }

    @Test
    void theHostOfAnAbsoluteTargetIsChecked() {
        assertThat(
                        exchange(
                                api,
                                "GET http://other.test/v1/locks HTTP/1.1~Host: localhost~" + CLOSE))
                .contains("UNKNOWN_HOST");
    }

    @Test
    void healthNeedsNoKnownHostAndNoCredentials() {
        String probe = "GET /health?probe=1 HTTP/1.1~Host: balancer.test~Authorization: Basic !~";

        assertThat(exchange(api, probe + CLOSE)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aNodeWithoutALeaderIsNotHealthy(@TempDir Path folder) throws Exception {
        try (LocalCluster pair = LocalCluster.in(folder).nodes(2).start()) {
            int leader = pair.leader();
            InetSocketAddress port = pair.config(1 - leader).apiAddress().orElseThrow().resolve();
            awaitHealth(port, "HTTP/1.1 200");
            pair.abort(leader);
            awaitHealth(port, "NO_LEADER");
        }
    }

    private static void awaitHealth(InetSocketAddress port, String text) {
        Await.until(text, Patience.LONG, () -> exchange(port, HEALTH + CLOSE).contains(text));
    }
}
