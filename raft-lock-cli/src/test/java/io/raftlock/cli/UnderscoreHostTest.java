package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Needs a node in a JVM of its own, since the JDK reads its TLS settings only once. */
class UnderscoreHostTest {
    @Test
    void commandsAndHttpClientsReachTheNodeOverTls(@TempDir Path root) throws IOException {
        Installation installed = Installation.in(root, "");
        assumeFalse(installed.run("command -v curl || true").isEmpty(), "needs curl");
        int adminPort = TestPorts.unused();
        Files.writeString(
                root.resolve("node.yaml"),
                """
                node-id: n1
                bootstrap: true
                data-dir: data
                admin-address: stack_lock:%d
                tls: {certificate: tls/n1.pem, key: tls/n1.key, authority: tls/ca.pem}
                members: [{id: n1, raft: 'stack_lock:%d', client: 'stack_lock:%d'}]
                """
                        .formatted(adminPort, TestPorts.unused(), TestPorts.unused()));
        String script =
                """
                set -e
                echo "127.0.0.1 stack_lock localhost $HOSTNAME" >hosts
                export JAVA_TOOL_OPTIONS="-Djdk.net.hosts.file=hosts -XX:TieredStopAtLevel=1"
                raft-lock certs --out tls n1=stack_lock
                raft-lock server --config node.yaml &
                trap "kill -9 $!; wait" EXIT
                raft-lock status --config node.yaml --wait 50s
                curl -sS --noproxy '*' --cacert tls/ca.pem --connect-to ::127.0.0.1 https://stack_lock:%d/metrics
                """
                        .formatted(adminPort);

        assertThat(installed.run(script))
                .containsPattern("n1 +stack_lock:\\d+ +LEADER .* \\d{4}-\\S+Z\n")
                .contains("# TYPE raftlock_");
    }
}
