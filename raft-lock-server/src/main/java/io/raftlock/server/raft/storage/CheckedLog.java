package io.raftlock.server.raft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;

import io.raftlock.server.metrics.Histogram;
import io.raftlock.server.raft.Failures;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The Raft engine's log storage. It checks the log for damage before opening it, and reports the
 * cause of any failure to open, read or write it. One thread of the engine writes, any thread
 * reads.
 */
public final class CheckedLog implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedLog.class);

    private final Path root;
    private final Path directory;
    private final LogFloor floor;
    private final Failures failures;
    private final Histogram syncDurations;
    private final WalRoom walPreallocator;
    private final RecentEntries recentEntries = new RecentEntries();

    // Set by open() and init().
    private @Nullable RocksLog log;
    private @Nullable LogEntryEncoder encoder;
    private @Nullable LogEntryDecoder decoder;
    private String group = "";

    private volatile @Nullable OpenFiles files;

    /** The index passed to the last {@link #truncatePrefix} call. The next call truncates there. */
    private long deferredTruncationIndex;

    private volatile long syncedIndex;

    /**
     * Creates a log that records the duration of each append in {@code syncDurations}.
     *
     * @param directory the log's subdirectory of a data directory
     */
    public CheckedLog(Path directory, Failures failures, Histogram syncDurations) {
        this.syncDurations = syncDurations;
        this.directory = directory;
        this.root = Objects.requireNonNull(directory.toAbsolutePath().getParent());
        this.floor = new LogFloor(root);
        this.failures = failures;
        this.walPreallocator = new WalRoom(directory);
    }

    /**
     * Returns the last index that is on disk, in the log or in a snapshot. May be called from any
     * thread.
     */
    public long syncedIndex() {
        return syncedIndex;
    }

    // -- open and close

    /**
     * Checks and opens the log, or reports a failure and returns false. Call this before the engine
     * is created: an engine whose {@link #init} fails never releases its threads.
     */
    public boolean open() {
        try {
            // Check for damage first, because RocksDB writes even to a damaged log on opening it.
            Optional<String> damage = LogCheck.prepare(root, directory);
            if (damage.isEmpty()) {
                RocksLog rocksLog = RocksLog.open(directory);
                log = rocksLog;
                syncedIndex = Math.max(rocksLog.last(), rocksLog.first() - 1);
                damage = LogCheck.checkOpened(root, rocksLog);
            }
            return damage.isEmpty() || failInit(damageMessage("(" + damage.get() + ")"));
        } catch (IOException | RocksDBException failure) {
            return failInit(failure);
        }
    }

    @Override
    public boolean init(LogStorageOptions options) {
        group = options.getGroupId();
        encoder = options.getLogEntryCodecFactory().encoder();
        decoder = options.getLogEntryCodecFactory().decoder();
        if (log == null && !open()) {
            return false;
        }
        try {
            dropPlaceholder(log());
            log().forEachConfiguration(
                            entry -> addConfiguration(entry, options.getConfigurationManager()));
            return true;
        } catch (RocksDBException failure) {
            return failInit(failure);
        }
    }

    /**
     * Starts to keep the {@link LogFloor}. Must be called once the vote has been saved, and before
     * the node votes or stores an entry.
     *
     * @return the files of the running node, or empty if a failure has been reported
     */
    public Optional<OpenFiles> watchFiles() {
        try {
            OpenFiles openFiles = new OpenFiles(root, log(), floor);
            openFiles.saveFloor();
            files = openFiles;
            return Optional.of(openFiles);
        } catch (IOException | RocksDBException failure) {
            recordFailure("the log", "read", failure);
            return Optional.empty();
        }
    }

    /**
     * Removes the term 0 entry with which earlier versions started a new log after installing a
     * snapshot. A node whose log ended with that entry would vote for any candidate.
     */
    private void dropPlaceholder(RocksLog rocksLog) throws RocksDBException {
        LogEntry last = read(rocksLog.last());
        if (last != null && last.getId().getTerm() == 0) {
            rocksLog.restartAt(last.getId().getIndex());
            syncedIndex = rocksLog.first() - 1;
        }
    }

    private void addConfiguration(byte[] entry, ConfigurationManager configurations) {
        LogEntry change = Objects.requireNonNull(decoder).decode(entry);
        if (change != null) {
            configurations.add(
                    new ConfigurationEntry(
                            change.getId(),
                            new Configuration(change.getPeers(), change.getLearners()),
                            change.getOldPeers() == null
                                    ? new Configuration()
                                    : new Configuration(
                                            change.getOldPeers(), change.getOldLearners())));
        }
    }

    @Override
    public void shutdown() {
        if (files != null) {
            files.close();
        }
        floor.close();
        if (log != null) {
            log.close();
        }
        walPreallocator.close();
    }

    // -- read

    @Override
    public long getFirstLogIndex() {
        return log().first();
    }

    @Override
    public long getLastLogIndex() {
        try {
            return log().last();
        } catch (RocksDBException failure) {
            recordFailure("the log", "read", failure);
            throw new IllegalStateException(failure);
        }
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogEntry entry = recentEntries.find(index);
        if (entry != null) {
            return entry;
        }
        try {
            return read(index);
        } catch (RocksDBException failure) {
            // Record the reason, which the engine omits when it stops.
            recordFailure("entry " + index + " of the log", "read", failure);
            return null;
        }
    }

    private @Nullable LogEntry read(long index) throws RocksDBException {
        byte[] encodedEntry = log().find(index);
        return encodedEntry == null ? null : Objects.requireNonNull(decoder).decode(encodedEntry);
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    // -- write

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return 0;
        }
        boolean isWritten = tryWrite(() -> append(entries));
        if (isWritten) {
            syncedIndex = entries.getLast().getId().getIndex();
            recentEntries.addAll(entries);
        }
        walPreallocator.replenish();
        return isWritten ? entries.size() : 0;
    }

    private void append(List<LogEntry> entries) throws RocksDBException {
        try (RocksLog.Batch batch = log().batch()) {
            for (LogEntry entry : entries) {
                byte[] content = Objects.requireNonNull(encoder).encode(entry);
                batch.put(
                        entry.getId().getIndex(),
                        content,
                        entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION);
                walPreallocator.countEntry(content.length);
            }
            long startNanos = System.nanoTime();
            log().write(batch);
            syncDurations.record(System.nanoTime() - startNanos);
        }
    }

    /**
     * Truncates the log at the index requested by the previous call. The engine may truncate
     * entries that the replicator of a slow follower is about to read, and stops the node if that
     * read fails. Deferring the truncation by one snapshot gives the replicator time to read them.
     *
     * <p>If the log ends before {@code firstKept}, it is truncated at once, as the next append
     * would otherwise leave a gap. No replicator reads such a log: only a follower's log can end
     * before its snapshot.
     */
    @Override
    public boolean truncatePrefix(long firstKept) {
        boolean leavesGap = firstKept > getLastLogIndex() + 1;
        long truncationIndex = leavesGap ? firstKept : deferredTruncationIndex;
        deferredTruncationIndex = firstKept;
        if (leavesGap) {
            syncedIndex = firstKept - 1;
        }
        return truncationIndex <= log().first() || tryWrite(() -> truncateBefore(truncationIndex));
    }

    private void truncateBefore(long index) throws RocksDBException {
        recentEntries.clear();
        log().truncateBefore(index);
        ThreadPoolsFactory.runInThread(group, this::reclaim);
    }

    private void reclaim() {
        try {
            log().reclaim();
        } catch (RocksDBException | IllegalStateException failure) {
            LOG.debug("Cannot delete obsolete log files in {}", directory, failure);
        }
    }

    @Override
    public boolean truncateSuffix(long lastKept) {
        syncedIndex = lastKept;
        recentEntries.clear();
        return tryWrite(() -> log().truncateAfter(lastKept));
    }

    @Override
    public boolean reset(long nextIndex) {
        recentEntries.clear();
        deferredTruncationIndex = 0;
        syncedIndex = nextIndex - 1;
        return tryWrite(() -> log().restartAt(nextIndex));
    }

    private interface Write {
        void run() throws RocksDBException;
    }

    private boolean tryWrite(Write write) {
        try {
            write.run();
            floor.raise(log().sequence());
            return true;
        } catch (RocksDBException failure) {
            recordFailure("the log", "written", failure);
            return false;
        }
    }

    // -- failures

    private RocksLog log() {
        return Objects.requireNonNull(log, "not open");
    }

    private void recordFailure(String subject, String readOrWritten, Exception failure) {
        failures.note(
                "%s in %s cannot be %s %s"
                        .formatted(
                                subject,
                                directory,
                                readOrWritten,
                                DiskFault.explain(
                                        directory,
                                        failure,
                                        "check its disk and free up space if it is full, then start"
                                                + " the node again")),
                failure);
    }

    private String damageMessage(String details) {
        return "the log in %s is damaged %s, and entries that this node acknowledged may be lost: %s"
                .formatted(directory, details, DataDirectory.REBUILD);
    }

    private boolean failInit(Exception failure) {
        return failInit(
                DiskFault.of(directory, failure) == null
                        ? damageMessage("(" + failure.getMessage() + ")")
                        : "the log in %s cannot be opened %s"
                                .formatted(directory, DiskFault.explain(directory, failure, "")));
    }

    private boolean failInit(String message) {
        shutdown();
        failures.report(message, new IllegalStateException(message));
        return false;
    }
}
