package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A single node with the default {@code bootstrap}, restarted as a service manager would. */
class DataMarkerTest {
    /** "start" prints whether the node serves or waits, and kills it. */
    private static final String SERVICE =
            """
            set -e
            export RAFT_LOCK_RUNTIME_DIR=$PWD/run RAFT_LOCK_JAVA_OPTS=-XX:TieredStopAtLevel=1
            mkdir run
            start() {
                : >log
                raft-lock server --config node.yaml >log 2>&1 &
                for _ in $(seq 600); do
                    grep -qE 'leads term|finds no member' log && break
                    sleep 0.1
                done
                if grep -q 'finds no member' log; then echo waits; else
                    raft-lock status --config node.yaml --wait 60s >/dev/null && echo serves
                fi
                { kill -9 $!; wait $! || true; } 2>/dev/null
            }
            """;

    @TempDir private Path folder;

    private String asService(String script) throws IOException {
        Installation installed = Installation.in(folder, "");
        Files.writeString(
                folder.resolve("node.yaml"),
                """
                node-id: n1
                data-dir: data
                members: [{id: n1, raft: '%s', client: '%s'}]
                """
                        .formatted(TestPorts.unusedAddress(), TestPorts.unusedAddress()));
        return installed.run("unset RAFT_LOCK_ENDPOINTS\n" + SERVICE + script);
    }

    @Test
    void aNewNodeThatLosesItsDataBootstrapsAgainOnlyOnceTheMarkerIsDeleted() throws IOException {
        String script =
                """
                start; rm -r data; start
                rm "$(grep -oP 'delete \\K\\S+had-data' log)"; start
                """;
        assertThat(asService(script).lines()).containsExactly("serves", "waits", "serves");
    }

    @Test
    void aRefusedStartKeepsANodeFromBootstrappingOnlyIfItHadData() throws IOException {
        String script =
                """
                refused() {
                    RAFT_LOCK_ADMIN_ADDRESS=203.0.113.77:1 raft-lock server --config node.yaml 2>log || echo $?
                }
                refused; start
                rm -f run/*; refused; rm -r data; start
                """;
        assertThat(asService(script).lines()).containsExactly("2", "serves", "2", "waits");
    }
}
