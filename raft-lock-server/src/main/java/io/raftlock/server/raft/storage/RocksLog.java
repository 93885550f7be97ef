package io.raftlock.server.raft.storage;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/**
 * The entries of the log as bytes in RocksDB, in the layout of the engine's own {@link
 * RocksDBLogStorage}.
 *
 * <p>Every write, including a truncation, is on disk before the next one begins. {@link WalCheck}
 * relies on that: a record that is followed by another must have been synced. {@code
 * RocksDBLogStorage} does not guarantee this, as it truncates in the background and without an
 * fsync.
 *
 * <p>One thread writes entries; any thread reads and flushes.
 */
final class RocksLog implements AutoCloseable {
    private static final byte[] CONFIGURATIONS = bytes("Configuration");
    private static final byte[] FIRST_INDEX = bytes("meta/firstLogIndex");

    /** A key that never has a value, so that deleting it changes nothing. */
    private static final byte[] UNUSED_KEY = bytes("meta/unused");

    private static final String MANIFEST_PREFIX = "MANIFEST-";

    /**
     * How many range deletions fill a memtable. Nested ranges, as earlier versions wrote them, cost
     * memory quadratic in this number when the write-ahead log is replayed.
     */
    private static final int MAX_RANGE_DELETIONS = 256;

    private final ReadWriteLock closeLock = new ReentrantReadWriteLock();
    private final DBOptions options;
    private final ColumnFamilyOptions familyOptions;
    private final WriteOptions writeOptions = new WriteOptions().setSync(true);
    private final ReadOptions readOptions = new ReadOptions().setTotalOrderSeek(true);
    private final RocksDB db;

    /** The column family that holds a second copy of the configuration (membership) entries. */
    private final ColumnFamilyHandle configurations;

    private final ColumnFamilyHandle entries;
    private boolean isClosed;
    private volatile long firstIndex;

    /**
     * Where the next deletion of a prefix starts, so that the deleted ranges do not nest. The first
     * one starts at 0, to include any entries that an earlier version left behind.
     */
    private long deletedBeforeIndex;

    private RocksLog(
            DBOptions options,
            ColumnFamilyOptions familyOptions,
            Path directory,
            boolean isReadOnly)
            throws RocksDBException {
        this.options = options;
        this.familyOptions = familyOptions;
        List<ColumnFamilyDescriptor> descriptors =
                List.of(
                        new ColumnFamilyDescriptor(CONFIGURATIONS, familyOptions),
                        new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions));
        List<ColumnFamilyHandle> families = new ArrayList<>();
        db =
                isReadOnly
                        ? RocksDB.openReadOnly(options, directory.toString(), descriptors, families)
                        : RocksDB.open(options, directory.toString(), descriptors, families);
        configurations = families.get(0);
        entries = families.get(1);
    }

    /** Opens the log in the given directory, creating it if there is none. */
    static RocksLog open(Path directory) throws RocksDBException {
        DBOptions options = StorageOptionsFactory.getRocksDBOptions(null, RocksDBLogStorage.class);
        // Without direct I/O, syncing an SST file flushes many MiB at once, which stalls the
        // fsync of log entries.
        options.setUseDirectIoForFlushAndCompaction(DirectWrites.arePossible(directory));
        return open(directory, options, /* isReadOnly= */ false);
    }

    /** Opens an existing log without changing any file. */
    static RocksLog openReadOnly(Path directory) throws RocksDBException {
        DBOptions options = StorageOptionsFactory.getRocksDBOptions(null, RocksDBLogStorage.class);
        return open(directory, options, /* isReadOnly= */ true);
    }

    /** Opens a copy of a log to read what is left, even if write-ahead files are missing. */
    static RocksLog openRemains(Path directory) throws RocksDBException {
        DBOptions options =
                new DBOptions()
                        .setCreateIfMissing(true)
                        .setCreateMissingColumnFamilies(true)
                        .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
        return open(directory, options, /* isReadOnly= */ false);
    }

    private static RocksLog open(Path directory, DBOptions options, boolean isReadOnly)
            throws RocksDBException {
        Class<?> optionsKey = RocksDBLogStorage.class;
        ColumnFamilyOptions familyOptions =
                StorageOptionsFactory.getRocksDBColumnFamilyOptions(null, optionsKey)
                        .useFixedLengthPrefixExtractor(Long.BYTES)
                        .setMemtableMaxRangeDeletions(MAX_RANGE_DELETIONS)
                        .setTableFormatConfig(
                                StorageOptionsFactory.getRocksDBTableFormatConfig(
                                        null, optionsKey));
        RocksLog log;
        try {
            log = new RocksLog(options, familyOptions, directory, isReadOnly);
        } catch (RocksDBException failure) {
            familyOptions.close();
            options.close();
            throw failure;
        }
        try {
            log.firstIndex = log.findFirstIndex();
            return log;
        } catch (RocksDBException failure) {
            log.close();
            throw failure;
        }
    }

    private long findFirstIndex() throws RocksDBException {
        byte[] savedIndex = db.get(configurations, FIRST_INDEX);
        if (savedIndex != null) {
            return ByteBuffer.wrap(savedIndex).getLong();
        }
        try (RocksIterator iterator = db.newIterator(entries, readOptions)) {
            iterator.seekToFirst();
            return hasEntry(iterator) ? index(iterator) : 1;
        }
    }

    /** Returns the index of the first entry, or of the next one if the log is empty. */
    long first() {
        return firstIndex;
    }

    /** Returns the index of the last entry, or 0 if there is none. */
    long last() throws RocksDBException {
        return whileOpen(
                () -> {
                    try (RocksIterator iterator = db.newIterator(entries, readOptions)) {
                        iterator.seekToLast();
                        // Ignore entries below firstIndex. An earlier raft-lock version could leave
                        // them behind if it stopped in the middle of a truncation.
                        return hasEntry(iterator) && index(iterator) >= firstIndex
                                ? index(iterator)
                                : 0L;
                    }
                });
    }

    /** Returns the first index after the given one that lies within the log, but has no entry. */
    OptionalLong firstMissingAfter(long index) throws RocksDBException {
        long expected = Math.max(firstIndex, index + 1);
        try (RocksIterator iterator = db.newIterator(entries, readOptions)) {
            for (iterator.seek(key(expected)); hasEntry(iterator); iterator.next(), expected++) {
                if (index(iterator) != expected) {
                    return OptionalLong.of(expected);
                }
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Whether the iterator is at an entry. Throws on a read error, which must not look like the end
     * of the log.
     */
    private static boolean hasEntry(RocksIterator iterator) throws RocksDBException {
        iterator.status();
        return iterator.isValid();
    }

    private static long index(RocksIterator entry) {
        return ByteBuffer.wrap(entry.key()).getLong();
    }

    /** Returns the entry, or null if there is none. */
    byte @Nullable [] find(long index) throws RocksDBException {
        return index < firstIndex ? null : whileOpen(() -> db.get(entries, key(index)));
    }

    /** Passes the configuration entries to the consumer, in order. */
    void forEachConfiguration(Consumer<byte[]> consumer) throws RocksDBException {
        try (RocksIterator iterator = db.newIterator(configurations, readOptions)) {
            for (iterator.seek(key(firstIndex)); hasEntry(iterator); iterator.next()) {
                if (iterator.key().length == Long.BYTES) {
                    consumer.accept(iterator.value());
                }
            }
        }
    }

    /** A group of writes that take effect together or not at all, even if the machine crashes. */
    static final class Batch implements AutoCloseable {
        private final WriteBatch writes = new WriteBatch();
        private final RocksLog log;

        private Batch(RocksLog log) {
            this.log = log;
        }

        void put(long index, byte[] entry, boolean isConfiguration) throws RocksDBException {
            writes.put(log.entries, key(index), entry);
            if (isConfiguration) {
                writes.put(log.configurations, key(index), entry);
            }
        }

        private void delete(long from, long to) throws RocksDBException {
            // RocksDB gives an empty range a sequence number when it writes it, but none when it
            // recovers it, so the log would seem to have lost a write.
            if (from < to) {
                writes.deleteRange(log.entries, key(from), key(to));
                writes.deleteRange(log.configurations, key(from), key(to));
            }
        }

        @Override
        public void close() {
            writes.close();
        }
    }

    Batch batch() {
        return new Batch(this);
    }

    /** Writes the batch, and returns when it is on disk. */
    void write(Batch batch) throws RocksDBException {
        whileOpen(
                () -> {
                    db.write(writeOptions, batch.writes);
                    return true;
                });
    }

    /** Deletes the entries before the given index. */
    void truncateBefore(long index) throws RocksDBException {
        setFirstIndexAndDelete(index, index);
    }

    /** Deletes all entries; the next one gets the given index. */
    void restartAt(long index) throws RocksDBException {
        setFirstIndexAndDelete(index, Math.max(index, last() + 1));
    }

    private void setFirstIndexAndDelete(long index, long deleteBeforeIndex)
            throws RocksDBException {
        try (Batch batch = batch()) {
            batch.writes.put(configurations, FIRST_INDEX, key(index));
            batch.delete(
                    Math.min(deletedBeforeIndex, index), Math.max(firstIndex, deleteBeforeIndex));
            write(batch);
        }
        firstIndex = index;
        deletedBeforeIndex = index;
    }

    /** Deletes the entries after the given index. */
    void truncateAfter(long index) throws RocksDBException {
        try (Batch batch = batch()) {
            batch.delete(index + 1, Math.max(index, last()) + 1);
            write(batch);
        }
    }

    /** Frees disk space by deleting the SST files that contain only truncated entries. */
    void reclaim() throws RocksDBException {
        whileOpen(
                () -> {
                    List<byte[]> truncatedRange = Arrays.asList(key(0), key(firstIndex));
                    db.deleteFilesInRanges(entries, truncatedRange, false);
                    db.deleteFilesInRanges(configurations, truncatedRange, false);
                    return true;
                });
    }

    /** Returns the number of the last write, which RocksDB publishes only once it is on disk. */
    long sequence() {
        return whileOpen(db::getLatestSequenceNumber);
    }

    LogFloor.Position position() throws RocksDBException {
        RocksDB.LiveFiles live = whileOpen(() -> db.getLiveFiles(false));
        long manifest =
                namesOf(live).stream()
                        .filter(name -> name.startsWith(MANIFEST_PREFIX))
                        .mapToLong(name -> Long.parseLong(name.substring(MANIFEST_PREFIX.length())))
                        .findFirst()
                        .orElse(0);
        return new LogFloor.Position(sequence(), manifest, live.manifestFileSize);
    }

    static String manifestName(long number) {
        return String.format(Locale.ROOT, "%s%06d", MANIFEST_PREFIX, number);
    }

    /** Returns the names of the files that the log needs, apart from the write-ahead files. */
    List<String> liveFiles() throws RocksDBException {
        return namesOf(whileOpen(() -> db.getLiveFiles(false)));
    }

    private static List<String> namesOf(RocksDB.LiveFiles live) {
        // Each name starts with a slash.
        return live.files.stream()
                .map(name -> name.substring(1))
                .filter(name -> !name.startsWith("OPTIONS"))
                .toList();
    }

    /** Returns the number below which all write-ahead files are obsolete. */
    long oldestNeededWal() throws RocksDBException {
        return whileOpen(() -> db.getLongProperty("rocksdb.min-log-number-to-keep"));
    }

    /** Moves all writes so far into tables, and starts a new write-ahead file. */
    void flush() throws RocksDBException {
        try (Batch batch = batch();
                FlushOptions flushOptions = new FlushOptions().setAllowWriteStall(true)) {
            // RocksDB would keep an empty write-ahead file.
            batch.writes.delete(configurations, UNUSED_KEY);
            write(batch);
            whileOpen(
                    () -> {
                        db.flush(flushOptions, List.of(entries, configurations));
                        return true;
                    });
        }
    }

    private interface Operation<T, E extends Exception> {
        T run() throws E;
    }

    /** Keeps RocksDB open during the call: using it after it is closed would crash the process. */
    private <T, E extends Exception> T whileOpen(Operation<T, E> operation) throws E {
        closeLock.readLock().lock();
        try {
            if (isClosed) {
                throw new IllegalStateException("the log is closed");
            }
            return operation.run();
        } finally {
            closeLock.readLock().unlock();
        }
    }

    @Override
    public void close() {
        closeLock.writeLock().lock();
        try {
            if (!isClosed) {
                isClosed = true;
                configurations.close();
                entries.close();
                db.close();
                writeOptions.close();
                readOptions.close();
                familyOptions.close();
                options.close();
            }
        } finally {
            closeLock.writeLock().unlock();
        }
    }

    private static byte[] key(long index) {
        return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
