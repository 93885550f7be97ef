package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.io.HostPort;
import io.raftlock.server.format.Formats;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

class ConfigVariablesTest {
    private static final String FILE =
            """
            node-id: n1
            data-dir: /data
            members: [{id: n1, raft: "a:1", client: "a:2"}, {id: n2, raft: "[::1]:1", client: "b:2"}]
            session: {min-ttl: 2s, max-ttl: 3m}
            """;
    private static final String REQUIRED =
            "NODE_ID=n1 DATA_DIR=/data MEMBERS=n1=a:1/a:2,n2=[::1]:1/b:2";

    private final Map<String, String> environment = new HashMap<>();
    @TempDir private Path folder;

    private void set(String variables) {
        for (String variable : variables.split("\\s+")) {
            String[] parts = variable.split("=", 2);
            environment.put("RAFT_LOCK_" + parts[0], parts[1]);
        }
    }

    private ConfigLoader with(String yaml) throws IOException {
        return new ConfigLoader(
                Files.writeString(folder.resolve("node.yaml"), yaml), environment::get);
    }

    private ConfigLoader withoutFile() {
        return new ConfigLoader(null, environment::get);
    }

    @Test
    void everyKeyHasAVariableThatMeansTheSame() throws IOException {
        NodeConfig expected =
                with(FILE
                                + """
                cluster: locks
                raft-address: 0.0.0.0:1
                client-address: 0.0.0.0:2
                admin-address: a:3
                api-address: a:4
                api-hosts: [a.example, b]
                redis-address: a:5
                redis: {max-ttl: 2m, allow-no-expiry: true, databases: 3, advertised-address: "b:5"}
                history: {retention: 2d, size-mib: 17}
                metrics: {ignored-prefixes: [elections/, standby]}
                admin-secret: long-enough
                limits: {connections: 5, outstanding-commands: 6, low-disk-mib: 7, state-mib: 4}
                snapshot: {interval: 8s, margin: 9}
                tls: {certificate: /c, key: /k, authority: /a, mode: optional,
                      require-extended-key-usage: false}
                insecure: true
                bootstrap: true
                hold-format: 6
                election-timeout: 2s
                log-level: debug
                """)
                        .node();
        set(REQUIRED);
        set(
                """
                CLUSTER=locks RAFT_ADDRESS=0.0.0.0:1 CLIENT_ADDRESS=0.0.0.0:2 ADMIN_ADDRESS=a:3
                API_ADDRESS=a:4 ADMIN_SECRET=long-enough SESSION_MIN_TTL=2s SESSION_MAX_TTL=3m
                LIMITS_CONNECTIONS=5 LIMITS_OUTSTANDING_COMMANDS=6 LIMITS_LOW_DISK_MIB=7
                REDIS_ADDRESS=a:5 REDIS_MAX_TTL=2m REDIS_ALLOW_NO_EXPIRY=true
                REDIS_DATABASES=3 REDIS_ADVERTISED_ADDRESS=b:5 HISTORY_RETENTION=48h HISTORY_SIZE_MIB=17
                ELECTION_TIMEOUT=2000ms LIMITS_STATE_MIB=4 BOOTSTRAP=true TLS_REQUIRE_EXTENDED_KEY_USAGE=false
                SNAPSHOT_INTERVAL=8s SNAPSHOT_MARGIN=9 TLS_CERTIFICATE=/c TLS_KEY=/k
                TLS_AUTHORITY=/a TLS_MODE=optional INSECURE=true HOLD_FORMAT=6 LOG_LEVEL=DEBUG API_HOSTS=A.example,b
                METRICS_IGNORED_PREFIXES=elections/,standby
                """);

        assertThat(withoutFile().node()).usingRecursiveComparison().isEqualTo(expected);
        assertThat(expected.mayBootstrap()).isTrue();
        assertThat(expected.get(ConfigKeys.IGNORED_PREFIXES))
                .containsExactly("elections/", "standby");
        assertThat(expected.stateBytesOr(0)).isEqualTo(4 << 20);
        assertThat(withoutFile().logLevel()).contains(LogLevel.DEBUG);
        assertThat(withoutFile().keysFromVariables()).isEqualTo(ConfigVariables.KEYS);
        assertThat(withoutFile().misspelt(environment.keySet())).isEmpty();
    }

    @Test
    void aRedisPortOnAllInterfacesIsAdvertisedWithTheHostOfTheClientAddress() throws IOException {
        NodeConfig config = with(FILE + "redis-address: 0.0.0.0:5\n").node();

        assertThat(config.advertisedRedisAddress())
                .contains(new HostPort(config.self().client().host(), 5));
    }

    @Test
    void aVariableReplacesItsKeyAloneAndAnEmptyOneNothing() throws IOException {
        set("SESSION_MIN_TTL=5s NODE_ID=");
        NodeConfig config = with(FILE).node();
        assertThat(config.get(ConfigKeys.MIN_TTL)).hasSeconds(5);
        assertThat(config.get(ConfigKeys.MAX_TTL)).hasMinutes(3);
        assertThat(config.nodeId()).isEqualTo("n1");
    }

    @Test
    void aVariableThatTheFileUsesMeansWhatTheFileSays() throws IOException {
        set("DATA_DIR=/volume");
        assertThat(with(FILE.replace("/data", "${RAFT_LOCK_DATA_DIR}/n1")).node().dataDir())
                .hasToString("/volume/n1");
        assertThat(with(FILE + "# ${RAFT_LOCK_DATA_DIR}").node().dataDir()).hasToString("/volume");
    }

    @Test
    void theSecretInAnOperatorsShellChangesNoFile() throws IOException {
        set("ADMIN_SECRET=of-another-cluster");
        assertThat(with(FILE).node().adminSecret()).isEmpty();
        assertThat(with(FILE + "admin-secret: of-this-one").node().adminSecret())
                .contains(new AdminSecret("of-this-one"));
    }

    @Test
    void valuesAreTakenLiterally() {
        set(REQUIRED + " ADMIN_SECRET=pa$word${HOME}");
        assertThat(withoutFile().node().adminSecret()).contains(new AdminSecret("pa$word${HOME}"));
    }

    @Test
    void onlyAMisspeltKeyIsWarnedOf() throws IOException {
        set("PORT=tcp://a:1 SERVICE_HOST=a API_PORT=tcp://a:1 API_PORT_1_TCP_ADDR=a");
        set("CLIENT_SERVICE_HOST=a API_SERVICE_PORT_API=1 JAVA_OPTS=-ea NODES=x DATA_DIRECTORY=/x");
        assertThat(with(FILE).keysFromVariables()).isEmpty();
        assertThat(with(FILE).misspelt(environment.keySet()))
                .singleElement()
                .asString()
                .contains("RAFT_LOCK_DATA_DIRECTORY", "did you mean RAFT_LOCK_DATA_DIR?");
    }

    @ParameterizedTest
    @CsvSource({
        "ELECTON_TIMEOUT, ELECTION_TIMEOUT",
        "DTAA_DIR, DATA_DIR",
        "MEMBER, MEMBERS",
        "NODEID, NODE_ID"
    })
    void aTypoInTheFirstWordGetsAWarning(String typo, String intended) throws IOException {
        set(typo + "=x");
        assertThat(with(FILE).misspelt(environment.keySet()))
                .singleElement()
                .asString()
                .endsWith("did you mean RAFT_LOCK_" + intended + "?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SESSION_MIN_TTL=5 | RAFT_LOCK_SESSION_MIN_TTL: session.min-ttl: found "5"
                    MEMBERS=a:1,b:1   | RAFT_LOCK_MEMBERS: members: found "a:1", expected ID=RAFT/CLIENT
                    MEMBERS=n1=a/a:2  | RAFT_LOCK_MEMBERS: members[0].raft: found "a"
                    API_ADDRESS=a:2   | RAFT_LOCK_API_ADDRESS: api-address: found a:2, which this node already uses
                    ELECTION_TIMEOUT=299ms | RAFT_LOCK_ELECTION_TIMEOUT: election-timeout: found 299ms, expected a duration from 300ms to 3s
                    REDIS_MAX_TTL=25h | RAFT_LOCK_REDIS_MAX_TTL: redis.max-ttl: found 25h, expected
                    REDIS_DATABASES=0 | RAFT_LOCK_REDIS_DATABASES: redis.databases: found 0, expected
                    HISTORY_SIZE_MIB=1 | RAFT_LOCK_HISTORY_SIZE_MIB: history.size-mib: found 1, expected
                    METRICS_IGNORED_PREFIXES=,a | RAFT_LOCK_METRICS_IGNORED_PREFIXES: metrics.ignored-prefixes[0]: found nothing
                    API_HOSTS=a,b:80  | RAFT_LOCK_API_HOSTS: api-hosts[1]: found host "b:80"
                    LOG_LEVEL=loud    | RAFT_LOCK_LOG_LEVEL: log-level: found "loud", expected error, warn
                    """)
    void aWrongValueIsNamedWithItsVariable(String variable, String message) {
        set(variable);
        assertThatThrownBy(() -> with(FILE).node()).hasMessageStartingWith(message);
    }

    @Test
    void withoutAFileWhatIsMissingIsNamed() {
        assertThatThrownBy(withoutFile()::node).hasMessageStartingWith("--config: missing");
        set("NODE_ID=n1");
        assertThatThrownBy(withoutFile()::node)
                .hasMessageStartingWith("RAFT_LOCK_DATA_DIR: data-dir: missing");
    }

    @Test
    void anApiThatOthersReachIsAnExposure() {
        set("NODE_ID=n1 DATA_DIR=/data MEMBERS=n1=127.0.0.1:1/127.0.0.1:2");
        assertThat(withoutFile().node().needsProtection()).isFalse();
        set("API_ADDRESS=0.0.0.0:3");
        assertThat(withoutFile().node().needsProtection()).isTrue();
    }

    @Test
    void onlyAFormatThatThisVersionCanWriteIsHeld() throws IOException {
        assertThat(with(FILE + "hold-format: 6\n").node().formatLimit()).isEqualTo(8);
        assertThat(with(FILE).node().formatLimit()).isEqualTo(Formats.NEWEST);
        for (int wrong : new int[] {5, Formats.NEWEST + 1}) {
            assertThatThrownBy(with(FILE + "hold-format: " + wrong + "\n")::node)
                    .hasMessageContaining("hold-format: found " + wrong);
        }
    }

    @Test
    void anErrorAboutASectionNamesTheSourcesOfItsKeys() throws IOException {
        ConfigException error = new ConfigException("tls", "wrong key");
        set("TLS_KEY=other.key");

        assertThat(with(FILE + "tls: {certificate: n1.pem}").withSource(error))
                .hasMessage("RAFT_LOCK_TLS_KEY, %s: tls: wrong key", folder.resolve("node.yaml"));
        assertThat(with(FILE).withSource(error)).hasMessage("RAFT_LOCK_TLS_KEY: tls: wrong key");
        assertThat(withoutFile().withSource(error)).hasMessage("RAFT_LOCK_TLS_KEY: tls: wrong key");
    }
}
