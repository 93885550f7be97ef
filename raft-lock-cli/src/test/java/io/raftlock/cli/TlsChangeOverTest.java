package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;
import io.raftlock.server.WireTap;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A running cluster changes over from no TLS to TLS alone, with the commands of operators. */
class TlsChangeOverTest {
    private static final int NODES = 3;

    /** Where the nodes listen. Others connect to 127.0.0.1, where the wire is tapped. */
    private static final String BEHIND_TAP = "127.0.0.2";

    @TempDir private Path folder;

    private final LoopbackPorts ports = new LoopbackPorts();
    private final List<Integer> raftPorts = new ArrayList<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<WireTap> raftTaps = new ArrayList<>();
    private final List<WireTap> clientTaps = new ArrayList<>();
    private final List<RaftLockServer> nodes = new ArrayList<>();

    @BeforeEach
    void startPlainNodes() throws Exception {
        for (int at = 0; at < NODES; at++) {
            raftPorts.add(ports.next());
            clientPorts.add(ports.next());
        }
        for (int at = 0; at < NODES; at++) {
            raftTaps.add(new WireTap(raftPorts.get(at), BEHIND_TAP));
            clientTaps.add(new WireTap(clientPorts.get(at), BEHIND_TAP));
        }
        List<Path> configs = new ArrayList<>();
        for (int at = 0; at < NODES; at++) {
            configs.add(config(at, ""));
        }
        nodes.addAll(TestNodes.startTogether(configs));
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(RaftLockServer::close);
        raftTaps.forEach(WireTap::close);
        clientTaps.forEach(WireTap::close);
    }

    private Path config(int at, String tls) throws IOException {
        StringBuilder yaml =
                new StringBuilder(
                        """
                        node-id: n%d
                        bootstrap: true
                        data-dir: data%d
                        raft-address: %s:%d
                        client-address: %s:%d
                        members:
                        """
                                .formatted(
                                        at + 1,
                                        at + 1,
                                        BEHIND_TAP,
                                        raftPorts.get(at),
                                        BEHIND_TAP,
                                        clientPorts.get(at)));
        for (int member = 0; member < NODES; member++) {
            yaml.append(
                    "  - {id: n%d, raft: \"127.0.0.1:%d\", client: \"127.0.0.1:%d\"}%n"
                            .formatted(member + 1, raftPorts.get(member), clientPorts.get(member)));
        }
        return Files.writeString(folder.resolve("n" + (at + 1) + ".yaml"), yaml + tls);
    }

    /** Restarts one node after the other, as the runbook says. */
    private void restartAllWith(String mode) throws IOException {
        for (int at = 0; at < NODES; at++) {
            String id = "n" + (at + 1);
            nodes.get(at).close();
            Path config =
                    config(
                            at,
                            """
                            tls:
                              certificate: tls/%s.pem
                              key: tls/%s.key
                              authority: tls/ca.pem
                              mode: %s
                            """
                                    .formatted(id, id, mode));
            nodes.set(at, TestNodes.start(config));
            run("check", id, "--config", config.toString(), "--wait", "120s");
        }
    }

    private static String run(String... command) {
        CapturedProgram program = new CapturedProgram();
        int exitCode = program.run(command);
        assertThat(exitCode).as(program.err() + program.out()).isZero();
        return program.out();
    }

    private RaftLockClient client(@Nullable TlsOptions tls) {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(
                                clientPorts.stream()
                                        .map(port -> "127.0.0.1:" + port)
                                        .toArray(String[]::new))
                        .sessionTtl(Duration.ofSeconds(60));
        return (tls == null ? builder : builder.tls(tls)).build();
    }

    @Test
    void noLockIsLostAndNoNameCanBeReadInTheEnd() throws Exception {
        Path tls = folder.resolve("tls");
        run(
                "certs",
                "--out",
                tls.toString(),
                "n1=127.0.0.1",
                "n2=127.0.0.1",
                "n3=127.0.0.1",
                "--client",
                "billing");
        TlsOptions options =
                TlsOptions.defaults()
                        .authority(tls.resolve("ca.pem"))
                        .certificate(tls.resolve("billing.pem"), tls.resolve("billing.key"));

        try (RaftLockClient encrypted = client(options)) {
            LockGrant second;
            try (RaftLockClient plain = client(null)) {
                LockGrant first = plain.lock("lock-in-the-clear").acquire();
                restartAllWith("optional");
                second = encrypted.lock("second-lock").acquire();
                assertThat(first.lost()).isNotDone();
                first.release();
            }
            assertThat(raftTaps).anyMatch(tap -> tap.hasSeen("lock-in-the-clear"));
            assertThat(clientTaps).anyMatch(tap -> tap.hasSeen("lock-in-the-clear"));

            restartAllWith("required");
            assertThat(second.lost()).isNotDone();
            try (LockGrant third = encrypted.lock("lock-under-seal").acquire()) {
                assertThat(third.token()).isNotNull();
                String config = folder.resolve("n2.yaml").toString();
                assertThat(run("holder", "lock-under-seal", "--config", config))
                        .contains("lock-under-seal");
            }
            second.release();
        }
        assertThat(raftTaps).noneMatch(tap -> tap.hasSeen("lock-under-seal"));
        assertThat(clientTaps).noneMatch(tap -> tap.hasSeen("lock-under-seal"));
    }
}
