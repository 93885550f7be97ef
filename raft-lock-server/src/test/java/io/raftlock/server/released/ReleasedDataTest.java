package io.raftlock.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.backup.Backup;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.group.StoredFiles;
import io.raftlock.server.raft.storage.OfflineDirectory;
import io.raftlock.server.raft.storage.SavedState;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What each release left on disk opens with all its contents. Never rewrite a recording. */
class ReleasedDataTest {
    private static final Path RELEASES = Path.of("src/test/resources/golden/releases");

    @TempDir private Path folder;

    static Stream<String> releases() {
        return Stream.of(RELEASES.toFile().list()).sorted();
    }

    static Stream<String> releasesWithBackups() {
        return releases().filter(release -> !release.startsWith("0.1."));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aNodeGoesOnWhereTheReleaseStopped(String release) throws Exception {
        assertOpens(recordingOf(release));
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    void aBackupHasTheStateOfItsRelease(String release) throws Exception {
        Recording recording = recordingOf(release);
        Backup backup = Backup.read(recording.backup());

        assertThat(backup.cluster()).isEqualTo(SingleNode.CLUSTER);
        assertThat(backup.highestToken()).isEqualTo(backup.state().highestToken());
        assertRecorded(backup.state(), recording);
    }

    /**
     * A node ignores a floor that it cannot read, so only a loss shows that it has read this one.
     */
    @Test
    void aReleasedLogFloorRevealsLostEntries() throws Exception {
        Path data = SingleNode.dataIn(folder);
        recordingOf("0.5.0-9bd30726").unpack(data);
        Files.write(StoredFiles.find(data.resolve("log"), ".log"), new byte[0]);

        assertThat(read(data).damage()).isPresent();
        Files.delete(data.resolve("meta/log-floor"));
        assertThat(read(data).damage()).isEmpty();
    }

    /** Leaves the recording for the next release in {@code target/recording}. */
    @Test
    @Tag("slow")
    void thisBuildCanBeRecorded(@TempDir Path scratch) throws Exception {
        Recording recording = new Recording(Path.of("target/recording"));
        recording.write(scratch);

        assertThat(recording.expected("history")).contains("snapshot/released", "log/released");
        assertRecorded(Backup.read(recording.backup()).state(), recording);
        assertOpens(recording);
    }

    private static Recording recordingOf(String release) {
        return new Recording(RELEASES.resolve(release));
    }

    private void assertOpens(Recording recording) throws Exception {
        Path data = SingleNode.dataIn(folder);
        recording.unpack(data);
        Path membership = data.resolve("membership");
        List<String> enrollment =
                Files.exists(membership) ? Files.readAllLines(membership) : List.of();

        // A running node appends to its log at once, so the digest is that of the stopped one.
        SavedState saved = read(data);
        assertThat(saved.damage()).isEmpty();
        assertRecorded(saved.state(), recording);

        try (SingleNode node = new SingleNode(folder, "")) {
            assertSameContents(node.state(), saved.state());
            if (!enrollment.isEmpty()) {
                assertThat(enrollment).contains("cluster=" + node.clusterId());
                assertThat(node.state().membership()).isEqualTo(saved.state().membership());
            }
            String history = recording.expected("history");
            if (!history.isEmpty()) {
                assertThat(node.awaitEndedHolds()).isEqualTo(history);
            }
            assertWaiterIsNext(node, saved.state());
        }
    }

    private SavedState read(Path data) throws Exception {
        Engine.prepareStorage(folder);
        try (OfflineDirectory directory =
                OfflineDirectory.open(data, SingleNode.CLUSTER, SingleNode.ID)) {
            return directory.read();
        }
    }

    private static void assertRecorded(Snapshot state, Recording recording) throws Exception {
        assertThat(state.format()).hasToString(recording.expected("format"));
        assertThat(Recording.holds(state)).isEqualTo(recording.expected("holds"));
        assertThat(StateDigest.of(state)).isEqualTo(recording.expected("digest"));
    }

    private static void assertSameContents(Snapshot running, Snapshot saved) {
        assertThat(running.locks()).isEqualTo(saved.locks());
        assertThat(running.latches()).isEqualTo(saved.latches());
        assertThat(running.limits()).isEqualTo(saved.limits());
        assertThat(running.receipts()).isEqualTo(saved.receipts());
        assertThat(running.users()).isEqualTo(saved.users());
        assertThat(running.quotas()).isEqualTo(saved.quotas());
        assertThat(running.sessions().stream().map(SessionRecord::id))
                .containsExactlyElementsOf(
                        saved.sessions().stream().map(SessionRecord::id).toList());
    }

    private static void assertWaiterIsNext(SingleNode node, Snapshot saved) {
        LockRecord before = mutex(saved);
        SessionRecord holder =
                saved.sessions().stream()
                        .filter(session -> session.id().equals(before.hold().claim().session()))
                        .findFirst()
                        .orElseThrow();

        assertThat(node.run(new Command.CloseSession(holder.id(), holder.secret())))
                .isInstanceOf(Outcome.SessionClosed.class);

        LockRecord after = mutex(node.state());
        assertThat(after.hold().claim()).isEqualTo(before.waiters().get(0));
        assertThat(after.hold().token()).isGreaterThan(saved.highestToken());
    }

    private static LockRecord mutex(Snapshot state) {
        return state.locks().stream()
                .filter(lock -> lock.name().value().equals("snapshot/mutex"))
                .findFirst()
                .orElseThrow();
    }
}
