package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.alipay.sofa.jraft.storage.LogStorage;

import io.raftlock.harness.host.Folders;
import io.raftlock.server.metrics.Histogram;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.group.StoredFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The floor exposes a log that has lost writes, and never one that has not. */
class LogFloorTest {
    @TempDir Path folder;

    private Path root;
    private CheckedLog log;
    private OpenFiles files;

    @BeforeEach
    void create() throws IOException {
        root = StoredFiles.createDataDirectory(folder.resolve("data"));
        open();
    }

    private void open() {
        log = new CheckedLog(root.resolve("log"), failures(), new Histogram());
        StoredFiles.open(log);
        files = log.watchFiles().orElseThrow();
    }

    private static Failures failures() {
        return new Failures((what, cause) -> {});
    }

    @AfterEach
    void close() {
        log.shutdown();
    }

    private void append(long from, long to) {
        for (long index = from; index <= to; index++) {
            assertThat(log.appendEntry(StoredFiles.entry(index, new byte[] {1, 2, 3}))).isTrue();
        }
    }

    /** Returns the files as a killed process leaves them. */
    private Path killed() throws IOException {
        Path copy = folder.resolve("copy");
        Folders.delete(copy);
        StoredFiles.copyTree(root, copy);
        return copy;
    }

    /** Returns the last index, or the reason why the log does not open. */
    private static String verdict(Path data) {
        Failures failures = failures();
        CheckedLog opened = new CheckedLog(data.resolve("log"), failures, new Histogram());
        try {
            return StoredFiles.tryOpen(opened)
                    ? "entry " + opened.getLastLogIndex()
                    : failures.startFailed().what();
        } finally {
            opened.shutdown();
        }
    }

    @Test
    void afterAKillEvenTheLastWriteIsMissedAndNoFileIsChanged() throws IOException {
        append(1, 5);
        Path copy = killed();
        StoredFiles.cutOff(StoredFiles.find(copy.resolve("log"), ".log"), 1);
        Map<String, Long> before = StoredFiles.checksums(copy);
        assertThat(verdict(copy)).contains("it has 4 of its 5 writes", "Rebuild a node");
        assertThat(StoredFiles.checksums(copy)).isEqualTo(before);
    }

    @Test
    void aWalThatIsDeletedBetweenTheCheckAndTheOpeningIsMissed() throws Exception {
        append(1, 5);
        Path copy = killed();
        Path directory = copy.resolve("log");
        assertThat(LogCheck.prepare(copy, directory)).isEmpty();

        Files.delete(StoredFiles.find(directory, ".log"));

        try (RocksLog opened = RocksLog.open(directory)) {
            assertThat(LogCheck.checkOpened(copy, opened).orElse("whole"))
                    .contains("it has 0 of its 5 writes");
        }
    }

    /** Each write to the manifest is a sync. */
    @Test
    void entriesDoNotWriteToTheManifestWhileAnOlderWalAwaitsItsFlush() throws IOException {
        Path directory = root.resolve("log");
        long index = 1;
        while (WalCheck.filesOf(directory).size() < 2) {
            assertThat(index).as("entries until the next write-ahead file").isLessThan(100);
            assertThat(StoredFiles.append(log, index++, new byte[1 << 20])).isTrue();
        }
        Path manifest = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
        long before = Files.size(manifest);

        append(index, index + 100);

        assertThat(WalCheck.filesOf(directory)).hasSize(2);
        assertThat(Files.size(manifest)).isEqualTo(before);
    }

    /** After each step, the disk may have any earlier floor, or a part of the latest one. */
    @Test
    void noFloorThatAPowerFailureCanLeaveMakesAGoodLogLookDamaged() throws IOException {
        List<Runnable> steps =
                List.of(
                        () -> {},
                        () -> append(1, 20),
                        () -> log.truncateSuffix(10),
                        () -> files.maintain().ifPresent(lost -> fail("lost " + lost)),
                        () -> {
                            close();
                            open();
                        },
                        () -> append(11, 12),
                        () -> log.truncatePrefix(101),
                        () -> append(101, 102),
                        () -> log.reset(50));
        List<byte[]> earlierFloors = new ArrayList<>();
        for (Runnable step : steps) {
            step.run();
            byte[] floor = Files.readAllBytes(LogFloor.pathIn(root));
            earlierFloors.add(floor);
            List<byte[]> floors = new ArrayList<>(earlierFloors);
            byte[] torn = earlierFloors.get(0).clone();
            System.arraycopy(floor, 0, torn, 0, floor.length / 2);
            floors.addAll(
                    List.of(torn, new byte[0], new byte[floor.length], Arrays.copyOf(floor, 20)));
            for (byte[] onDisk : floors) {
                Path copy = killed();
                Files.write(LogFloor.pathIn(copy), onDisk);
                assertThat(verdict(copy)).isEqualTo("entry " + log.getLastLogIndex());
            }
        }
    }

    @Test
    void aFloorThatWasNeverRenamedIntoPlaceIsCreatedAgain() throws IOException {
        append(1, 5);
        close();
        Files.move(LogFloor.pathIn(root), root.resolve("meta/log-floor" + DurableFile.TEMP_SUFFIX));
        open();
        assertThat(LogFloor.read(root).orElseThrow().sequence()).isEqualTo(5);
    }

    @Test
    void aTornWriteThatWasNeverSyncedIsDropped() throws IOException {
        append(1, 5);
        byte[] floor = Files.readAllBytes(LogFloor.pathIn(root));
        byte[] large = new byte[70_000];
        Arrays.fill(large, (byte) 1);
        log.appendEntry(StoredFiles.entry(6, large));
        for (int lost : new int[] {1, 600, 4_465, 40_000}) {
            for (boolean isZeroed : new boolean[] {false, true}) {
                Path copy = killed();
                Files.write(LogFloor.pathIn(copy), floor);
                Path wal = StoredFiles.find(copy.resolve("log"), ".log");
                if (isZeroed) {
                    StoredFiles.zeroSectors(wal, lost);
                } else {
                    StoredFiles.cutOff(wal, lost);
                }
                assertThat(verdict(copy)).isEqualTo("entry 5");
            }
        }
    }

    @Test
    void theFloorOfAnotherDiskIsIgnored() throws IOException {
        append(1, 5);
        Path other = StoredFiles.createDataDirectory(folder.resolve("other"));
        Files.copy(LogFloor.pathIn(root), LogFloor.pathIn(other));
        assertThat(verdict(other)).isEqualTo("entry 0");
    }

    /** The engine's own storage, like an older release, neither reads nor updates the floor. */
    @Test
    void aLogThatAnOlderReleaseHasShortenedInTheMeantimeOpens() {
        append(1, 20);
        close();
        LogStorage older = StoredFiles.openLog(root.resolve("log"));
        older.truncateSuffix(3);
        older.shutdown();
        assertThat(verdict(root)).isEqualTo("entry 3");
    }

    @Test
    void aFloorThatCannotBeSavedStopsNothingAndIsSavedLater() throws IOException {
        close();
        Files.delete(LogFloor.pathIn(root));
        Path obstacle =
                Files.createDirectory(root.resolve("meta/log-floor" + DurableFile.TEMP_SUFFIX));
        open();
        append(1, 5);
        assertThat(files.maintain()).isEmpty();
        Files.delete(obstacle);
        assertThat(files.maintain()).isEmpty();
        assertThat(LogFloor.read(root).orElseThrow().sequence()).isEqualTo(5);
    }

    @Test
    void aGapIsFoundEvenWithoutAFloor() throws IOException {
        append(1, 5);
        append(8, 9);
        assertThat(verdict(killed())).contains("entry 6 is missing");
        Path copy = killed();
        Files.delete(LogFloor.pathIn(copy));
        assertThat(verdict(copy)).contains("entry 6 is missing");
        Files.createDirectory(copy.resolve("snapshot/snapshot_7"));
        assertThat(verdict(copy)).isEqualTo("entry 9");
    }

    @Test
    void aWriteAheadFileThatIsDeletedJustBeforeAStopLosesNothing() throws IOException {
        append(1, 5);
        Files.delete(StoredFiles.find(root.resolve("log"), ".log"));
        close();
        assertThat(verdict(root)).isEqualTo("entry 5");
    }

    @Test
    void anEmptyWriteAheadFileThatIsDeletedIsNotWrittenTo() throws IOException {
        Files.delete(StoredFiles.find(root.resolve("log"), ".log"));
        assertThat(files.maintain()).isEmpty();
        append(1, 5);
        assertThat(verdict(killed())).isEqualTo("entry 5");
    }

    @Test
    void aWriteAheadFileThatIsRotatedEitherWayLosesNothing() throws IOException {
        append(1, 5);
        assertThat(files.maintain()).isEmpty();
        Files.write(StoredFiles.find(root.resolve("log"), ".log"), new byte[0]);
        append(6, 7);
        assertThat(files.maintain()).isEmpty();
        assertThat(verdict(killed())).isEqualTo("entry 7");

        Path wal = StoredFiles.find(root.resolve("log"), ".log");
        Files.move(wal, wal.resolveSibling(wal.getFileName() + ".1"));
        Files.createFile(wal);
        append(8, 9);
        assertThat(files.maintain()).isEmpty();
        assertThat(verdict(killed())).isEqualTo("entry 9");
    }
}
