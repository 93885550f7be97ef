package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogStorage;

import io.raftlock.server.raft.group.StoredFiles;
import io.raftlock.server.raft.group.TestGroup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Random;

/** Checks logs that RocksDB has written. */
class WalCheckTest {
    private static final int ENTRIES = 20;
    private static final int SECTOR = 512;
    private static final int FULL = 1;
    private static final int FIRST = 2;

    // Records by which earlier versions truncated a log: its first index, and the first of two
    // deletes.
    private static final int SAVED_INDEX = 49;
    private static final int DELETE = 38;

    @TempDir Path root;

    /** Writes entries, some of which do not fit into one block. */
    private Path writtenLog(int entries, int bytesOfEach) {
        Path log = root.resolve("log");
        LogStorage storage = StoredFiles.openLog(log);
        Random random = new Random(3);
        for (int index = 1; index <= entries; index++) {
            byte[] data = new byte[bytesOfEach + random.nextInt(100)];
            random.nextBytes(data);
            assertThat(storage.appendEntry(StoredFiles.entry(index, data))).isTrue();
        }
        storage.shutdown();
        return log;
    }

    @Test
    void anIntactLogIsNotDamaged() throws IOException {
        assertThat(WalCheck.check(root.resolve("none")).damage()).isEmpty();
        assertThat(WalCheck.check(root).damage()).isEmpty();
        assertThat(WalCheck.check(writtenLog(300, 1_000)).damage()).isEmpty();
    }

    @Test
    void theNewestFileHasTheHighestNumber() throws IOException {
        for (String name : new String[] {"1000001.log", "999999.log", "1000000.log", "CURRENT"}) {
            Files.createFile(root.resolve(name));
        }
        assertThat(WalCheck.filesOf(root))
                .extracting(file -> file.getFileName().toString())
                .containsExactly("999999.log", "1000000.log", "1000001.log");
    }

    /** On some of these RocksDB drops the rest of the log, and on others it loops for ever. */
    @Test
    void everyFlippedBitIsFound() throws IOException {
        byte[] whole = writtenFile(60);
        for (int at = 0; at < whole.length; at++) {
            assertEachBitIsFound(whole, at);
        }
    }

    @Test
    void aFlippedBitBeforePreallocatedZerosIsFound() throws IOException {
        byte[] whole = writtenFile(60);
        byte[] reserved = Arrays.copyOf(whole, whole.length + 100_000);
        for (int at = startOfLastRecord(whole); at < whole.length; at++) {
            assertEachBitIsFound(reserved, at);
        }
    }

    private byte[] writtenFile(int bytesOfEach) throws IOException {
        return Files.readAllBytes(StoredFiles.find(writtenLog(ENTRIES, bytesOfEach), ".log"));
    }

    private static void assertEachBitIsFound(byte[] whole, int at) {
        for (int bit = 0; bit < 8; bit++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) (1 << bit);
            assertThat(damageIn(damaged)).as("bit %d of byte %d", bit, at).isPresent();
        }
    }

    @Test
    void aZeroBlockInTheMiddleIsDamage() throws IOException {
        Path log = writtenLog(200, 1_000);
        Path file = StoredFiles.find(log, ".log");
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, 64 * 1024, 96 * 1024, (byte) 0);
        Files.write(file, bytes);
        assertThat(WalCheck.check(log).damage())
                .hasValueSatisfying(
                        text ->
                                assertThat(text)
                                        .contains(file.getFileName().toString())
                                        .contains("is damaged at byte"));
    }

    @Test
    void aTruncatedLastWriteIsNoDamage() throws IOException {
        byte[] whole = writtenFile(2_000);
        int last = startOfLastRecord(whole);
        for (int length = whole.length - 1; length >= last; length--) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThat(damageIn(cut)).as("cut at %d", length).isEmpty();
        }
    }

    @Test
    void aLastWriteWithMissingSectorsIsNoDamage() throws IOException {
        byte[] whole = writtenFile(3_000);
        int last = startOfLastRecord(whole);
        byte[] reserved = Arrays.copyOf(whole, whole.length + 100_000);
        int first = last / SECTOR;
        int count = (whole.length - 1) / SECTOR - first + 1;
        assertThat(count).isBetween(5, 8);
        for (int written = 0; written < (1 << count) - 1; written++) {
            byte[] torn = reserved.clone();
            for (int sector = 0; sector < count; sector++) {
                if ((written & 1 << sector) == 0) {
                    int from = Math.max(last, (first + sector) * SECTOR);
                    Arrays.fill(torn, from, (first + sector + 1) * SECTOR, (byte) 0);
                }
            }
            assertThat(damageIn(torn)).as("sectors %x", written).isEmpty();
        }
    }

    @Test
    void aTornWriteIsTruncatedWithAllItsPieces() throws IOException {
        Path log = writtenLog(ENTRIES, 3_000);
        Path file = StoredFiles.find(log, ".log");
        byte[] whole = Files.readAllBytes(file);
        int border = 32 * 1024;
        int lastFirst = startOfPieces(whole, border);
        Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, border), whole.length));
        assertThat(WalCheck.check(log).damage()).isEmpty();
        WalCheck.check(log).truncateTornWrites();
        assertThat(file).hasBinaryContent(Arrays.copyOf(whole, lastFirst));

        WalCheck.check(log).truncateTornWrites();
        assertThat(file).hasBinaryContent(Arrays.copyOf(whole, lastFirst));
        LogStorage storage = StoredFiles.openLog(log);
        assertThat(storage.getLastLogIndex()).isBetween(1L, ENTRIES - 1L);
        storage.shutdown();
    }

    @Test
    void aTornWriteIsDamageIfAnotherFileFollows() throws IOException {
        Path log = writtenLog(40, 1_000);
        Path file = StoredFiles.find(log, ".log");
        byte[] whole = Files.readAllBytes(file);
        Path next = log.resolve("999999.log");
        Files.write(next, whole);
        assertThat(WalCheck.check(log).damage()).isEmpty();
        Files.write(file, Arrays.copyOf(whole, 32 * 1024));
        assertThat(WalCheck.check(log).damage()).as("ends with the first piece of two").isPresent();
        Files.write(file, Arrays.copyOf(whole, whole.length - 5));
        assertThat(WalCheck.check(log).damage()).isPresent();
        Files.write(next, new byte[0]);
        assertThat(WalCheck.check(log).damage()).isEmpty();
    }

    /**
     * Earlier versions delete the entries that a snapshot has replaced by two records without an
     * fsync. After a power cut, the disk may have only the sector of the second one.
     */
    @Test
    void aLogThatEndsWithOnlyTheSecondOfTwoDeletesIsNotDamaged() throws IOException {
        Path log = root.resolve("log");
        int deletes = writeDeletesAtABorderOfSectors(log);
        Path file = StoredFiles.find(log, ".log");
        byte[] whole = Files.readAllBytes(file);
        int second = deletes + DELETE;
        byte[] torn = whole.clone();
        Arrays.fill(torn, deletes, second, (byte) 0);
        assertThat(damageIn(torn)).isEmpty();

        byte[] lost = torn.clone();
        Arrays.fill(lost, deletes - SAVED_INDEX, second, (byte) 0);
        assertThat(damageIn(lost)).as("what was synced before them is lost").isPresent();
        byte[] followed = Arrays.copyOf(torn, torn.length + 10_000);
        System.arraycopy(whole, 0, followed, torn.length, 10_000);
        assertThat(damageIn(followed)).as("more was written after them").isPresent();

        Files.write(file, torn);
        WalCheck.check(log).truncateTornWrites();
        LogStorage storage = StoredFiles.openLog(log);
        assertThat(storage.getFirstLogIndex()).isEqualTo(7);
        assertThat(storage.getLastLogIndex()).isEqualTo(ENTRIES + 2);
        storage.shutdown();
    }

    /** Returns where the first of the two deletes begins; the second begins with a sector. */
    private static int writeDeletesAtABorderOfSectors(Path log) throws IOException {
        LogStorage storage = StoredFiles.openLog(log);
        for (int index = 1; index <= ENTRIES; index++) {
            storage.appendEntry(filled(index, 500));
        }
        Path file = StoredFiles.find(log, ".log");
        long end = StoredFiles.lengthOfContent(file);
        storage.truncatePrefix(5);
        awaitEnd(file, end + 2 * SAVED_INDEX + 2 * DELETE + 1);
        end = StoredFiles.lengthOfContent(file);
        storage.appendEntry(filled(ENTRIES + 1, 300));
        long entry = StoredFiles.lengthOfContent(file) - end;
        long unaligned = end + 2 * entry + SAVED_INDEX + DELETE;
        storage.appendEntry(filled(ENTRIES + 2, 300 + SECTOR - (int) (unaligned % SECTOR)));
        end = StoredFiles.lengthOfContent(file);
        assertThat((end + SAVED_INDEX + DELETE) % SECTOR).isZero();
        storage.truncatePrefix(7);
        awaitEnd(file, end + SAVED_INDEX + 2 * DELETE + 1);
        storage.shutdown();
        return (int) end + SAVED_INDEX;
    }

    private static LogEntry filled(long index, int length) {
        byte[] data = new byte[length];
        Arrays.fill(data, (byte) 1);
        return StoredFiles.entry(index, data);
    }

    /** The engine deletes in the background. */
    private static void awaitEnd(Path file, long end) {
        TestGroup.await(
                () -> {
                    try {
                        return StoredFiles.lengthOfContent(file) == end;
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                },
                "the file ends at " + end);
    }

    private static int startOfLastRecord(byte[] bytes) {
        return startOfPieces(bytes, bytes.length);
    }

    /**
     * Follows the lengths in the headers to the record that reaches the end of the file or exceeds
     * it.
     */
    private static int startOfPieces(byte[] bytes, int end) {
        int at = 0;
        int start = 0;
        while (true) {
            if (bytes[at + 6] == FULL || bytes[at + 6] == FIRST) {
                start = at;
            }
            int length = (bytes[at + 4] & 0xff) | (bytes[at + 5] & 0xff) << 8;
            int next = at + 7 + length;
            if (32 * 1024 - next % (32 * 1024) < 7) {
                next += 32 * 1024 - next % (32 * 1024);
            }
            if (next >= end) {
                return start;
            }
            at = next;
        }
    }

    /** Returns the offset of the damage, if any, treating the bytes as the last file of a log. */
    private static OptionalLong damageIn(byte[] file) {
        return new WalCheck(ByteBuffer.wrap(file)).damage(/* hasLaterRecords= */ false);
    }
}
