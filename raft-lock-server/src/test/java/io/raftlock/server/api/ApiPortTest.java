package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Response;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.metrics.Activity;
import io.raftlock.server.metrics.LockAges;
import io.raftlock.server.wire.HttpRules;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** What the port does with wrong requests, browsers, and more callers than it has room for. */
class ApiPortTest {
    private static final int CONNECTIONS = 12;
    private static final String JSON = "Content-Type: application/json\r\n";

    private static LocalCluster cluster;
    private static Http http;
    private static String session;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster =
                LocalCluster.in(folder)
                        .settings(
                                "api-hosts: [locks.test]",
                                "limits: {connections: %d}".formatted(CONNECTIONS))
                        .start();
        http = Http.at(cluster.url(0));
        session = http.open();
    }

    @AfterEach
    void hangUp() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private Socket send(String bytes) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(cluster.config(0).apiAddress().orElseThrow().resolve());
        socket.setSoTimeout((int) Patience.LONG.toMillis());
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private String exchange(String bytes) throws IOException {
        try (Socket socket = send(bytes)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String request(String line, String headers, String body) {
        return "%s HTTP/1.1\r\n%s%sConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(
                        line,
                        headers.contains("Host:") ? "" : "Host: localhost\r\n",
                        headers,
                        body.length(),
                        body);
    }

    private static String acquire(int id, String name, int waitMillis) {
        return request(
                "POST /v1/acquire",
                JSON,
                Http.json(
                                "session",
                                session,
                                "requestId",
                                id,
                                "name",
                                name,
                                "waitMillis",
                                waitMillis)
                        .toString());
    }

    @Test
    void theDescriptionHasTheOperationsAndFieldsOfTheServer() {
        Map<String, List<String>> described = new TreeMap<>();
        Contract.SPEC
                .get("paths")
                .forEachEntry(
                        (path, methods) ->
                                methods.forEachEntry(
                                        (method, operation) ->
                                                described.put(
                                                        method.toUpperCase(Locale.ROOT)
                                                                + " "
                                                                + path,
                                                        Contract.fields(operation))));
        Map<String, List<String>> served = new TreeMap<>();
        try (ApiListener unbound = new ApiListener(cluster.config(0), new UnusedNode(), null)) {
            unbound.endpoints()
                    .forEach(each -> served.put(each.method() + " " + each.path(), each.fields()));
        }

        assertThat(served).isEqualTo(described);
    }

    private static final class UnusedNode implements ApiNode {
        @Override
        public Response.Progress progress() {
            throw new UnsupportedOperationException();
        }

        @Override
        public GatewayNode gateway() {
            return null;
        }

        @Override
        public CompletableFuture<Response.ClusterView> cluster() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<LockAges> lockAges() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Activity activity(long afterMillis) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void generatedClientsAcceptNewFieldsAndValuesInAnswers() {
        assertThat(Contract.closedAnswers()).isEmpty();
    }

    @Test
    void theseTestsNoticeWhatIsNotDescribed() {
        Contract.validate("Verdict", Http.json("valid", true, "status", "current"));

        assertThatThrownBy(() -> Contract.validate("Done", Http.json("more", 1)))
                .hasMessageContaining("more");
        assertThatThrownBy(
                        () ->
                                Contract.validate(
                                        "Verdict", Http.json("valid", true, "status", "new")))
                .hasMessageContaining("status");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        POST /v1/open-session | ''                              | 400 | JSON object
        POST /v1/open-session | {} {}                           | 400 | column
        POST /v1/open-session | {"pid":1,"pid":2}               | 400 | duplicate fields
        POST /v1/open-session | {"ttl":5}                       | 400 | expected only ttlMillis
        POST /v1/open-session | {"ttlMillis":1e4}               | 400 | whole number
        POST /v1/open-session | {"ttlMillis":30000.0}           | 400 | decimal point
        POST /v1/open-session | {"ttlMillis":"30000"}           | 400 | without quotes
        POST /v1/open-session | ï»¿{}                           | 400 | byte order mark
        POST /v1/open-session | ÿþ{}                            | 400 | UTF-16
        POST /v1/open-session | {"ttlMillis":600}               | 400 | INVALID_TTL
        POST /v1/open-session | {"pid":9223372036854775808}     | 400 | whole number
        POST /v1/open-session | {"client":"\\ud800"}            | 400 | surrogates
        POST /v1/open-session | {"client":"ÿ"}                  | 400 | UTF-8
        POST /v1/open-session | {"secret":"1"}                  | 400 | 32 random
        POST /v1/open-session?pid=1 | {}                        | 400 | in its body
        POST /v1/acquire      | {"session":"1"}                 | 400 | /v1/open-session
        POST /v1/acquire      | {$}                             | 400 | is missing
        POST /v1/acquire      | {$,"name":""}                   | 400 | INVALID_NAME
        POST /v1/acquire      | {$,"name":"a","waitMillis":-1}  | 400 | from 0 to 300000
        POST /v1/acquire      | {$,"name":"a","limit":2}        | 400 | semaphore
        POST /v1/release      | {$,"hold":"abc"}                | 400 | /v1/acquire
        POST /v1/keep-alive   | {"holds":"abc"}                 | 400 | a list
        POST /v1/force-release | {"name":"a","token":5}         | 400 | a string
        POST /v1/force-release | {"name":"a","token":"0"}       | 400 | fencing token
        GET /v1/lock?name=%ff | ''                              | 400 | percent-encoded
        GET /v1/lock?name=%f  | ''                              | 400 | percent-encoded
        GET /v1/lock?name=a&name=b | ''                         | 400 | given once
        GET /v1/locks?cursor=x | ''                             | 400 | cursor
        GET /v1/acquire       | ''                              | 405 | allow: POST
        OPTIONS /v1/acquire   | ''                              | 405 | allow: POST
        POST /v1/openapi.yaml | ''                              | 405 | allow: GET
        GET /console/../Preflight.class | ''                    | 404 | NOT_FOUND
        GET /console/none.js  | ''                              | 404 | NOT_FOUND
        GET /                 | ''                              | 302 | location: /console/
        GET /v1/openapi.yaml  | ''                              | 200 | openapi: 3
        GET /console/         | ''                              | 200 | text/html
        HEAD /v1/cluster      | ''                              | 200 | application/json
        no HTTP at all        | ''                              | 400 | expected HTTP/1.1
        """)
    void eachAnswerSaysWhatIsWrongAndHasThePolicy(String line, String body, int status, String text)
            throws IOException {
        String fields = "\"session\":\"%s\",\"requestId\":1".formatted(session);

        assertThat(exchange(request(line, JSON, body.replace("$", fields))))
                .startsWith("HTTP/1.1 " + status)
                .contains(text, "default-src 'none'", "nosniff")
                .doesNotContain("access-control");
    }

    @Test
    void aCompressedBodyIsRefusedAsSuch() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write("{}".getBytes(StandardCharsets.UTF_8));
        }
        String body = bytes.toString(StandardCharsets.ISO_8859_1);

        assertThat(exchange(request("POST /v1/open-session", JSON, body)))
                .startsWith("HTTP/1.1 400")
                .contains("MALFORMED", "without compression");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        Origin: http://localhost       | 200 OK
        Origin: http://localhost:81    | FOREIGN_ORIGIN
        Origin: null                   | FOREIGN_ORIGIN
        Sec-Fetch-Site: same-origin    | 200 OK
        Sec-Fetch-Site: same-site      | FOREIGN_ORIGIN
        Sec-Fetch-Site: cross-site     | FOREIGN_ORIGIN
        Host: Locks.test:80            | 200 OK
        Host: [::1]:80                 | 200 OK
        Host: rebound.test             | UNKNOWN_HOST
        Host: 127.0.0.1.rebound.test   | UNKNOWN_HOST
        Host:                          | MALFORMED
        Content-Type: text/plain       | NOT_JSON
        Authorization: Basic !         | www-authenticate: Basic
        """)
    void pagesOfOtherSitesAreRefused(String header, String text) throws IOException {
        assertThat(
                        exchange(
                                request(
                                        "POST /v1/keep-alive",
                                        header + "\r\n" + JSON,
                                        Http.json("session", session).toString())))
                .contains(text);
    }

    @Test
    void aLongBodyIsRefused() {
        http.post("open-session", "client", "x".repeat(20 * BoundedBody.MAX_BYTES))
                .refused(413, "TOO_LARGE");
        http.post("open-session", "client", "ü".repeat(513)).refused(400, "MALFORMED");
    }

    @Test
    void damagedBodiesAreServedOrRefused() throws IOException {
        Random random = new Random(1);
        String own = http.open();
        String valid =
                Http.json(
                                "session",
                                own,
                                "requestId",
                                1,
                                "name",
                                "damaged",
                                "mode",
                                "semaphore",
                                "permits",
                                2,
                                "limit",
                                50,
                                "maxHoldMillis",
                                1_000,
                                "metadata",
                                "\"\n")
                        .toString();
        for (int round = 0; round < 500; round++) {
            char[] body = valid.toCharArray();
            body[random.nextInt(body.length)] =
                    random.nextBoolean()
                            ? (char) random.nextInt(256)
                            : body[random.nextInt(body.length)];

            assertThat(exchange(request("POST /v1/acquire", JSON, new String(body))))
                    .as(new String(body))
                    .containsPattern("^HTTP/1.1 [24]");
        }
    }

    @Test
    void aPipelinedRequestIsNotCarriedOut() throws IOException {
        String both =
                acquire(1, "piped/1", 0).replace("Connection: close\r\n", "")
                        + acquire(2, "piped/2", 0);

        assertThat(exchange(both))
                .containsOnlyOnce("HTTP/1.1")
                .contains("connection: close", "piped/1");
        assertThat(http.get("lock", "name", "piped/2").text("/state")).isEqualTo("free");
    }

    @Test
    void unfinishedRequestsLockNobodyOut() throws IOException {
        for (int count = 0; count < 2 * CONNECTIONS; count++) {
            send(count == 0 ? "" : "GET /v1/clu");
        }

        assertThat(exchange(acquire(1, "crowded", 0))).startsWith("HTTP/1.1 200");
        sockets.get(0).setSoTimeout(5_000);
        assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void waitersLeaveRoomForOthersAndLeaveTheQueueWhenTheyHangUp() throws IOException {
        int most = CONNECTIONS * 3 / 4;
        http.acquire(session, 1, "popular").ok();
        for (int count = 0; count < most; count++) {
            send(acquire(2 + count, "popular", 60_000));
        }
        Await.until("all wait", Patience.LONG, () -> http.waiters("popular") == most);

        http.acquire(session, 100, "popular", "waitMillis", 1).refused(503, "BUSY");
        hangUp();

        Await.until(
                "all have left before their time",
                Duration.ofSeconds(30),
                () -> http.waiters("popular") == 0);
        http.acquire(session, 100, "popular", "waitMillis", 1).refused(409, "NOT_AVAILABLE");
    }

    @Test
    void manySessionsLeaveRoomForAJavaClientWhoseCachedLockComesBack() {
        List<String> sessions = Stream.generate(http::open).limit(2 * CONNECTIONS).toList();
        sessions.forEach(each -> http.post("keep-alive", "session", each).ok());

        try (RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(cluster.config(0).clientAddress().toString())
                        .cacheFor(Duration.ofMinutes(5))
                        .build()) {
            client.ping(Duration.ofSeconds(10));
            Lock lock = client.lock("cached");
            lock.lock();
            http.acquire(session, 1, "cached").refused(409, "NOT_AVAILABLE");
            lock.unlock();
            lock = client.lock("idle");
            lock.lock();
            lock.unlock();
            assertThat(http.get("lock", "name", "idle").text("/state")).isEqualTo("cached");
            http.acquire(session, 2, "idle", "waitMillis", 60_000).ok();
        }
    }

    @Test
    void aSilentConnectionIsClosed() {
        EmbeddedChannel channel =
                new EmbeddedChannel(new ApiConnection(null, new Connections(1), new HttpRules(0)));
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(ApiConnection.IDLE_SECONDS, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }

    /** A retry may reach a node of another version. The hash is that of sha256sum. */
    @Test
    void theNumberOfARequestNeverChanges() {
        String hold = http.acquire(session, 3, "golden").text("/hold");

        assertThat(HoldKey.parse(hold).number())
                .isEqualTo((3L << 31) | (0x046dd549L & 0x7fff_fffeL));
    }
}
