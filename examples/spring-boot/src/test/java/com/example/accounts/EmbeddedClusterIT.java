package com.example.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Three instances of the service that carry the cluster themselves. */
@Tag("long")
@Timeout(900)
class EmbeddedClusterIT {
    private static final int COUNT = 3;

    @TempDir Path folder;
    private final List<String> members = new ArrayList<>();
    private final String[] endpoints = new String[COUNT];
    private final List<ServiceProcess> instances = new CopyOnWriteArrayList<>();
    private DatabaseServer database;

    @BeforeEach
    void layOut() throws Exception {
        database = new DatabaseServer(folder);
        for (int i = 0; i < COUNT; i++) {
            String member = "--raft-lock.embedded.members[" + i + "].";
            endpoints[i] = "127.0.0.1:" + ServiceProcess.freePort();
            members.add(member + "id=n" + i);
            members.add(member + "raft=127.0.0.1:" + ServiceProcess.freePort());
            members.add(member + "client=" + endpoints[i]);
        }
    }

    private void startAll() throws Exception {
        for (int i = 0; i < COUNT; i++) {
            instances.add(start(i));
        }
        for (ServiceProcess instance : instances) {
            instance.awaitReady();
        }
    }

    @AfterEach
    void stopAll() throws Exception {
        for (ServiceProcess instance : instances) {
            instance.process().destroyForcibly().waitFor();
        }
        database.close();
    }

    private Path directory(int node) {
        return folder.resolve("n" + node);
    }

    private ServiceProcess start(int node) throws IOException {
        List<String> arguments = new ArrayList<>(members);
        arguments.add("--raft-lock.embedded.node-id=n" + node);
        arguments.add("--raft-lock.embedded.data-dir=" + directory(node));
        arguments.add("--raft-lock.embedded.options.bootstrap=true");
        arguments.add("--management.health.raft-lock-node.enabled=true");
        arguments.add("--spring.datasource.url=" + database.url());
        return ServiceProcess.start(folder, arguments);
    }

    @Test
    void restartingAnInstanceLosesNoLockAndNoDeposit() throws Exception {
        restartUnderLoad(1);
    }

    @Test
    void aRollingRestartLosesNoLockAndNoDeposit() throws Exception {
        restartUnderLoad(COUNT);
    }

    private void restartUnderLoad(int restarts) throws Exception {
        startAll();
        Deposits deposits = new Deposits(() -> instances);
        try (RaftLockClient client = RaftLockClient.builder().endpoints(endpoints).build();
                LockGrant kept = client.lock("kept").acquire();
                deposits) {
            deposits.await();
            for (int i = 0; i < restarts; i++) {
                instances.get(i).stop();
                deposits.await();
                instances.set(i, start(i));
                instances.get(i).awaitReady();
                deposits.await();
            }
            assertThat(kept.isHeld()).isTrue();
        }
        assertThat(database.query("SELECT balance FROM account WHERE id = 7"))
                .isBetween(deposits.confirmed(), deposits.tried());
    }

    @Test
    void anInstanceWhoseDiskIsFullGoesOnWithoutItsNode() throws Exception {
        Path small = Files.createDirectory(directory(1));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=60m", "tmpfs", small.toString()),
                "needs the right to mount a small disk");
        try {
            startAll();
            ServiceProcess full = instances.get(1);
            fill(small);
            try (RaftLockClient client = RaftLockClient.builder().endpoints(endpoints).build();
                    Deposits deposits = new Deposits(() -> List.of(full))) {
                // The node has some MiB of its log in reserve. The health includes the node's.
                while (full.isReady()) {
                    writeHalfAMebibyte(client);
                }
                deposits.await();
            }
            assertThat(full.process().isAlive()).isTrue();
        } finally {
            stopAll();
            run("umount", small.toString());
        }
    }

    private static void writeHalfAMebibyte(RaftLockClient client) {
        AcquireOptions large = AcquireOptions.defaults().metadata("x".repeat(1_024));
        IntStream.range(0, 512)
                .parallel()
                .forEach(i -> client.lock("large/" + i).acquire(large).release());
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    private static void fill(Path disk) {
        byte[] zeros = new byte[1 << 12];
        try (OutputStream out = Files.newOutputStream(disk.resolve("filling"))) {
            while (true) {
                out.write(zeros);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }
}
