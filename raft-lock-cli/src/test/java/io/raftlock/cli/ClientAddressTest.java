package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.TestNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class ClientAddressTest {
    @TempDir private Path folder;

    @Test
    void aTypoInAnUpdateIsReportedAndStopsNoClient() throws Exception {
        String typo = TestPorts.unusedAddress();
        try (LocalCluster nodes = LocalCluster.in(folder).nodes(3).start()) {
            String warning =
                    "n2 has the client address %s in its configuration, but the cluster sends clients to %s"
                            .formatted(nodes.clientAddress(1), typo);
            Await.until(
                    "n2 leads",
                    Patience.LONG,
                    () -> CapturedProgram.operating(nodes).run("transfer", "n2") == 0);
            Await.until(
                    "n2 is updated",
                    Patience.LONG,
                    () ->
                            CapturedProgram.operating(nodes)
                                            .run("members", "update", "n2", "--client", typo)
                                    == 0);
            awaitOutput(nodes, 0, "degraded: " + warning, "status");
            awaitOutput(nodes, 2, warning, "transfer", "n2");
            try (RaftLockClient client = TestNodes.client(nodes.clientAddress(0)).build();
                    LockGrant grant = client.lock("a").acquire()) {
                assertThat(grant.isHeld()).isTrue();
            }
        }
    }

    private static void awaitOutput(
            LocalCluster nodes, int exitCode, String text, String... command) {
        Await.until(
                command[0] + " says: " + text,
                Patience.LONG,
                () -> {
                    CapturedProgram program = CapturedProgram.operating(nodes);
                    return program.run(command) == exitCode
                            && (program.out() + program.err()).contains(text);
                });
    }
}
