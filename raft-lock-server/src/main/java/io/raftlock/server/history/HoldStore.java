package io.raftlock.server.history;

import io.raftlock.protocol.HoldRecord;

import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompactionPriority;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.TableProperties;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores ended holds in a dedicated RocksDB database. Changes are batched until {@link #commit},
 * which writes them atomically without syncing. Owned by the history thread.
 */
final class HoldStore implements AutoCloseable {
    private static final byte[] CHECKPOINT_KEY = {0};
    private static final long MAX_BUFFER_BYTES = 4 << 20;
    private static final int MAX_OPEN_FILES = 32;

    /**
     * The minimum ratio of the store's size to its write buffer's size. The other RocksDB size
     * limits are derived from the buffer's size.
     */
    private static final int MIN_STORE_TO_BUFFER_RATIO = 64;

    /** Bounds the number of holds, and thus the time of a search, if they compress very well. */
    private static final double MIN_COMPRESSION_RATIO = 0.2;

    private final Options options;
    private final RocksDB db;
    private final WriteOptions unsyncedWrites = new WriteOptions();
    private final WriteBatch batch = new WriteBatch();

    private double compressionRatio = 1;
    private long bytesUntilMeasurement;

    private HoldStore(Options options, RocksDB db) {
        this.options = options;
        this.db = db;
    }

    /** Opens the store, or creates it. RocksDB's library must have been loaded. */
    static HoldStore open(Path directory, long sizeBytes) throws IOException {
        Files.createDirectories(directory);
        Options options =
                options(Math.min(MAX_BUFFER_BYTES, sizeBytes / MIN_STORE_TO_BUFFER_RATIO));
        try {
            return new HoldStore(options, RocksDB.open(options, directory.toString()));
        } catch (RocksDBException failure) {
            options.close();
            throw toIoException(failure);
        }
    }

    private static Options options(long bufferBytes) {
        // RocksDB's thread pools are shared within a process. Give each pool at least two threads:
        // this store uses at most one per pool, which leaves one for the Raft log if the store
        // stalls.
        Env.getDefault().incBackgroundThreadsIfNeeded(2, Priority.HIGH);
        Env.getDefault().incBackgroundThreadsIfNeeded(2, Priority.LOW);
        return new Options()
                .setCreateIfMissing(true)
                .setMaxBackgroundJobs(2)
                // RocksDB ends the process if one of its threads is refused.
                .setMaxFileOpeningThreads(1)
                .setWriteBufferSize(bufferBytes)
                .setTargetFileSizeBase(bufferBytes)
                .setMaxBytesForLevelBase(2 * bufferBytes)
                .setLevel0FileNumCompactionTrigger(2)
                // Deleted holds take space until they are compacted, so writes must wait for
                // compaction.
                .setLevel0SlowdownWritesTrigger(4)
                .setLevel0StopWritesTrigger(4)
                .setSoftPendingCompactionBytesLimit(8 * bufferBytes)
                .setHardPendingCompactionBytesLimit(8 * bufferBytes)
                // The default priority would postpone compacting files of tombstones, because they
                // are small and overlap many other files.
                .setCompactionPriority(CompactionPriority.OldestSmallestSeqFirst)
                // Keep compactions small, because their input stays on disk until they finish.
                .setMaxCompactionBytes(4 * bufferBytes)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true))
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(bufferBytes / 4)
                .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
                .setMaxLogFileSize(bufferBytes / 8)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    /** Deletes the files of a closed store. The directory may be a link or a mount point. */
    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
    }

    private static IOException toIoException(RocksDBException failure) {
        Status status = failure.getStatus();
        String message = String.valueOf(failure.getMessage());
        boolean mayBeTransient =
                status != null
                        && status.getCode() == Status.Code.IOError
                        && !message.contains("No such file");
        return mayBeTransient
                ? new IOException(message, failure)
                : new DamagedStoreException(failure);
    }

    private interface RocksCall<T> {
        T run() throws RocksDBException;
    }

    private static <T> T callRocks(RocksCall<T> call) throws IOException {
        try {
            return call.run();
        } catch (RocksDBException failure) {
            throw toIoException(failure);
        }
    }

    Checkpoint checkpoint() throws IOException {
        byte[] value = callRocks(() -> db.get(CHECKPOINT_KEY));
        return value == null ? Checkpoint.EMPTY : StoreCodec.decode(value, Checkpoint.class);
    }

    /** Adds a hold to the batch, and returns its size in bytes, including its index entry. */
    long add(Space space, HoldRecord hold) throws IOException {
        byte[] key = HoldKey.of(space, hold);
        byte[] index = HoldKey.index(hold.name().value(), hold.id());
        byte[] value = StoreCodec.encode(hold);
        return callRocks(
                () -> {
                    batch.put(key, value);
                    batch.put(index, key);
                    return size(key, index, value);
                });
    }

    private static long size(byte[] key, byte[] index, byte[] value) {
        return 2L * key.length + index.length + value.length;
    }

    /** Estimates how much disk space holds of this size take, going by the existing table files. */
    long compressedBytes(long bytes) throws IOException {
        if (bytesUntilMeasurement <= 0) {
            bytesUntilMeasurement = options.writeBufferSize() / 2;
            long rawBytes = 0;
            long fileBytes = 0;
            for (TableProperties table : callRocks(db::getPropertiesOfAllTables).values()) {
                // RocksDB adds a sequence number to each key.
                rawBytes +=
                        table.getRawKeySize()
                                + table.getRawValueSize()
                                - Long.BYTES * table.getNumEntries();
                fileBytes += table.getDataSize() + table.getIndexSize();
            }
            compressionRatio =
                    fileBytes >= rawBytes
                            ? 1
                            : Math.max(MIN_COMPRESSION_RATIO, (double) fileBytes / rawBytes);
        }
        return (long) (bytes * compressionRatio);
    }

    /** Whether the changes since the last commit fill a write buffer. */
    boolean isBatchFull() {
        return batch.getDataSize() >= options.writeBufferSize();
    }

    void commit(Checkpoint checkpoint) throws IOException {
        byte[] value = StoreCodec.encode(checkpoint);
        try {
            batch.put(CHECKPOINT_KEY, value);
            db.write(unsyncedWrites, batch);
            bytesUntilMeasurement -= batch.getDataSize();
        } catch (RocksDBException failure) {
            throw toIoException(failure);
        } finally {
            batch.clear();
        }
    }

    /**
     * Opens a cursor over the committed holds in one partition ({@link Space}), going backward from
     * {@code id} (exclusive) or forward from it (inclusive).
     */
    Cursor scan(Space space, HoldRecord.Id id, boolean isBackward) throws IOException {
        return new Cursor(HoldKey.prefix(space), false, id, isBackward).seekToStart();
    }

    /**
     * Opens a cursor over a lock's committed holds, going backward from {@code id} (exclusive) or
     * forward from it (inclusive).
     */
    Cursor scan(String name, HoldRecord.Id id, boolean isBackward) throws IOException {
        return new Cursor(HoldKey.indexPrefix(name), true, id, isBackward).seekToStart();
    }

    /** Iterates over holds in the order of their ids. */
    final class Cursor implements AutoCloseable {
        private final RocksIterator iterator = db.newIterator();
        private final byte[] prefix;
        private final boolean usesNameIndex;
        private final boolean isBackward;
        private final HoldRecord.Id start;
        private byte[] rawKey = {};
        private @Nullable HoldKey key;

        private Cursor(
                byte[] prefix, boolean usesNameIndex, HoldRecord.Id start, boolean isBackward) {
            this.prefix = prefix;
            this.usesNameIndex = usesNameIndex;
            this.start = start;
            this.isBackward = isBackward;
        }

        private Cursor seekToStart() throws IOException {
            byte[] target = HoldKey.withId(prefix, start);
            if (isBackward) {
                iterator.seekForPrev(target);
            } else {
                iterator.seek(target);
            }
            try {
                load();
                if (isBackward && key != null && key.id().equals(start)) {
                    advance();
                }
            } catch (IOException failure) {
                close();
                throw failure;
            }
            return this;
        }

        /** Returns the key of the current hold, or null after the last. */
        @Nullable HoldKey key() {
            return key;
        }

        HoldRecord hold() throws IOException {
            byte[] value = usesNameIndex ? callRocks(() -> db.get(rawKey)) : iterator.value();
            return StoreCodec.decode(value == null ? new byte[0] : value, HoldRecord.class);
        }

        /**
         * Deletes the current hold, and returns its size in bytes. Must not be called on a cursor
         * that uses the name index.
         */
        long delete() throws IOException {
            HoldKey holdKey = HoldKey.parse(rawKey);
            byte[] index = HoldKey.index(holdKey.name(), holdKey.id());
            return callRocks(
                    () -> {
                        batch.delete(rawKey);
                        batch.delete(index);
                        return size(rawKey, index, iterator.value());
                    });
        }

        void advance() throws IOException {
            if (isBackward) {
                iterator.prev();
            } else {
                iterator.next();
            }
            load();
        }

        private void load() throws IOException {
            key = null;
            if (iterator.isValid()) {
                byte[] iteratorKey = iterator.key();
                int length = Math.min(iteratorKey.length, prefix.length);
                if (Arrays.equals(iteratorKey, 0, length, prefix, 0, prefix.length)) {
                    rawKey = usesNameIndex ? iterator.value() : iteratorKey;
                    key = HoldKey.parse(rawKey);
                }
                return;
            }
            try {
                iterator.status();
            } catch (RocksDBException failure) {
                throw toIoException(failure);
            }
        }

        @Override
        public void close() {
            iterator.close();
        }
    }

    /** Returns the cursor at the newest hold, or null if all are exhausted. */
    static @Nullable Cursor newest(List<Cursor> cursors) {
        Cursor newest = null;
        HoldRecord.Id highestId = HoldRecord.Id.START;
        for (Cursor each : cursors) {
            if (each.key != null && each.key.id().compareTo(highestId) > 0) {
                newest = each;
                highestId = each.key.id();
            }
        }
        return newest;
    }

    @Override
    public void close() {
        batch.close();
        unsyncedWrites.close();
        db.close();
        options.close();
    }
}
