package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigOptions;
import io.raftlock.server.config.NodeConfig.Tls;
import io.raftlock.server.startup.Preflight;
import io.raftlock.tls.Identity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Certificates as cert-manager issues them by default: RSA, PKCS#1, no extended key usage. */
class ExtendedKeyUsageTest {
    @TempDir private Path folder;

    private static void issue(TrialFiles files, String name, String subject) {
        OpenSsl openssl = new OpenSsl(files.folder());
        openssl.run("openssl genrsa -traditional -out %s.key 2048".formatted(name));
        openssl.sign(
                name,
                subject,
                "keyUsage=critical,digitalSignature,keyEncipherment",
                "subjectAltName=IP:" + RawCaller.HOST);
    }

    @Test
    void byDefaultANodeNamesTheUsageAndTheSetting() {
        TrialFiles files = TrialFiles.in(folder);
        issue(files, "node", "/CN=node");
        Tls settings =
                new Tls(
                        files.certificate("node"),
                        files.key("node"),
                        files.certificate("ca"),
                        Tls.Mode.REQUIRED);

        assertThatThrownBy(() -> NodeTls.check(settings, /* requiresExtendedKeyUsage= */ true))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("serverAuth", "tls.require-extended-key-usage");
    }

    @Test
    void theCheckBeforeAStartFollowsTheSetting() {
        TrialFiles files = TrialFiles.in(folder);
        issue(files, "node", "/CN=node");
        LoopbackPorts ports = new LoopbackPorts();
        Map<String, String> options =
                Map.of(
                        "node-id",
                        "n1",
                        "bootstrap",
                        "true",
                        "data-dir",
                        folder.resolve("data").toString(),
                        "members[0].id",
                        "n1",
                        "members[0].raft",
                        RawCaller.HOST + ":" + ports.next(),
                        "members[0].client",
                        RawCaller.HOST + ":" + ports.next(),
                        "tls.certificate",
                        files.certificate("node").toString(),
                        "tls.key",
                        files.key("node").toString(),
                        "tls.authority",
                        files.certificate("ca").toString(),
                        "tls.require-extended-key-usage",
                        "false");

        assertThatCode(() -> Preflight.check(ConfigOptions.read(options)))
                .doesNotThrowAnyException();
    }

    @Test
    void byDefaultSuchAClientIsServedAndKeptOffTheRaftPort() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required")) {
            TrialFiles files = nodes.files();
            issue(files, "alice", "/DC=example/CN=Users/CN=alice");
            nodes.addUser("alice");

            try (RaftLockClient alice = nodes.client("alice").build();
                    LockGrant grant = alice.lock("alice/1").acquire()) {
                assertThat(grant.lost()).isNotDone();
            }
            assertKeptOffTheRaftPort(
                    nodes, Identity.read(files.certificate("alice"), files.key("alice")));
        }
    }

    @Test
    void withTheSettingNodesFormAClusterAndClientCertificatesStayOut() throws Exception {
        try (LocalNodes nodes =
                new LocalNodes(
                        3,
                        files -> issue(files, "node", "/CN=node"),
                        "require-extended-key-usage: false")) {
            try (RaftLockClient client = nodes.client("billing").build();
                    LockGrant grant = client.lock("orders/1").acquire()) {
                assertThat(grant.lost()).isNotDone();
            }
            assertKeptOffTheRaftPort(nodes, nodes.files().user("billing"));
        }
    }

    private static void assertKeptOffTheRaftPort(LocalNodes nodes, Identity shown)
            throws Exception {
        try (RawCaller caller = nodes.call(Port.RAFT, shown)) {
            assertThatThrownBy(() -> caller.send(Port.RAFT.request()).readFrame())
                    .isInstanceOf(IOException.class);
        }
    }
}
