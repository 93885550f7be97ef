package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.OpenSsl;
import io.raftlock.tls.PemFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

class InitCommandTest {
    @TempDir private Path folder;

    private final CapturedProgram program = new CapturedProgram();

    private Path out() {
        return folder.resolve("out");
    }

    private int init(String arguments) {
        return program.run(
                "init --out %s %s"
                        .formatted(out(), arguments.replace("$", folder.toString()))
                        .split(" ", -1));
    }

    private NodeConfig node(String host) {
        return wholeNode(host);
    }

    private NodeConfig wholeNode(String host) {
        return ConfigLoader.of(out().resolve("nodes/" + host + "/node.yaml")).node();
    }

    private List<Path> filesIn(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(out().resolve(directory))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void eachNodeGetsAValidConfigurationAndACertificateForItsHost() {
        // YAML reads an unquoted "null" as no value.
        assertThat(init("null Lock_1.example 10.0.0.2 fd00::3 --alias locks.example")).isZero();

        NodeConfig first = node("lock_1.example");
        for (String host : List.of("lock_1.example", "10.0.0.2", "fd00::3")) {
            NodeConfig config = node(host);
            assertThat(config.cluster()).isEqualTo("null");
            assertThat(config.members()).hasSize(3).isEqualTo(first.members());
            assertThat(config.adminSecret()).isPresent().isEqualTo(first.adminSecret());
            NodeTls.check(config.tls().orElseThrow(), /* requiresExtendedKeyUsage= */ true);
            NodeTls.checkHost(config.tls().orElseThrow(), host);
            NodeTls.checkHost(config.tls().orElseThrow(), "locks.example");
        }
        assertThat(node("fd00::3").nodeId()).isEqualTo("n3");
        assertThat(wholeNode("fd00::3").get(ConfigKeys.REDIS_DATABASES)).isEqualTo(16);
        assertThat(out().resolve("client/endpoints"))
                .hasContent("lock_1.example:7401,10.0.0.2:7401,[fd00::3]:7401");
        assertThat(program.out()).contains("raft-lock users grant", "[fd00::3]:node");
        assertThat(program.err()).isEmpty();
    }

    @Test
    void portsAndTheListenAddressReachNodesAndApplications() throws IOException {
        assertThat(
                        init(
                                "prod a fd00::2 c --raft-port 1 --client-port 2 --admin-port 3 --api-port 4 --listen host"))
                .isZero();

        assertThat(out().resolve("nodes/fd00::2/node.yaml"))
                .content()
                .contains(
                        "raft-address: \"[fd00::2]:1\"",
                        "client-address: \"[fd00::2]:2\"",
                        "admin-address: \"[fd00::2]:3\"",
                        "api-address: \"[fd00::2]:4\"");
        assertThat(node("a").members().getLast().raft()).hasToString("c:1");
        assertThat(out().resolve("client/endpoints")).hasContent("a:2,[fd00::2]:2,c:2");
        assertThat(out().resolve("client/urls"))
                .hasContent("https://a:4,https://[fd00::2]:4,https://c:4");
    }

    @ParameterizedTest
    @CsvSource({
        "--api-port 7401, four different",
        "--raft-port 65536, from 1 to 65535",
        "--listen 10.0.0.1:7101, an IP address",
        "10.0.0.1 --listen 10.0.0.1, only one of the machines"
    })
    void aWrongPortOrListenAddressWritesNothing(String option, String advice) {
        assertThat(init("prod a b c " + option)).isEqualTo(2);
        assertThat(program.err()).contains(advice);
        assertThat(out()).doesNotExist();
    }

    @Test
    void secretsArePrivateAndOnlyWhereTheyAreNeeded() throws IOException {
        assertThat(init("prod a b c")).isZero();

        String caKey = Files.readString(out().resolve("ca/ca.key"));
        String secret = node("a").adminSecret().orElseThrow().value();
        for (Path file : filesIn("")) {
            String text = Files.readString(file);
            assertThat(text.contains(caKey)).isEqualTo(file.endsWith("ca/ca.key"));
            if (text.contains("PRIVATE KEY") || text.contains(secret)) {
                assertThat(file.startsWith(out().resolve("client"))).isFalse();
                assertThat(Files.getPosixFilePermissions(file))
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
        assertThat(filesIn("nodes/a"))
                .hasSize(5)
                .contains(out().resolve("nodes/a/data/may-bootstrap"));
        assertThat(program.out()).doesNotContain(secret);
    }

    @Test
    void theNotedRenewalKeepsTheAuthorityAndAllNames() throws IOException {
        assertThat(init("prod a --alias locks.example")).isZero();
        NodeConfig.Tls tls = node("a").tls().orElseThrow();
        String renewal =
                Files.readAllLines(out().resolve("nodes/a/node.yaml")).stream()
                        .filter(line -> line.contains("raft-lock certs"))
                        .map(line -> line.substring(line.indexOf("certs")))
                        .findFirst()
                        .orElseThrow();

        String inOut = renewal.replace("--out ", "--out " + out() + "/");
        assertThat(program.run(inOut.split(" ", -1))).isZero();

        Path ca = out().resolve("ca");
        NodeConfig.Tls renewed =
                new NodeConfig.Tls(
                        ca.resolve("n1.pem"), ca.resolve("n1.key"), tls.authority(), tls.mode());
        NodeTls.check(renewed, /* requiresExtendedKeyUsage= */ true);
        NodeTls.checkHost(renewed, "locks.example");
        assertThat(program.err()).doesNotContain("new CA");
    }

    @Test
    void aSecondRunChangesNothing() throws IOException {
        Files.createDirectory(out());
        assertThat(init("prod a b c")).isZero();
        List<Path> files = filesIn("");
        NodeConfig before = node("a");

        assertThat(init("prod a d e")).isEqualTo(2);

        assertThat(program.err()).contains("already exists", "--out");
        assertThat(filesIn("")).isEqualTo(files);
        assertThat(node("a")).usingRecursiveComparison().isEqualTo(before);
    }

    @Test
    void anEvenNumberOfNodesGetsAWarningBesideTheJson() throws IOException {
        assertThat(init("prod a b --json")).isZero();

        JsonNode json = new ObjectMapper().readTree(program.out());
        assertThat(json.get("endpoints").asText()).isEqualTo("a:7401,b:7401");
        assertThat(Path.of(json.at("/nodes/1/folder").asText(), "tls/n2.key")).exists();
        assertThat(program.err()).contains("use 3 or 5 members");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "prod                       | HOST",
                "a.example b.example        | cluster: found \"a.example\"",
                "prod a b A                 | \"A\" a second time",
                "prod fd00::3 fd00:0::03    | \"fd00:0::03\" a second time",
                "prod 10.0.0.2 ::ffff:a00:2 | \"::ffff:a00:2\" a second time",
                "prod a,b,c                 | expected a host name or an IP address",
                "prod ..                    | expected a host name or an IP address",
                "prod a --alias b/c         | expected a host name or an IP address",
                "prod a:7401                | without a port",
                "prod 0.0.0.0               | an address that others can connect to",
                "prod a b c d e f g h i j k | found 11 members",
                "prod a --days 0            | expected 1 to 3650",
                "prod a --ca-cert $/x       | --ca-key",
                "prod a --ca-cert $/x --ca-key $/y | does not exist"
            })
    void badInputIsRefusedAndNothingWritten(String arguments, String message) {
        assertThat(init(arguments)).isEqualTo(2);

        assertThat(program.err()).contains(message);
        assertThat(out()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-384", "ed25519"})
    void anExistingIntermediateSignsAndRenews(String keyType) throws IOException {
        OpenSsl openSsl = new OpenSsl(folder);
        openSsl.run(
                """
                openssl req -x509 -noenc -newkey ed25519 -subj /CN=root -keyout ca.key -out ca.pem
                openssl req -noenc -newkey %s -subj /CN=locks -keyout locks.key -out locks.csr
                """
                        .formatted(keyType));
        openSsl.sign(
                "locks", "/CN=locks", "basicConstraints=critical,CA:TRUE", "keyUsage=keyCertSign");
        openSsl.run("cat locks.pem ca.pem >chain.pem");

        assertThat(init("prod a --ca-cert $/chain.pem --ca-key $/locks.key")).isZero();

        NodeConfig.Tls tls = node("a").tls().orElseThrow();
        NodeTls.check(tls, /* requiresExtendedKeyUsage= */ true);
        X509Certificate signer = new PemFile(folder.resolve("locks.pem")).certificates().get(0);
        assertThat(new PemFile(tls.authority()).certificates()).containsExactly(signer);
        assertThat(new PemFile(tls.certificate()).certificates().get(0).getNotAfter())
                .isEqualTo(signer.getNotAfter());
        assertThat(out().resolve("ca")).doesNotExist();
        String verify =
                "openssl verify -purpose sslserver -verify_hostname a -CAfile ca.pem -untrusted %1$s %1$s";
        openSsl.run(verify.formatted(tls.certificate()));

        String renew = "certs --out $/new --ca-cert $/chain.pem --ca-key $/locks.key n1=a";
        assertThat(program.run(renew.replace("$", folder.toString()).split(" ", -1))).isZero();
        openSsl.run(verify.formatted("new/n1.pem"));
        assertThat(folder.resolve("new/ca.key")).doesNotExist();
    }

    @Test
    void aCertificateThatIsNoAuthorityIsRefused() {
        assertThat(program.run("certs", "--out", folder.toString(), "n1=a")).isZero();
        assertThat(program.err()).contains("created a new CA");

        assertThat(init("prod a --ca-cert $/n1.pem --ca-key $/n1.key")).isEqualTo(2);

        assertThat(program.err()).contains("may not sign certificates");
        assertThat(out()).doesNotExist();
    }
}
