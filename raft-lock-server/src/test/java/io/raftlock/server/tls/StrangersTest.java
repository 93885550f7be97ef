package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.raft.transport.RaftFrames;
import io.raftlock.server.raft.transport.RaftMessage;
import io.raftlock.tls.Identity;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** Who does not belong, or does not behave, on each port of a node with TLS and users. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StrangersTest {
    private static LocalNodes node;
    private static TrialFiles files;
    private static TrialFiles foreign;
    private static Bystander bystander;
    private static final List<RawCaller> SILENT = new ArrayList<>();

    private final LogLines handshakes = new LogLines(HandshakeLog.class);
    private final LogLines audit = new LogLines("io.raftlock.audit");

    @BeforeAll
    static void start() throws Exception {
        node = new LocalNodes(1, "required");
        files = node.files();
        foreign = TrialFiles.in(files.folder().resolve("foreign"));
        node.addUser("ops");
        bystander = new Bystander(node, "ops", 0);
        // Their time runs out during the other tests.
        for (Port port : Port.values()) {
            SILENT.add(node.call(port));
            SILENT.add(node.call(port).send(Arrays.copyOf(RawCaller.clientHello(), 20)));
            // The API waits half a minute for a request.
            if (port != Port.API) {
                SILENT.add(admitted(port).send(Arrays.copyOf(port.request(), 7)));
            }
        }
    }

    @AfterEach
    void nobodyElseHasNoticed() {
        handshakes.close();
        audit.close();
        bystander.requireUndisturbed();
    }

    @AfterAll
    static void stop() throws IOException {
        bystander.close();
        node.close();
    }

    private static RawCaller admitted(Port port) throws Exception {
        return node.call(port, welcomeAt(port));
    }

    private static Identity welcomeAt(Port port) {
        return port == Port.RAFT ? files.node(TrialFiles.TOMORROW) : files.user("ops");
    }

    private void awaitRefusal(Port port, String reason) {
        String expected = "%s: refused 127.0.0.1: it %s".formatted(port.inLog, reason);
        Await.until(
                "the node logs: " + expected,
                Patience.LONG,
                () -> handshakes.lines().stream().anyMatch(line -> line.startsWith(expected)));
    }

    private void requireRefused(Port port, Identity shown, String reason) throws Exception {
        try (RawCaller caller = node.call(port, shown)) {
            assertThatThrownBy(
                            () ->
                                    new DataInputStream(
                                                    caller.send(port.request())
                                                            .socket()
                                                            .getInputStream())
                                            .readByte())
                    .isInstanceOf(IOException.class);
            awaitRefusal(port, reason);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCallerWithoutTlsGetsOneSentence(Port port) throws IOException {
        try (RawCaller caller = node.call(port)) {
            assertThat(caller.send(port.request()).readToEnd())
                    .containsOnlyOnce(port.isHttp() ? "only HTTPS" : "only TLS");
        }
        awaitRefusal(port, "does not speak TLS");
    }

    /** The port for health and metrics asks for no certificate. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ADMIN")
    void foreignAndExpiredCertificatesAreRefused(Port port) throws Exception {
        requireRefused(
                port, foreign.node(TrialFiles.TOMORROW), "has a certificate from an untrusted CA");
        requireRefused(
                port,
                files.node(Instant.now().minusSeconds(60)),
                "has a certificate that expired on");
    }

    @ParameterizedTest
    @EnumSource
    void whoExpectsAnotherHostOrAuthorityGetsNoConnection(Port port) throws Exception {
        Identity shown = files.node(TrialFiles.TOMORROW);
        try (RawCaller wrongHost = node.call(port).secured(files.context(shown), "localhost");
                RawCaller wrongAuthority =
                        node.call(port)
                                .secured(foreign.context(foreign.user("ops")), RawCaller.HOST)) {
            assertThatThrownBy(() -> wrongHost.send(port.request()))
                    .hasMessageContaining("matching localhost");
            assertThatThrownBy(() -> wrongAuthority.send(port.request()))
                    .hasMessageContaining("PKIX path");
        }
    }

    @Test
    void aNodeCannotSpeakForAnotherHost() throws Exception {
        try (RawCaller caller = admitted(Port.RAFT)) {
            caller.send(RawCaller.withLength(RaftFrames.sample(RaftMessage.REQUEST_VOTE_REQUEST)));

            assertThat(caller.readToEnd())
                    .containsPattern("has a certificate for .*127.0.0.1, not for a");
        }
    }

    @Test
    void anAdministratorIsNoNode() throws Exception {
        requireRefused(
                Port.RAFT,
                files.user("ops"),
                "has a certificate that cannot be used: it is not valid for server authentication");
    }

    @Test
    void aValidCertificateOfNoUserGetsNoLock() throws Exception {
        try (RaftLockClient guest = node.client("guest").build()) {
            assertThatThrownBy(() -> guest.lock("ops/held").acquire())
                    .hasMessageContaining("\"guest\", who is not a user of the cluster");
        }
        try (RawCaller guest = node.call(Port.API, files.user("guest"))) {
            assertThat(guest.send(RawCaller.http("GET /v1/lock?name=ops/held", "")).readHttp())
                    .startsWith("HTTP/1.1 40")
                    .contains("who is not a user of the cluster");
        }
        assertThat(audit.lines()).anyMatch(line -> line.startsWith("denied guest from /127.0.0.1"));
    }

    @ParameterizedTest
    @EnumSource
    void aRequestBeyondTheBoundIsRefusedBeforeItHasArrived(Port port) throws Exception {
        byte[] start =
                port.isHttp()
                        ? "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000000\r\n\r\n"
                                .getBytes(StandardCharsets.UTF_8)
                        : new byte[] {5, 0, 0, 0};
        try (RawCaller caller = admitted(port)) {
            if (port == Port.RAFT) {
                // From now on, no timer closes the connection.
                caller.send(port.request()).readFrame();
                assertThat(caller.send(start).readToEnd()).isEmpty();
            } else if (port.isHttp()) {
                assertThat(caller.send(start).readHttp()).startsWith("HTTP/1.1 413");
            } else {
                assertThat(caller.send(start).readToEnd())
                        .contains("a frame has more than 65536 bytes");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCallerThatReadsNothingCannotGoOnAsking(Port port) throws Exception {
        byte[] requests =
                new String(port.request(), StandardCharsets.ISO_8859_1)
                        .repeat(500)
                        .getBytes(StandardCharsets.ISO_8859_1);
        long mostBytes = 64 << 20;
        AtomicLong sentBytes = new AtomicLong();
        SSLContext tls = files.context(welcomeAt(port));
        long before = Memory.usedBytes();
        try (RawCaller plain = node.call(port)) {
            RawCaller caller = plain.secured(tls, RawCaller.HOST).send(port.request());
            // A caller that is refused could not go on asking either.
            assertThat(caller.socket().getInputStream().read()).as("an answer").isNotNegative();
            Thread sender =
                    new Thread(
                            new FutureTask<>(
                                    () -> {
                                        while (sentBytes.addAndGet(requests.length) < mostBytes) {
                                            caller.send(requests);
                                        }
                                        return null;
                                    }));
            sender.start();
            long seenBytes;
            do {
                seenBytes = sentBytes.get();
                sender.join(1_000);
            } while (sentBytes.get() > seenBytes);

            assertThat(seenBytes).isLessThan(mostBytes);
            assertThat(Memory.usedBytes() - before).isLessThan(mostBytes);
            bystander.requireUndisturbed();
        }
    }

    /**
     * That is what ends a half-open connection. The table has the timer in hundredths of a second.
     */
    @ParameterizedTest
    @EnumSource
    @EnabledOnOs(OS.LINUX)
    void theKernelProbesAConnectionAfterTenSilentSeconds(Port port) throws Exception {
        try (RawCaller caller = admitted(port).send(port.request())) {
            Pattern probed =
                    Pattern.compile(
                            ":%04X \\w+:%04X 01 \\S+ 02:00000[0-3]"
                                    .formatted(
                                            caller.socket().getPort(),
                                            caller.socket().getLocalPort()));

            Await.until(
                    "the node's end has a keep-alive timer",
                    Patience.LONG,
                    () ->
                            Stream.of("tcp", "tcp6")
                                    .map(table -> new File("/proc/net", table))
                                    .filter(File::exists)
                                    .map(Assertions::contentOf)
                                    .anyMatch(probed.asPredicate()));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void callersThatFallSilentBeforeInOrAfterTheHandshakeAreDisconnected() throws IOException {
        for (RawCaller caller : SILENT) {
            try (caller) {
                assertThatCode(caller::readToEnd).doesNotThrowAnyException();
            }
        }
    }
}
