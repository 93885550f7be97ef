package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.host.SourceTree;
import io.raftlock.io.HostPort;
import io.raftlock.io.UserFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class ConfigLoaderTest {
    private static final String VALID =
            """
            node-id: n1
            cluster: test
            data-dir: data
            raft-address: 0.0.0.0:7101
            client-address: 127.0.0.1:7401
            members:
              - {id: n1, raft: "127.0.0.1:7101", client: "127.0.0.1:7401"}
              - {id: n2, raft: "127.0.0.1:7102", client: "127.0.0.1:7402"}
              - {id: n3, raft: "127.0.0.1:7103", client: "127.0.0.1:7403"}
            session:
              min-ttl: 500ms
              max-ttl: 1h
            limits:
              connections: 100
              outstanding-commands: 1000
              low-disk-mib: 64
            snapshot:
              interval: 2s
              margin: 50
            """;

    private static final Map<String, String> ENVIRONMENT =
            Map.of("HOST", "lock1", "N", "1", "EMPTY", "");

    @TempDir private Path folder;

    @Test
    void everyKeyIsRead() throws IOException {
        NodeConfig config = load(VALID);

        assertThat(config.nodeId()).isEqualTo("n1");
        assertThat(config.cluster()).isEqualTo("test");
        assertThat(config.raftAddress()).isEqualTo(new HostPort("0.0.0.0", 7101));
        assertThat(config.clientAddress()).isEqualTo(new HostPort("127.0.0.1", 7401));
        assertThat(config.members()).hasSize(3);
        assertThat(config.self().raft()).hasToString("127.0.0.1:7101");
        assertThat(config.get(ConfigKeys.MIN_TTL)).isEqualTo(Duration.ofMillis(500));
        assertThat(config.get(ConfigKeys.MAX_TTL)).isEqualTo(Duration.ofHours(1));
        assertThat(limitsOf(config)).containsExactly(100, 1000, 64, Duration.ofSeconds(2), 50);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void whatIsLeftOutHasADefault() throws IOException {
        NodeConfig config =
                load(
                        """
                        node-id: n1
                        data-dir: /var/lib/raft-lock
                        members:
                          - {id: n1, raft: "h1:7101", client: "h1:7401"}
                        """);

        assertThat(config.cluster()).isEqualTo("raft-lock");
        assertThat(config.dataDir()).isEqualTo(Path.of("/var/lib/raft-lock"));
        assertThat(config.raftAddress()).hasToString("h1:7101");
        assertThat(config.clientAddress()).hasToString("h1:7401");
        assertThat(config.get(ConfigKeys.MIN_TTL)).hasSeconds(1);
        assertThat(config.get(ConfigKeys.MAX_TTL)).hasHours(1);
        assertThat(limitsOf(config))
                .containsExactly(10_000, 16_384, 256, Duration.ofMinutes(5), 1_000);
    }

    private static List<Object> limitsOf(NodeConfig config) {
        return List.of(
                config.get(ConfigKeys.CONNECTIONS),
                config.get(ConfigKeys.OUTSTANDING_COMMANDS),
                config.get(ConfigKeys.LOW_DISK_MIB),
                config.get(ConfigKeys.SNAPSHOT_INTERVAL),
                config.get(ConfigKeys.SNAPSHOT_MARGIN));
    }

    @Test
    void aGroupWithoutKeysIsLikeNone() throws IOException {
        String empty = VALID.replaceAll("(?s)session:.*limits:", "session:\nlimits:");

        assertThat(load(empty).get(ConfigKeys.MIN_TTL)).hasSeconds(1);
    }

    @Test
    void variablesOfTheEnvironmentStandForTheirValues() throws IOException {
        NodeConfig config =
                load(
                        VALID.replace("data-dir: data", "data-dir: /srv/${HOST}/${N}")
                                .replace("node-id: n1", "node-id: n${N}")
                                .replace("127.0.0.1:7401", "${HOST}:740${N}")
                                .replace("margin: 50", "margin: ${N}0"));

        assertThat(config.dataDir()).isEqualTo(Path.of("/srv/lock1/1"));
        assertThat(config.clientAddress()).hasToString("lock1:7401");
        assertThat(config.self().client()).hasToString("lock1:7401");
        assertThat(config.get(ConfigKeys.SNAPSHOT_MARGIN)).isEqualTo(10);
    }

    @Test
    void whoAsksForTheMembersNeedsNoEnvironment() throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, VALID.replace("data-dir: data", "data-dir: ${NOT_SET_HERE}"));

        assertThat(ConfigLoader.loadMembers(file)).hasSize(3);
    }

    @Test
    void blanksAroundValuesAreNoPartOfThem() throws IOException {
        NodeConfig config =
                load(
                        VALID.replace("node-id: n1", "node-id: \" n1\u00a0\"")
                                .replace("cluster: test", "cluster: 'test '")
                                .replace("margin: 50", "margin: '50 '"));

        assertThat(config.nodeId()).isEqualTo("n1");
        assertThat(config.cluster()).isEqualTo("test");
        assertThat(config.get(ConfigKeys.SNAPSHOT_MARGIN)).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkSaysWhatTheTextIsIn(String charset) throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, "\uFEFF" + VALID.replace("\n", "\r\n"), Charset.forName(charset));

        assertThat(ConfigLoader.load(file).nodeId()).isEqualTo("n1");
    }

    @Test
    void aRelativeDataDirectoryStartsAtTheFile() throws IOException {
        assertThat(load(VALID).dataDir()).isEqualTo(folder.resolve("data").toAbsolutePath());
    }

    @Test
    void filesForTlsAreRelativeToTheConfiguration() throws IOException {
        String tls = "tls: {certificate: tls/n1.pem, key: /etc/n1.key, authority: tls/ca.pem}\n";
        NodeConfig.Tls expected =
                new NodeConfig.Tls(
                        folder.resolve("tls/n1.pem"),
                        Path.of("/etc/n1.key"),
                        folder.resolve("tls/ca.pem"),
                        NodeConfig.Tls.Mode.REQUIRED);

        assertThat(load(VALID + tls).tls()).contains(expected);
        assertThat(ConfigLoader.loadTls(folder.resolve("node.yaml"))).contains(expected);
        assertThat(load(VALID).tls()).isEmpty();
    }

    @Test
    void theReadyConfigurationsAreValid() {
        for (int node = 1; node <= 3; node++) {
            Path file = SourceTree.file("config/node" + node + ".yaml");
            NodeConfig config = ConfigLoader.of(file).node();

            assertThat(config.nodeId()).isEqualTo("n" + node);
            assertThat(config.self().raft().port()).isEqualTo(7100 + node);
            assertThat(config.self().client().port()).isEqualTo(7400 + node);
            assertThat(config.warnings()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void aNumberOfMembersThatIsSeldomMeantIsWarnedOf(int count) throws IOException {
        StringBuilder yaml = new StringBuilder("node-id: n1\ndata-dir: d\nmembers:\n");
        for (int at = 1; at <= count; at++) {
            yaml.append(
                    "  - {id: n%d, raft: \"h%d:1\", client: \"h%d:2\"}%n".formatted(at, at, at));
        }

        assertThat(load(yaml.toString()).warnings())
                .singleElement()
                .asString()
                .contains("cluster of " + count + " member")
                .contains("use 3 or 5 members");
    }

    @Test
    void tooManyMembersAreRefused() {
        StringBuilder yaml = new StringBuilder("node-id: n1\ndata-dir: d\nmembers:\n");
        for (int at = 1; at <= 10; at++) {
            yaml.append(
                    "  - {id: n%d, raft: \"h%d:1\", client: \"h%d:2\"}%n".formatted(at, at, at));
        }

        assertRefused(
                yaml.toString(),
                ":3: members: found 10 members, expected 1 to 9, preferably 3 or 5");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # text in the file        | its replacement              | message, after the name of the file
                    node-id: n1              | nodeid: n1                   | :1: nodeid: unknown key, expected one of admin-address, admin-secret, api-address, api-hosts, bootstrap, client-address, cluster, data-dir, election-timeout, history, hold-format, insecure, limits, log-level, members, metrics, node-id, raft-address, redis, redis-address, session, snapshot, tls
                    min-ttl: 500ms           | ttl: 500ms                   | :11: session.ttl: unknown key, expected one of max-ttl, min-ttl
                    '{id: n2,'               | '{name: x, id: n2,'          | :8: members[1].name: unknown key, expected one of client, id, raft
                    cluster: test            | 'redis.max-ttl: 30s'         | :2: redis.max-ttl: unknown key, expected nested keys: write "redis: {max-ttl: VALUE}"
                    cluster: test            | node-id: n2                  | :2: node-id: found this key a second time
                    node-id: n1              | cluster2: 1                  | unknown key
                    node-id: n1              | 'node-id:'                   | :1: node-id: missing, expected the id of one of the members
                    data-dir: data           | '# none'                     | : data-dir: missing, expected a directory used only by this node
                    data-dir: data           | data-dir: ~/data             | :3: data-dir: found "~/data", expected a path without ~, such as /home/me/data
                    node-id: n1              | node-id: n9                  | :1: node-id: found "n9", expected the id of one of the members, which are n1, n2, n3
                    node-id: n1              | 'node-id: a b'               | :1: node-id: found "a b", expected 1 to 64 letters
                    node-id: n1              | 'node-id: [n1]'              | :1: node-id: expected a single value, not a list or nested keys
                    raft-address: 0.0.0.0    | 'raft-address: [::1]'        | :4: raft-address: expected a single value, not a list or nested keys; an IPv6 address must be quoted, as in "[::1]:7101"
                    '"127.0.0.1:7102"'       | '[::1]:7102'                 | :8: members[1].raft: expected a single value, not a list or nested keys; an IPv6 address must be quoted
                    cluster: test            | 'cluster: 1st'               | :2: cluster: found "1st", expected a letter and then letters
                    '{id: n2,'               | '{id: n1,'                   | :8: members[1].id: found "n1" a second time
                    127.0.0.1:7102           | 127.0.0.1:7101               | :8: members[1].raft: found 127.0.0.1:7101 a second time
                    127.0.0.1:7402           | 127.0.0.1:7101               | :8: members[1].client: found 127.0.0.1:7101 a second time
                    127.0.0.1:7402           | 0.0.0.0:7402                 | :8: members[1].client: found 0.0.0.0:7402, expected an address that others can connect to: to listen on all interfaces set client-address instead
                    127.0.0.1:7102           | 127.0.0.1                    | :8: members[1].raft: found "127.0.0.1", expected host:port such as 127.0.0.1:7101
                    127.0.0.1:7102           | 127.0.0.1:http               | :8: members[1].raft: found "127.0.0.1:http", expected host:port
                    127.0.0.1:7102           | 127.0.0.1:65536              | :8: members[1].raft: found port 65536, expected a port from 1 to 65535
                    127.0.0.1:7102           | 127.0.0.1:0                  | :8: members[1].raft: found port 0, expected a port from 1 to 65535
                    127.0.0.1:7102           | 127.0.0.1:123456             | :8: members[1].raft: found port 123456, expected a port from 1 to 65535
                    127.0.0.1:7102           | '::1:7102'                   | :8: members[1].raft: found "::1:7102", expected host:port
                    raft-address: 0.0.0.0    | 'raft-address: a/b'          | :4: raft-address: found "a/b:7101", expected host:port
                    raft-address: 0.0.0.0:7101 | raft-address: 0.0.0.0:7102 | :4: raft-address: found port 7102, expected 7101
                    client-address: 127.0.0.1:7401 | 'admin-address: 127.0.0.1:7401' | :5: admin-address: found 127.0.0.1:7401, which this node already uses
                    client-address: 127.0.0.1:7401 | 'client-address: 0.0.0.0:7101' | :5: client-address: found 0.0.0.0:7101, which this node already uses
                    min-ttl: 500ms           | min-ttl: 2                   | :11: session.min-ttl: found "2", expected a duration such as 500ms, 2s, 10m or 1h
                    min-ttl: 500ms           | min-ttl: 499ms               | :11: session.min-ttl: found 499ms, expected a duration from 500ms to 24h
                    max-ttl: 1h              | max-ttl: 25h                 | :12: session.max-ttl: found 25h, expected a duration from 500ms to 24h
                    min-ttl: 500ms           | min-ttl: 2h                  | :11: session.min-ttl: found 2h, expected no more than session.max-ttl, which is 1h
                    connections: 100         | connections: many            | :14: limits.connections: found "many", expected a whole number
                    connections: 100         | connections: 0               | :14: limits.connections: found 0, expected a number from 1 to 100000
                    outstanding-commands: 1000 | outstanding-commands: 65537 | :15: limits.outstanding-commands: found 65537, expected a number from 1 to 65536
                    low-disk-mib: 64         | low-disk-mib: 1GB            | :16: limits.low-disk-mib: found "1GB", expected a whole number
                    low-disk-mib: 64         | low-disk-mib: 1048577        | :16: limits.low-disk-mib: found 1048577, expected a number from 0 to 1048576
                    interval: 2s             | interval: 1500ms             | :18: snapshot.interval: found 1500ms, expected whole seconds
                    interval: 2s             | interval: 0s                 | :18: snapshot.interval: found 0ms, expected a duration from 1s to 24h
                    margin: 50               | margin: -1                   | :19: snapshot.margin: found "-1", expected a whole number
                    margin: 50               | margin: 999999999            | :19: snapshot.margin: found 999999999, expected a number from 0 to 100000000
                    'session:'               | 'session: 5'                 | :10: session: expected nested keys
                    cluster: test            | cluster: null                | :2: cluster: found null, expected a value: set one, or remove the key
                    cluster: test            | 'cluster: *prod'             | :2: cluster: YAML would shorten this unquoted value
                    cluster: test            | 'cluster: !new prod'         | :2: cluster: YAML would shorten this unquoted value
                    cluster: test            | 'metrics: {ignored-prefixes: [a, ~]}' | :2: metrics.ignored-prefixes[1]: found
                    cluster: test            | cluster: ~                   | :2: cluster: found null, expected a value
                    node-id: n1              | node-id:n1                   | :1: node-id: found no space after the colon, expected "node-id: n1"
                    cluster: test            | 'insecure: yes'              | :2: insecure: found "yes", expected true or false
                    cluster: test            | 'tls: {key: k.pem}'          | :2: tls.certificate: missing, expected a PEM file with the certificate of this node
                    cluster: test            | 'tls: {certificate: c, key: k, authority: a, mode: off}' | :2: tls.mode: found "off", expected required or optional
                    margin: 50               | margin:50                    | :19: margin: found no space after the colon, expected "margin: 50"
                    cluster: test            | 'redis: {databases:2}'       | :2: databases: found no space after the colon, expected "databases: 2"
                    '{id: n2,'               | '{id:n2,'                    | :8: id: found no space after the colon, expected "id: n2"
                    data-dir: data           | 'data-dir: "data "'          | :3: data-dir: found "data ", expected a path without surrounding spaces
                    data-dir: data           | data-dir: ${DATA_DIR}/a      | :3: data-dir: found ${DATA_DIR}, but the environment variable DATA_DIR is not set: set it for this process, or write the value
                    data-dir: data           | data-dir: ${EMPTY}/a         | :3: data-dir: found ${EMPTY}, but the environment variable EMPTY is not set
                    data-dir: data           | data-dir: $HOST/a            | :3: data-dir: found $HOST, expected an environment variable as in ${NAME}
                    data-dir: data           | 'data-dir: ${HOST:-a}/a'     | :3: data-dir: found ${HOST:-a}, expected an environment variable
                    data-dir: data           | data-dir: “data”             | :3: data-dir: found “data”, expected straight double quotes (") or none
                    """)
    void aWrongKeyOrValueIsNamedWithItsLine(String from, String to, String message) {
        assertThat(VALID).contains(from);

        assertRefused(VALID.replace(from, to), message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    'members:'               | members: missing, expected a list of all nodes with id, raft and client
                    'members: []'            | members: missing, expected a list
                    'members: n1'            | members: expected a list, each entry after a dash
                    'members: [n1]'          | members[0]: expected nested keys
                    'members: [~]'           | members[0]: found nothing, expected id, raft and client
                    'members: [{id: n1, raft: "[fe80::1%eth0]:1", client: "h:2"}]' | members[0].raft: found "[fe80::1%eth0]:1", expected an address without a machine-specific interface name
                    'members: [{id: n1, raft: "h:1"}]' | members[0].client: missing, expected host:port
                    """)
    void aWrongListOfMembersIsNamed(String members, String message) {
        assertRefused("node-id: n1\ndata-dir: d\n" + members + "\n", ":3: " + message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n\n", "# nothing\n  # here\n", "---\n", "~\n"})
    void anEmptyFileIsNamed(String text) {
        assertRefused(text, "has no keys, expected at least node-id, data-dir and members");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-id: [n1\n", "\tnode-id: n1\n", "node-id: 'n1\n", "a: &a [*a]\n"})
    void whatIsNoYamlIsRefusedInOneLine(String text) {
        assertRefused(text, folder.resolve("node.yaml").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\tnode-id: n1\n", "```yaml\nnode-id: n1\n```\n", "node-id: @n1\n"})
    void aCharacterThatStartsNothingInYamlIsExplained(String text) {
        assertRefused(text, ":1: found a tab, or text that starts with `, @ or %: indent with");
    }

    @ParameterizedTest
    @ValueSource(strings = {"- n1\n", "just words\n", "5\n"})
    void whatHasNoKeysIsRefused(String text) {
        assertRefused(text, ":1: expected nested keys");
    }

    /** As a template writes it if its variable is not set. */
    @ParameterizedTest
    @ValueSource(strings = {"hold-format:", "admin-secret:", "api-address:"})
    void aKeyWithoutAValueDoesNotFallBackOnItsDefault(String line) throws IOException {
        assertRefused(VALID + line + "\n", line.substring(0, line.indexOf(':')) + ": found");
    }

    @Test
    void theLongestListAndValueThatFitAreRead() throws IOException {
        String hosts =
                IntStream.range(0, 70_000)
                        .mapToObj(at -> "- h" + at + "\n")
                        .collect(Collectors.joining());

        assertThat(load(VALID + "api-hosts:\n" + hosts).get(ConfigKeys.API_HOSTS)).hasSize(70_000);
        assertRefused(
                VALID + "admin-secret: 'a" + " ".repeat(1_000_000) + "b'",
                "found 1000002 characters");
    }

    @Test
    void aSecondDocumentIsRefused() {
        assertRefused(VALID + "---\nnode-id: n2\n", "found a second document, expected one");
    }

    @Test
    void aMissingFileIsNamed() {
        Path missing = folder.resolve("missing.yaml");

        assertThatThrownBy(() -> ConfigLoader.load(missing))
                .isInstanceOf(ConfigException.class)
                .hasMessage("%s: does not exist", missing);
    }

    @Test
    void aDirectoryIsNamed() {
        assertThatThrownBy(() -> ConfigLoader.load(folder))
                .isInstanceOf(ConfigException.class)
                .hasMessage("%s: is a directory, expected a file", folder);
    }

    @Test
    void anUnreadableFileIsNamed() {
        // Root may read any file, but not a loop of links.
        Path loop = folder.resolve("loop.yaml");
        try {
            Files.createSymbolicLink(loop, loop);
        } catch (IOException | UnsupportedOperationException noLinks) {
            return;
        }

        assertThatThrownBy(() -> ConfigLoader.load(loop))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(loop + ": cannot be read (")
                .hasMessageContaining("symbolic link");
        // Root could read any file.
        assertThat(UserFile.problem(loop, new AccessDeniedException(loop.toString())))
                .endsWith("also on its directory");
    }

    @Test
    void aFileThatIsNoTextIsNamed() throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.write(file, new byte[] {(byte) 0xC3, (byte) 0x28});

        assertThatThrownBy(() -> ConfigLoader.load(file))
                .isInstanceOf(ConfigException.class)
                .hasMessage("%s: is not UTF-8 text: save it as UTF-8, or check the path", file);
    }

    @Test
    void aHugeFileIsNotRead() throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.write(file, new byte[(1 << 20) + 1]);

        assertThatThrownBy(() -> ConfigLoader.load(file))
                .isInstanceOf(ConfigException.class)
                .hasMessage("%s: is larger than 1 MiB: check the path", file);
    }

    private void assertRefused(String yaml, String message) {
        assertThatThrownBy(() -> load(yaml))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(folder.resolve("node.yaml") + ":")
                .hasMessageContaining(message)
                .message()
                .doesNotContain("\n");
    }

    private NodeConfig load(String yaml) throws IOException {
        Path file = folder.resolve("node.yaml");
        Files.writeString(file, yaml);
        return new ConfigLoader(file, ENVIRONMENT::get).node();
    }
}
