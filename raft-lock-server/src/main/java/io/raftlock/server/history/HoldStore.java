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
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Holds in a RocksDB of their own. Changes are collected until {@link #commit}, which writes all or
 * none, and does not sync. Owned by the history thread.
 */
final class HoldStore implements AutoCloseable {
    private static final byte[] CHECKPOINT = {0};
    private static final long MAX_BUFFER_BYTES = 4 << 20;
    private static final int MAX_OPEN_FILES = 32;

    /** All limits below count in write buffers, of which the store has room for this many. */
    private static final int MIN_BUFFERS = 64;

    private final Options options;
    private final RocksDB db;
    private final WriteOptions unsynced = new WriteOptions();
    private final WriteBatch batch = new WriteBatch();

    private HoldStore(Options options, RocksDB db) {
        this.options = options;
        this.db = db;
    }

    /** Opens the store, or creates it. RocksDB's library must have been loaded. */
    static HoldStore open(Path directory, long sizeBytes) throws IOException {
        Files.createDirectories(directory);
        Options options = options(Math.min(MAX_BUFFER_BYTES, sizeBytes / MIN_BUFFERS));
        try {
            return new HoldStore(options, RocksDB.open(options, directory.toString()));
        } catch (RocksDBException failure) {
            options.close();
            throw translate(failure);
        }
    }

    private static Options options(long bufferBytes) {
        // RocksDB shares its threads within a process. This store takes at most one of each pool,
        // so the log keeps the other if the store stalls.
        Env.getDefault().incBackgroundThreadsIfNeeded(2, Priority.HIGH);
        Env.getDefault().incBackgroundThreadsIfNeeded(2, Priority.LOW);
        return new Options()
                .setCreateIfMissing(true)
                .setMaxBackgroundJobs(2)
                .setWriteBufferSize(bufferBytes)
                .setTargetFileSizeBase(bufferBytes)
                .setMaxBytesForLevelBase(2 * bufferBytes)
                .setLevel0FileNumCompactionTrigger(2)
                // Deleted holds take space until they are compacted, so writes must wait for that.
                .setLevel0SlowdownWritesTrigger(4)
                .setLevel0StopWritesTrigger(4)
                .setSoftPendingCompactionBytesLimit(8 * bufferBytes)
                .setHardPendingCompactionBytesLimit(8 * bufferBytes)
                // The default puts off files of deletions, which are small and overlap much.
                .setCompactionPriority(CompactionPriority.OldestSmallestSeqFirst)
                // A compaction keeps its input until it is done.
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

    private static IOException translate(RocksDBException failure) {
        Status status = failure.getStatus();
        String message = String.valueOf(failure.getMessage());
        boolean mayPass =
                status != null
                        && status.getCode() == Status.Code.IOError
                        && !message.contains("No such file");
        return mayPass ? new IOException(message, failure) : new DamagedStoreException(failure);
    }

    private interface Access<T> {
        T run() throws RocksDBException;
    }

    private static <T> T access(Access<T> access) throws IOException {
        try {
            return access.run();
        } catch (RocksDBException failure) {
            throw translate(failure);
        }
    }

    Checkpoint checkpoint() throws IOException {
        byte[] value = access(() -> db.get(CHECKPOINT));
        return value == null ? Checkpoint.EMPTY : StoreCodec.decode(value, Checkpoint.class);
    }

    /** Returns the bytes that the hold takes, with its index entry. */
    long add(Space space, HoldRecord hold) throws IOException {
        byte[] key = HoldKey.of(space, hold);
        byte[] index = HoldKey.index(hold.name().value(), hold.id());
        byte[] value = StoreCodec.encode(hold);
        return access(
                () -> {
                    batch.put(key, value);
                    batch.put(index, key);
                    return size(key, index, value);
                });
    }

    private static long size(byte[] key, byte[] index, byte[] value) {
        return 2L * key.length + index.length + value.length;
    }

    /** Whether the changes since the last commit fill a write buffer. */
    boolean isBatchFull() {
        return batch.getDataSize() >= options.writeBufferSize();
    }

    void commit(Checkpoint checkpoint) throws IOException {
        byte[] value = StoreCodec.encode(checkpoint);
        try {
            batch.put(CHECKPOINT, value);
            db.write(unsynced, batch);
        } catch (RocksDBException failure) {
            throw translate(failure);
        } finally {
            batch.clear();
        }
    }

    /** Returns the committed holds of a space: before that id, or from it on. */
    Cursor scan(Space space, HoldRecord.Id id, boolean isBackward) throws IOException {
        return new Cursor(HoldKey.prefix(space), false, id, isBackward).first();
    }

    /** Returns the committed holds of a lock: before that id, or from it on. */
    Cursor scan(String name, HoldRecord.Id id, boolean isBackward) throws IOException {
        return new Cursor(HoldKey.indexPrefix(name), true, id, isBackward).first();
    }

    /** Moves over holds in the order of their ids. */
    final class Cursor implements AutoCloseable {
        private final RocksIterator iterator = db.newIterator();
        private final byte[] prefix;
        private final boolean isIndex;
        private final boolean isBackward;
        private final HoldRecord.Id start;
        private byte[] rawKey = {};
        private @Nullable HoldKey key;

        private Cursor(byte[] prefix, boolean isIndex, HoldRecord.Id start, boolean isBackward) {
            this.prefix = prefix;
            this.isIndex = isIndex;
            this.start = start;
            this.isBackward = isBackward;
        }

        private Cursor first() throws IOException {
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
            byte[] value = isIndex ? access(() -> db.get(rawKey)) : iterator.value();
            return StoreCodec.decode(value == null ? new byte[0] : value, HoldRecord.class);
        }

        /** Deletes the current hold of a space, and returns the bytes that it took. */
        long delete() throws IOException {
            HoldKey deleted = HoldKey.parse(rawKey);
            byte[] index = HoldKey.index(deleted.name(), deleted.id());
            return access(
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
                byte[] found = iterator.key();
                int length = Math.min(found.length, prefix.length);
                if (Arrays.equals(found, 0, length, prefix, 0, prefix.length)) {
                    rawKey = isIndex ? iterator.value() : found;
                    key = HoldKey.parse(rawKey);
                }
                return;
            }
            try {
                iterator.status();
            } catch (RocksDBException failure) {
                throw translate(failure);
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
        HoldRecord.Id highest = HoldRecord.Id.START;
        for (Cursor each : cursors) {
            if (each.key != null && each.key.id().compareTo(highest) > 0) {
                newest = each;
                highest = each.key.id();
            }
        }
        return newest;
    }

    @Override
    public void close() {
        batch.close();
        unsynced.close();
        db.close();
        options.close();
    }
}
