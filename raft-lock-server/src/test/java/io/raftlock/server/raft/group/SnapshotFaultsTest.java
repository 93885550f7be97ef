package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.SnapshotFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Snapshots that cannot be written, and snapshots that are damaged. */
class SnapshotFaultsTest {
    private static final Path FULL = Path.of("/dev/full");

    @TempDir Path root;

    // -- snapshots that cannot be written

    @Test
    void aSnapshotThatFailsOnTheApplyThreadDoesNotPreventTheNext() throws Exception {
        firstFailsAndSecondDoesNot(
                group -> {
                    throw new RejectedExecutionException("as the test wants");
                });
    }

    @Test
    void aSnapshotThatFailsInItsWriterDoesNotPreventTheNext() throws Exception {
        firstFailsAndSecondDoesNot(
                group -> Files.createDirectories(draft(group).resolve(SnapshotFile.NAME)));
    }

    @Test
    void aSnapshotThatFailsOnAFullDiskDoesNotPreventTheNext() throws Exception {
        assumeTrue(Files.isWritable(FULL), "needs /dev/full, where nothing can be written");
        firstFailsAndSecondDoesNot(group -> hasNoRoomFor(SnapshotFile.NAME, group));
    }

    /** The engine writes this file last. */
    @Test
    void aSnapshotWhoseFileListDoesNotFitOnTheDiskDoesNotStopTheNode() throws Exception {
        assumeTrue(Files.isWritable(FULL), "needs /dev/full, where nothing can be written");
        firstFailsAndSecondDoesNot(group -> hasNoRoomFor("__raft_snapshot_meta.tmp", group));
    }

    private static void hasNoRoomFor(String file, TestGroup group) throws IOException {
        Files.createDirectories(draft(group));
        Files.createSymbolicLink(draft(group).resolve(file), FULL);
    }

    private static Path draft(TestGroup group) {
        return group.data("n1").resolve("snapshot/temp");
    }

    @Test
    void aSnapshotForWhichNotEvenADirectoryCanBeMadeDoesNotEndTheNode() throws Exception {
        try (TestGroup group = TestGroup.started(root, 1)) {
            group.openSession();
            Path snapshots = group.data("n1").resolve("snapshot");
            Path aside = group.data("n1").resolve("aside");
            Files.move(snapshots, aside);
            Files.createFile(snapshots);
            assertThat(group.takeSnapshot("n1")).isFalse();
            Files.delete(snapshots);
            Files.move(aside, snapshots);
            assertThat(group.takeSnapshot("n1")).isTrue();
            assertThat(group.fatal).isEmpty();
        }
    }

    private interface Fault {
        void strike(TestGroup group) throws IOException;
    }

    private void firstFailsAndSecondDoesNot(Fault fault) throws Exception {
        try (TestGroup group = new TestGroup(root, 1)) {
            AtomicInteger snapshots = new AtomicInteger();
            group.start(
                    "n1",
                    group.node(
                            "n1",
                            new InPlace(
                                    () -> {
                                        if (snapshots.incrementAndGet() == 1) {
                                            fault.strike(group);
                                        }
                                    })));
            group.openSession();
            assertThat(group.takeSnapshot("n1")).isFalse();
            assertThat(snapshots.get()).isEqualTo(1);
            group.openSession();
            assertThat(group.takeSnapshot("n1")).isTrue();
            String before = TestGroup.digest(group.leader());
            group.halt("n1");
            group.start("n1");
            assertThat(TestGroup.digest(group.leader())).isEqualTo(before);
            assertThat(group.fatal).isEmpty();
        }
    }

    private interface Before {
        void run() throws IOException;
    }

    /** Runs each task on the submitting thread, after another action. */
    private static final class InPlace extends AbstractExecutorService {
        private final Before before;

        InPlace(Before before) {
            this.before = before;
        }

        @Override
        public void execute(Runnable task) {
            try {
                before.run();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }

    // -- damaged snapshots

    @Test
    void aDamagedSnapshotIsNotLoaded() throws Exception {
        try (TestGroup group = TestGroup.started(root, 1)) {
            group.openSession();
            assertThat(group.takeSnapshot("n1")).isTrue();
            group.stop("n1");
            Path file = state(group, "n1");
            StoredFiles.flipBit(file, Files.size(file) / 2);
            assertThatThrownBy(() -> group.start("n1"))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContainingAll(
                            file.toString(), "is damaged", "the checksum does not match")
                    .hasMessageContaining("Rebuild a node");
            assertThat(group.fatal).isEmpty();
            StoredFiles.flipBit(file, Files.size(file) / 2);
            group.start("n1");
        }
    }

    @Test
    void aDamagedSnapshotFromALeaderIsNotTakenAndTheNextOneIs() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            SessionId session = group.openSession();
            group.awaitEqualStates();
            String down = group.follower();
            assertThat(group.takeSnapshot(down)).isTrue();
            String before = TestGroup.digest(group.nodes.get(down));
            group.halt(down);
            leaveBehind(group, session);
            for (String id : group.nodes.keySet()) {
                Path file = state(group, id);
                StoredFiles.flipBit(file, Files.size(file) / 2);
            }
            long position = positionOfState(group, down);

            RaftGroup behind = group.start(down);
            awaitRejected(group, down);
            assertThat(TestGroup.digest(behind)).as("keeps what it has").isEqualTo(before);
            assertThat(positionOfState(group, down)).isEqualTo(position);
            group.halt(down);
            RaftGroup again = group.start(down);
            awaitRejected(group, down);
            assertThat(TestGroup.digest(again)).as("also after a restart").isEqualTo(before);
            assertThat(again.read(LockStateMachine::holdCount)).isZero();

            group.openSession();
            group.nodes.keySet().stream()
                    .filter(id -> !id.equals(down))
                    .forEach(id -> assertThat(group.takeSnapshot(id)).isTrue());
            group.awaitEqualStates();
            assertThat(group.fatal).isEmpty();
        }
    }

    @Test
    void aRunningNodeThatWasCutOffReceivesTheSnapshot() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            SessionId session = group.openSession();
            group.awaitEqualStates();
            String behind = group.follower();
            group.isolate(behind);
            RaftGroup running = group.nodes.remove(behind);
            try {
                leaveBehind(group, session);
            } finally {
                group.nodes.put(behind, running);
            }

            group.heal();

            group.awaitEqualStates();
            assertThat(state(group, behind)).as("an installed snapshot").exists();
            assertThat(group.fatal).isEmpty();
        }
    }

    /** Commits so many entries that a stopped node needs a snapshot to catch up. */
    private static void leaveBehind(TestGroup group, SessionId session) {
        for (int number = 1; number <= 20; number++) {
            group.perform(TestGroup.acquire(session, number, "l" + number));
            if (number % 10 == 0) {
                group.awaitEqualStates();
                group.nodes.keySet().forEach(id -> assertThat(group.takeSnapshot(id)).isTrue());
            }
        }
    }

    /** Waits until the node has received a snapshot and deleted it. */
    private static void awaitRejected(TestGroup group, String id) {
        Path fetched = group.data(id).resolve("snapshot/temp");
        TestGroup.await(() -> Files.exists(fetched), "fetched");
        TestGroup.await(() -> !Files.exists(fetched), "cleared away");
    }

    private static Path state(TestGroup group, String id) throws IOException {
        return StoredFiles.find(group.data(id).resolve("snapshot"), "state");
    }

    private static long positionOfState(TestGroup group, String id) throws IOException {
        String directory = state(group, id).getParent().getFileName().toString();
        return Long.parseLong(directory.substring("snapshot_".length()));
    }
}
