package io.raftlock.server.tls;

import static io.raftlock.server.tls.TrialFiles.TOMORROW;
import static io.raftlock.server.tls.TrialFiles.YESTERDAY;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.tls.Identity;
import io.raftlock.tls.Reloaded;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/** Which renewed certificates a node takes into use, and what it says of the others. */
class RenewalTest {
    private static final List<String> HOSTS = List.of("lock-1.example", "10.0.0.1");
    private static final Instant LATER = TOMORROW.plusSeconds(60);

    @TempDir private Path folder;
    @AutoClose private final LogLines log = new LogLines(Reloaded.class);

    private TrialFiles files;

    @BeforeEach
    void createAuthority() {
        files = TrialFiles.in(folder);
    }

    private Identity node(List<String> hosts, Instant from, Instant until) {
        return files.authority().node("n1", hosts, from, until);
    }

    private NodeTls start(List<String> hosts) {
        files.write("n1", node(hosts, YESTERDAY, TOMORROW));
        return new NodeTls(
                new Tls(
                        files.certificate("n1"),
                        files.key("n1"),
                        files.certificate("ca"),
                        Tls.Mode.REQUIRED),
                true,
                HOSTS);
    }

    private static void assertInUse(NodeTls tls, Instant until) {
        assertThat(tls.status().node().until().getEpochSecond()).isEqualTo(until.getEpochSecond());
    }

    private void assertRefused(NodeTls tls, Identity renewed, String reason) {
        files.write("n1", renewed);
        tls.reloadAndCheckExpiry();
        tls.reloadAndCheckExpiry();
        assertInUse(tls, TOMORROW);
        assertThat(tls.status().isRenewalRefused()).isTrue();
        assertThat(log.lines()).last().asString().contains(reason);
    }

    @Test
    void anUnusableRenewalIsRefusedUntilItIsCorrected() {
        try (NodeTls tls = start(HOSTS)) {
            assertRefused(
                    tls,
                    node(List.of("lock-2.example", "10.0.0.1"), YESTERDAY, LATER),
                    "is for lock-2.example, 10.0.0.1, not for lock-1.example");
            assertRefused(tls, node(HOSTS.subList(0, 1), YESTERDAY, LATER), "not for 10.0.0.1");
            assertRefused(tls, node(HOSTS, YESTERDAY, YESTERDAY.plusSeconds(1)), "expired on");
            assertRefused(tls, node(HOSTS, TOMORROW, LATER), "is not valid until");
            assertRefused(
                    tls,
                    TrialAuthority.create(YESTERDAY, LATER).node("n1", HOSTS, YESTERDAY, LATER),
                    "an untrusted CA");
            Identity renewed = node(List.of("*.example", "10.0.0.1"), YESTERDAY, LATER);
            assertRefused(
                    tls,
                    new Identity(files.user("other").key(), renewed.chain()),
                    "is not the key of the certificate");

            files.write("n1", renewed);
            tls.reloadAndCheckExpiry();

            assertInUse(tls, LATER);
            assertThat(tls.status().isRenewalRefused()).isFalse();
        }
    }

    @Test
    void aHalfWrittenPairSettles() throws IOException {
        try (NodeTls tls = start(HOSTS)) {
            Identity renewed = node(HOSTS, YESTERDAY, LATER);
            String key = TrialAuthority.keyPem(renewed);
            Files.writeString(files.certificate("n1"), TrialAuthority.certificatePem(renewed));
            tls.reloadAndCheckExpiry();
            Files.writeString(files.key("n1"), key.substring(0, key.length() / 2));
            tls.reloadAndCheckExpiry();
            assertInUse(tls, TOMORROW);

            Files.writeString(files.key("n1"), key);
            tls.reloadAndCheckExpiry();

            assertInUse(tls, LATER);
        }
    }

    @Test
    @Tag("slow")
    void aRenewalFromAClockThatIsAheadIsUsedOnceItIsValid() {
        try (NodeTls tls = start(HOSTS)) {
            files.write("n1", node(HOSTS, Instant.now().plusSeconds(2), LATER));
            tls.reloadAndCheckExpiry();
            tls.reloadAndCheckExpiry();

            Await.until(
                    "the renewal is in use",
                    Patience.LONG,
                    () -> tls.status().node().until().isAfter(TOMORROW));
        }
    }

    @Test
    void aHostThatWasNeverNamedIsWarnedOfAndDoesNotPreventARenewal() {
        try (LogLines warnings = new LogLines(NodeTls.class);
                NodeTls tls = start(HOSTS.subList(0, 1))) {
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .contains("not for 10.0.0.1", "name IP:10.0.0.1");

            files.write("n1", node(HOSTS.subList(0, 1), YESTERDAY, LATER));
            tls.reloadAndCheckExpiry();

            assertInUse(tls, LATER);
        }
    }

    @Test
    @Tag("slow")
    void healthAndMetricsShowExpiryAndARefusedRenewal() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required")) {
            TrialFiles own = nodes.files();
            SSLContext caller = own.context(own.user("probe"));
            Instant soon = Instant.now().plus(Duration.ofHours(1));
            assertThat(page(nodes, caller, "/health")).doesNotContain("tls:");

            own.write("node", own.node(soon));
            awaitHealth(nodes, caller, "; tls: the node's certificate expires at");
            own.write("node", own.authority().node("n", HOSTS, YESTERDAY, TOMORROW));
            awaitHealth(nodes, caller, "; tls: the changed certificate files are not in use");

            String metrics = page(nodes, caller, "/metrics");
            Map.of(
                            "certificate_expiry_timestamp_seconds{certificate=\"node\"}",
                            soon.getEpochSecond(),
                            "certificate_expiry_timestamp_seconds{certificate=\"ca\"}",
                            TOMORROW.getEpochSecond(),
                            "certificate_expiring{certificate=\"node\"}",
                            1L,
                            "certificate_expiring{certificate=\"ca\"}",
                            0L,
                            "renewal_refused",
                            1L)
                    .forEach(
                            (name, value) ->
                                    assertThat(metrics)
                                            .contains(
                                                    "\nraftlock_tls_%s %s\n"
                                                            .formatted(name, value.doubleValue())));
        }
    }

    private static void awaitHealth(LocalNodes nodes, SSLContext caller, String text) {
        Await.until(text, Patience.LONG, () -> page(nodes, caller, "/health").contains(text));
        assertThat(page(nodes, caller, "/health")).startsWith("HTTP/1.1 200");
    }

    private static String page(LocalNodes nodes, SSLContext context, String path) {
        try (RawCaller caller = nodes.call(Port.ADMIN).secured(context, RawCaller.HOST)) {
            return caller.send(RawCaller.http("GET " + path, "")).readHttp();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
