package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockException;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.raft.storage.OpenFiles;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Files are deleted under running nodes. {@link LocalCluster} fails a test if a node exits. */
class DeletedFilesTest {
    @TempDir Path folder;

    /** Returns the paths in the node's data directory that match a pattern. */
    private static List<Path> find(LocalCluster cluster, int node, String pattern)
            throws IOException {
        Path data = cluster.config(node).dataDir();
        return Folders.walk(data).stream()
                .filter(path -> data.relativize(path).toString().matches(pattern))
                .toList();
    }

    private static void delete(LocalCluster cluster, int node, String pattern) throws IOException {
        List<Path> paths = find(cluster, node, pattern);
        assertThat(paths).isNotEmpty();
        for (Path path : paths) {
            Await.until("it is deleted", Patience.LONG, () -> tryDelete(path));
        }
    }

    /** The node may replace a file in a directory before it notices that others are gone. */
    private static boolean tryDelete(Path path) {
        try {
            Folders.delete(path);
            return true;
        } catch (IOException changedMeanwhile) {
            return false;
        }
    }

    private static void awaitLoss(LocalCluster cluster, int node) {
        Await.until(
                "the node notices", Patience.LONG, () -> cluster.health(node).contains("has lost"));
        assertThat(cluster.isServing(node)).isFalse();
    }

    private static void restartAll(LocalCluster cluster) {
        cluster.running().forEach(cluster::abort);
        cluster.heal();
    }

    @Test
    void aCleanUpJobThatDeletesAllLogFilesCostsNoLock() throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).nodes(3).start();
                LogLines log = new LogLines(OpenFiles.class)) {
            RaftLockClient holder = cluster.client("holder");
            LockGrant before = holder.lock("before").acquire();
            for (int node : cluster.running()) {
                delete(cluster, node, ".*\\.log|.*LOG.*|history|lock|.*OPTIONS.*|meta/log-floor");
            }
            Await.until("all warn", Patience.LONG, () -> log.lines().size() == 3);
            assertThat(log.lines()).allMatch(line -> line.contains("nothing is lost"));
            LockGrant after = holder.lock("after").acquire();
            assertThat(CapturedProgram.operating(cluster).run("check", "n1", "--wait", "60s"))
                    .isZero();

            restartAll(cluster);
            RaftLockClient other = cluster.client("other");
            assertThat(other.lock("before").tryLock()).isFalse();
            assertThat(other.lock("after").tryLock()).isFalse();
            assertThat(other.lock("new").acquire().token())
                    .isGreaterThan(after.token())
                    .isGreaterThan(before.token());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "log/.*\\.sst", "log/MANIFEST.*", "meta/vote", "membership"})
    void aNodeThatLosesAFileStaysUpButNoLongerCounts(String pattern) throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).nodes(3).start()) {
            // The restart writes tables.
            restartAll(cluster);
            RaftLockClient client = cluster.client("holder");
            LockGrant held = client.lock("held").acquire();
            int lost = cluster.leader();
            delete(cluster, lost, pattern);
            awaitLoss(cluster, lost);

            client.lock("next").acquire();
            assertThat(held.isHeld()).isTrue();
            for (int node : cluster.running()) {
                CapturedProgram check = CapturedProgram.operating(cluster);
                assertThat(check.run("check", LocalCluster.id(node)))
                        .isEqualTo(ExitCode.NOT_REDUNDANT);
                assertThat(check.err()).containsAnyOf("has lost its files", "has applied");
            }
            CapturedProgram status = CapturedProgram.operating(cluster);
            status.run("status");
            assertThat(status.out()).contains("DATA-LOST", "Files were deleted");

            // It is asked first, but the leader has the newer state.
            CapturedProgram backup =
                    CapturedProgram.operating(cluster)
                            .with(
                                    "RAFT_LOCK_ENDPOINTS",
                                    cluster.clientAddress(lost)
                                            + ","
                                            + String.join(",", cluster.endpoints()));
            assertThat(backup.run("backup", folder.resolve("backup").toString())).isZero();
            assertThat(backup.out()).contains("2 locks");

            cluster.abort((lost + 1) % 3);
            assertThatThrownBy(() -> client.ping(Duration.ofSeconds(3)))
                    .isInstanceOf(LockException.class);
        }
    }

    @Test
    void aClusterWithoutDataDirectoriesGrantsNothingButCanBeBackedUpAndRestored()
            throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).nodes(3).start()) {
            RaftLockClient client = cluster.client("holder");
            client.lock("held").acquire();
            for (int node : cluster.running()) {
                delete(cluster, node, "");
            }
            cluster.running().forEach(node -> awaitLoss(cluster, node));
            assertThatThrownBy(() -> client.ping(Duration.ofSeconds(1)))
                    .isInstanceOf(LockException.class);
            CapturedProgram operator = CapturedProgram.operating(cluster);
            assertThat(operator.run("check", "n1")).isEqualTo(ExitCode.NO_LEADER);

            String file = folder.resolve("backup").toString();
            assertThat(operator.run("backup", file)).as(operator.err()).isZero();
            assertThat(operator.err()).contains("comes from the memory of n");
            assertThat(operator.out()).contains("1 locks");
            cluster.running().forEach(cluster::stop);
            assertThat(cluster.config(0).dataDir()).doesNotExist();
            assertThat(
                            new CapturedProgram()
                                    .run(
                                            "restore",
                                            file,
                                            "--config",
                                            cluster.configFile(0).toString()))
                    .isZero();
        }
    }

    @Test
    void aUserWhoMayAdministerGetsTheBackupFromMemory() throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).start()) {
            CapturedProgram admin = CapturedProgram.operating(cluster);
            assertThat(admin.run("users", "add", "ops", "--admin")).isZero();
            Path secret =
                    Files.writeString(
                            folder.resolve("ops.secret"),
                            admin.out().lines().findFirst().orElseThrow());
            Path wrong = Files.writeString(folder.resolve("wrong.secret"), "not-the-secret-of-ops");
            assertThat(admin.run("users", "grant", "ops", "administer")).as(admin.err()).isZero();
            CapturedProgram adding = CapturedProgram.operating(cluster);
            assertThat(adding.run("users", "add", "billing")).isZero();
            Path billingSecret = Files.writeString(folder.resolve("billing.secret"), adding.out());
            delete(cluster, 0, "");
            awaitLoss(cluster, 0);

            CapturedProgram intruder = new CapturedProgram();
            CompletableFuture<Integer> refused = backUpAs("ops", intruder, cluster, wrong);
            CapturedProgram billing = new CapturedProgram();
            CompletableFuture<Integer> denied =
                    backUpAs("billing", billing, cluster, billingSecret);
            CapturedProgram ops = new CapturedProgram();
            assertThat(backUpAs("ops", ops, cluster, secret).join()).as(ops.err()).isZero();
            assertThat(refused.join()).isEqualTo(ExitCode.CANNOT_START);
            assertThat(intruder.err()).contains("authentication failed for the user \"ops\"");
            assertThat(denied.join()).isEqualTo(ExitCode.CANNOT_START);
            assertThat(billing.err()).contains("\"billing\" may not administer");
        }
    }

    private static CompletableFuture<Integer> backUpAs(
            String user, CapturedProgram program, LocalCluster cluster, Path secret) {
        return program.with("RAFT_LOCK_ENDPOINTS", cluster.clientAddress(0))
                .start(
                        "backup",
                        secret + ".backup",
                        "--user",
                        user,
                        "--secret-file",
                        secret.toString());
    }

    @Test
    void aRecoveryThatCanReadNothingSaysSoAndDoesNotLookAdvanced() throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).start()) {
            cluster.stop(0);
            String config = cluster.configFile(0).toString();
            // The log of a recovered cluster starts after its snapshot.
            assertThat(new CapturedProgram().run("recover", "--yes", "--config", config)).isZero();
            cluster.heal();
            cluster.stop(0);
            delete(cluster, 0, "snapshot/.*/state");

            CapturedProgram recover = new CapturedProgram();
            assertThat(recover.run("recover", "--yes", "--config", config)).isZero();
            assertThat(recover.out())
                    .contains("last entry  0 of term 0", "NONE of its state", "--grace");
        }
    }

    @Test
    void aDeletedSnapshotIsTakenAgainEvenInAnIdleCluster() throws IOException {
        try (LocalCluster cluster =
                LocalCluster.in(folder).settings("snapshot: {interval: 1s, margin: 50}").start()) {
            RaftLockClient client = cluster.client("holder");
            client.lock("held").acquire();
            Path snapshots = cluster.config(0).dataDir().resolve("snapshot");
            for (int round = 0; round < 60; round++) {
                client.lock("busy").acquire().release();
            }
            Await.until("a snapshot", Patience.LONG, () -> hasSnapshot(snapshots));
            delete(cluster, 0, "snapshot");
            Await.until("another snapshot", Patience.LONG, () -> hasSnapshot(snapshots));
            restartAll(cluster);
            assertThat(cluster.client("other").lock("held").tryLock()).isFalse();
        }
    }

    private static boolean hasSnapshot(Path snapshots) {
        String[] names = snapshots.toFile().list();
        return names != null && Stream.of(names).anyMatch(name -> name.startsWith("snapshot_"));
    }

    @Test
    void noLostOrDamagedFileOfTheHistoryKeepsANodeFromStarting() throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).start()) {
            LockGrant held = cluster.client("holder").lock("held").acquire();
            for (String pattern :
                    List.of("CURRENT", "MANIFEST.*", ".*\\.log", "OPTIONS.*", "IDENTITY")) {
                for (boolean isEmptied : List.of(false, true)) {
                    Await.until("the store is open", Patience.LONG, () -> hasHistory(cluster));
                    cluster.stop(0);
                    for (Path file : find(cluster, 0, "history/" + pattern)) {
                        Files.delete(file);
                        if (isEmptied) {
                            Files.createFile(file);
                        }
                    }
                    cluster.heal();
                }
            }
            assertThat(cluster.client("other").lock("held").tryLock()).isFalse();
            held.release();
        }
    }

    private static boolean hasHistory(LocalCluster cluster) {
        return CapturedProgram.operating(cluster).run("history", "held") == 0;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log/.*\\.log",
                "log/CURRENT",
                "log",
                "meta",
                "meta/vote",
                "membership",
                "identity"
            })
    void aDirectoryThatANodeRefusesIsRecoveredWithAWarning(String pattern) throws IOException {
        try (LocalCluster cluster = LocalCluster.in(folder).start()) {
            LockGrant before = cluster.client("holder").lock("held").acquire();
            before.release();
            cluster.closeClients();
            cluster.stop(0);
            delete(cluster, 0, pattern);
            assertThatThrownBy(cluster::heal).hasStackTraceContaining("raft-lock recover");

            CapturedProgram recover = new CapturedProgram();
            assertThat(
                            recover.run(
                                    "recover",
                                    "--yes",
                                    "--grace=" + Patience.SECONDS + "s",
                                    "--config",
                                    cluster.configFile(0).toString()))
                    .as(recover.err())
                    .isZero();
            assertThat(recover.out()).contains("Warning: this directory is damaged");
            cluster.heal();
            assertThat(cluster.health(0)).contains("leads");
        }
    }
}
