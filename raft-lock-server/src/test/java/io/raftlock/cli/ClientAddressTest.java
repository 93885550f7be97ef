package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

class ClientAddressTest {
    @TempDir private Path folder;

    @Test
    void aTypoInAnUpdateIsReportedAndStopsNoClient() throws Exception {
        List<String> addresses =
                List.of(
                        TestPorts.unusedAddress(),
                        TestPorts.unusedAddress(),
                        TestPorts.unusedAddress());
        String typo = TestPorts.unusedAddress();
        String warning =
                "n2 has the client address %s in its configuration, but the cluster sends clients to %s"
                        .formatted(addresses.get(1), typo);
        try (LocalNodes nodes = new LocalNodes(folder, addresses)) {
            Await.until(
                    "n2 leads", Patience.LONG, () -> nodes.operator().run("transfer", "n2") == 0);
            Await.until(
                    "n2 is updated",
                    Patience.LONG,
                    () -> nodes.operator().run("members", "update", "n2", "--client", typo) == 0);
            awaitOutput(nodes, 0, "degraded: " + warning, "status");
            awaitOutput(nodes, 2, warning, "transfer", "n2");
            try (RaftLockClient client = TestNodes.client(addresses.get(0)).build();
                    LockGrant grant = client.lock("a").acquire()) {
                assertThat(grant.isHeld()).isTrue();
            }
        }
    }

    private static void awaitOutput(
            LocalNodes nodes, int exitCode, String text, String... command) {
        Await.until(
                command[0] + " says: " + text,
                Patience.LONG,
                () -> {
                    CapturedProgram program = nodes.operator();
                    return program.run(command) == exitCode
                            && (program.out() + program.err()).contains(text);
                });
    }
}
