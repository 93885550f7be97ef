package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class OfflineDirectoryTest {
    private static final String CLUSTER = "locks";
    private static final Member NODE = new Member("n1", "127.0.0.1", 7101, "127.0.0.1:7401");

    @TempDir private Path parent;

    @Test
    void aReplacementThatIsInterruptedAnywhereIsFinishedByTheNextAttempt() throws Exception {
        int moves = 0;
        boolean isInterrupted = true;
        while (isInterrupted) {
            Path root = parent.resolve("after-" + moves);
            fill(root, "old");
            isInterrupted = isInterruptedAfter(moves++, root);
            if (isInterrupted && Files.exists(root.resolve("replacement"))) {
                requireNothingMixed(root);
            }
            try (OfflineDirectory again = open(root)) {
                assertThat(again.wasInterrupted()).isEqualTo(isInterrupted && moves > 1);
            }
            boolean isNew = Files.readString(root.resolve("membership")).equals("new");
            assertThat(isNew).isEqualTo(moves > 1);
            assertThat(root.resolve("replacement")).doesNotExist();
            assertThat(root.resolve("new")).doesNotExist();
            if (isNew) {
                assertThat(root.resolve("snapshot/snapshot_1/state")).exists();
                assertThat(root.resolve("log/content")).doesNotExist();
                assertThat(root.resolve("replaced-1/log/content")).hasContent("old");
                assertThat(root.resolve("replaced-1/identity")).exists();
            }
            DataDirectory.open(root, CLUSTER, NODE.id()).close();
        }
        assertThat(moves).isGreaterThan(10);
    }

    private static boolean isInterruptedAfter(int moves, Path root) throws Exception {
        AtomicInteger left = new AtomicInteger(moves);
        OfflineDirectory.Mover interrupted =
                (from, to) -> {
                    if (left.getAndDecrement() == 0) {
                        throw new IOException("interrupted");
                    }
                    DurableFile.move(from, to);
                };
        try (OfflineDirectory opened =
                OfflineDirectory.open(root, CLUSTER, NODE.id(), interrupted)) {
            assertThat(opened.replace(content())).contains(root.resolve("replaced-1"));
            return false;
        } catch (NodeStartException failure) {
            assertThat(failure).hasMessageContaining("interrupted");
            return true;
        }
    }

    /** A node starts with all of the new files, or not at all. */
    private static void requireNothingMixed(Path root) throws IOException {
        try {
            DataDirectory.open(root, CLUSTER, NODE.id()).close();
            boolean isOld = Files.exists(root.resolve("log/content"));
            assertThat(root.resolve("membership")).hasContent(isOld ? "old" : "new");
            assertThat(Files.exists(root.resolve("snapshot/snapshot_1"))).isNotEqualTo(isOld);
        } catch (NodeStartException refused) {
            assertThat(refused).hasMessageContaining("run the same command");
        }
    }

    @Test
    void aNewDirectoryIsFilledAndNothingIsKept() throws Exception {
        Path root = parent.resolve("missing").resolve("data");
        try (OfflineDirectory opened = open(root)) {
            assertThat(opened.hasData()).isFalse();
            assertThat(opened.replace(content())).isEqualTo(Optional.empty());
            assertThat(opened.hasData()).isTrue();
        }
        assertThat(root.toFile().list())
                .containsExactlyInAnyOrder(
                        "identity", "lock", "log", "membership", "meta", "snapshot");
    }

    @Test
    void theDirectoryOfARunningNodeOrOfAnotherOneIsLeftAlone() throws Exception {
        Path root = parent.resolve("data");
        try (DataDirectory running = DataDirectory.open(root, CLUSTER, "n2")) {
            assertThat(running.mustHaveVote()).isFalse();
            assertThatThrownBy(() -> OfflineDirectory.open(root, CLUSTER, "n2"))
                    .hasMessageContaining("is in use by another process");
        }
        assertThatThrownBy(() -> open(root)).hasMessageContaining("belongs to node \"n2\"");
    }

    private static void fill(Path root, String text) throws Exception {
        try (DataDirectory directory = DataDirectory.open(root, CLUSTER, NODE.id())) {
            directory.saveMembership(text);
            Files.writeString(directory.log().resolve("content"), text);
        }
    }

    private static OfflineDirectory open(Path root) throws NodeStartException {
        return OfflineDirectory.open(root, CLUSTER, NODE.id());
    }

    private static FirstFiles content() {
        return new FirstFiles(CLUSTER, NODE, "new", Snapshot.EMPTY);
    }
}
