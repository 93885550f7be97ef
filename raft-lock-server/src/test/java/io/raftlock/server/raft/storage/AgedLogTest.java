package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftlock.server.raft.engine.Engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The native memory of a log does not grow with the number of its truncations. */
@Tag("slow")
class AgedLogTest {
    /** A quiet node takes a snapshot every 20 minutes. */
    private static final int TRUNCATIONS_PER_DAY = 72;

    private static final long MAX_GROWTH_MIB = 200;
    private static final Path RESET_PEAK = Path.of("/proc/self/clear_refs");

    @TempDir private Path folder;

    @BeforeEach
    void prepare() throws Exception {
        Engine.prepareStorage(folder);
    }

    @Test
    @Tag("long")
    void aYearOfTruncationsNeedsLittleMemory() throws Exception {
        try (RocksLog log = RocksLog.open(folder)) {
            long startMib = resetPeakMib();
            for (int day = 0; day < 365; day++) {
                long from = day * (long) TRUNCATIONS_PER_DAY + 1;
                long to = from + TRUNCATIONS_PER_DAY - 1;
                append(log, from, to);
                for (long index = from; index <= to; index++) {
                    log.truncateBefore(index);
                }
                log.reclaim();

                assertThat(log.last()).isEqualTo(to);
                assertThat(peakMib() - startMib)
                        .as("MiB on day %d", day)
                        .isLessThan(MAX_GROWTH_MIB);
            }
        }
    }

    @Test
    void aLogWithTheNestedDeletionsOfEarlierVersionsOpensWithLittleMemory() throws Exception {
        long last = 4_000;
        writeNestedDeletions(last);
        long startMib = resetPeakMib();

        try (RocksLog log = RocksLog.open(folder)) {
            assertThat(log.first()).isEqualTo(last);
            assertThat(log.last()).isEqualTo(last);
            assertThat(log.find(last)).isEqualTo(key(last));
        }
        assertThat(peakMib() - startMib).isLessThan(MAX_GROWTH_MIB);
    }

    @Test
    void truncationsThatDeleteNothingDoNotLookLikeLostWrites() throws Exception {
        try (RocksLog log = RocksLog.open(folder)) {
            append(log, 1, 5);
            log.truncateBefore(3);
            log.truncateBefore(3);
            log.truncateAfter(5);

            try (RocksLog recovered = RocksLog.openReadOnly(folder)) {
                assertThat(recovered.sequence()).isEqualTo(log.sequence());
                assertThat(recovered.first()).isEqualTo(3);
                assertThat(recovered.last()).isEqualTo(5);
            }
            assertThat(WalCheck.check(folder).damage()).isEmpty();
        }
    }

    @Test
    void aLogThatRestartsBeforeItsFirstEntryIsEmpty() throws Exception {
        try (RocksLog log = RocksLog.open(folder)) {
            log.restartAt(10);
            // An earlier version could leave entries below the first one.
            append(log, 5, 7);
            log.restartAt(3);

            assertThat(log.last()).isZero();
        }
    }

    private static void append(RocksLog log, long from, long to) throws RocksDBException {
        try (RocksLog.Batch batch = log.batch()) {
            for (long index = from; index <= to; index++) {
                batch.put(index, key(index), false);
            }
            log.write(batch);
        }
    }

    /** Leaves the deletions in the write-ahead log, each from index 0. */
    private void writeNestedDeletions(long last) throws RocksDBException {
        RocksLog.open(folder).close();
        List<ColumnFamilyHandle> families = new ArrayList<>();
        List<ColumnFamilyDescriptor> names =
                List.of(
                        new ColumnFamilyDescriptor("Configuration".getBytes(US_ASCII)),
                        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY));
        try (DBOptions options = new DBOptions();
                RocksDB db = RocksDB.open(options, folder.toString(), names, families)) {
            for (long index = 1; index <= last; index++) {
                db.put(key(index), key(index));
                db.put(families.get(0), "meta/firstLogIndex".getBytes(US_ASCII), key(index));
                for (ColumnFamilyHandle family : families) {
                    db.deleteRange(family, key(0), key(index));
                }
            }
        }
    }

    private static byte[] key(long index) {
        return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    }

    /** Lowers the peak resident size of this process to its current one, and returns that. */
    private static long resetPeakMib() throws IOException {
        assumeTrue(Files.isWritable(RESET_PEAK), "needs Linux's /proc");
        Files.writeString(RESET_PEAK, "5");
        return peakMib();
    }

    private static long peakMib() throws IOException {
        String status = Files.readString(Path.of("/proc/self/status"));
        return Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s+(\\d+).*", "$1")) >> 10;
    }
}
