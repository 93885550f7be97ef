package io.raftlock.server.raft.storage;

import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_META_FILE;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;

import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.FutureFormatException;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The state that a node has on its disk: its last snapshot and the log after it.
 *
 * @param state the state after the last readable entry, committed or not
 * @param lastIndex the index of that entry, or of the snapshot if no readable entry follows it; 0
 *     if nothing is readable
 * @param lastTerm the term at {@code lastIndex}
 * @param lastWritten when the node last wrote to its disk
 * @param damage what could not be read, for the operator
 */
public record SavedState(
        Snapshot state,
        long lastIndex,
        long lastTerm,
        Instant lastWritten,
        Optional<String> damage) {

    /**
     * Reads the data directory without changing it.
     *
     * @param scratch a directory to create on the same disk for a copy of the log, since RocksDB
     *     writes to any log that it opens
     */
    static SavedState read(Path root, Path scratch) throws IOException {
        SavedState snapshot = readSnapshot(root);
        SavedState saved = readLog(root, scratch, snapshot);
        for (String subdirectory : DataDirectory.RAFT_SUBDIRECTORIES) {
            if (!Files.isDirectory(root.resolve(subdirectory))) {
                saved = saved.withDamage("directory %s is missing".formatted(subdirectory));
            }
        }
        return VoteStorage.damageIn(root.resolve(DataDirectory.META))
                .map(saved::withDamage)
                .orElse(saved);
    }

    /**
     * Returns the saved state if it has no users. Works while the node is running. Empty also if
     * the data is unreadable, which the node's start reports.
     */
    public static Optional<Snapshot> ifWithoutUsers(Path root) {
        Path snapshots = root.resolve(DataDirectory.SNAPSHOT);
        Path scratch = root.resolve(Disks.SCRATCH_PREFIX + UUID.randomUUID());
        try {
            long index = SnapshotDirectory.newestIndex(snapshots);
            Path file = SnapshotDirectory.pathOf(snapshots, index).resolve(SnapshotFile.NAME);
            // The last user cannot be removed, so the log is rarely needed.
            if (index > 0 && !SnapshotFile.check(file, Formats.NEWEST).users().isEmpty()) {
                return Optional.empty();
            }
            // The copy of a log that is being written lacks its end, which counts as damage.
            return Optional.of(read(root, scratch))
                    .filter(saved -> saved.damage().isEmpty() || saved.lastIndex() > index)
                    .map(SavedState::state)
                    .filter(state -> state.users().isEmpty());
        } catch (IOException
                | UncheckedIOException
                | DamagedSnapshotException
                | FutureFormatException unreadable) {
            return Optional.empty();
        } finally {
            DataFiles.deleteQuietly(scratch);
        }
    }

    /** Returns a copy that reports this damage too. */
    public SavedState withDamage(String text) {
        String all = damage.map(earlier -> earlier + "; " + text).orElse(text);
        return new SavedState(state, lastIndex, lastTerm, lastWritten, Optional.of(all));
    }

    private static SavedState readSnapshot(Path root) throws IOException {
        Path snapshots = root.resolve(DataDirectory.SNAPSHOT);
        long index = SnapshotDirectory.newestIndex(snapshots);
        Instant writeTime = lastWritten(root);
        if (index == 0) {
            return new SavedState(Snapshot.EMPTY, 0, 0, writeTime, Optional.empty());
        }
        Path snapshot = SnapshotDirectory.pathOf(snapshots, index);
        long term = termOf(snapshot);
        try {
            Snapshot state = SnapshotFile.read(snapshot.resolve(SnapshotFile.NAME), Formats.NEWEST);
            return new SavedState(state, index, term, writeTime, Optional.empty());
        } catch (IOException | DamagedSnapshotException damage) {
            String message =
                    "the snapshot %s is damaged (%s)".formatted(snapshot, damage.getMessage());
            // The log may still reach back to the first entry.
            return new SavedState(Snapshot.EMPTY, 0, 0, writeTime, Optional.of(message));
        }
    }

    /** Applies as much of the log as can be read. */
    private static SavedState readLog(Path root, Path scratch, SavedState snapshot)
            throws IOException {
        copyLog(root.resolve(DataDirectory.LOG_DIRECTORY), scratch);
        Optional<String> damage;
        try {
            damage = LogCheck.prepare(root, scratch);
        } catch (RocksDBException failure) {
            damage = Optional.of(String.valueOf(failure.getMessage()));
        }
        SavedState saved = snapshot;
        // RocksDB may never return from a damaged record.
        WalCheck.Result wal = WalCheck.check(scratch);
        if (wal.damage().isEmpty()) {
            wal.truncateTornWrites();
            try (RocksLog log = RocksLog.openRemains(scratch)) {
                saved = replay(log, snapshot);
            } catch (RocksDBException failure) {
                damage = Optional.of(String.valueOf(failure.getMessage()));
            }
        }
        if (damage.isPresent()) {
            String text = damage.get().replace(scratch.toString(), DataDirectory.LOG_DIRECTORY);
            saved =
                    saved.withDamage(
                            "the log after entry %s: %s".formatted(snapshot.lastIndex(), text));
        }
        return snapshot.lastIndex() > 0 && snapshot.lastTerm() == 0
                ? saved.withDamage("the snapshot's metadata is unreadable")
                : saved;
    }

    private static SavedState replay(RocksLog log, SavedState snapshot) throws RocksDBException {
        LogEntryDecoder decoder = LogEntryV2CodecFactory.getInstance().decoder();
        LockStateMachine machine = new LockStateMachine(snapshot.state());
        long last = log.last();
        long index = snapshot.lastIndex();
        long term = snapshot.lastTerm();
        for (; index < last; index++) {
            byte[] bytes = log.find(index + 1);
            LogEntry entry = bytes == null ? null : decoder.decode(bytes);
            if (entry == null) {
                break;
            }
            term = entry.getId().getTerm();
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                machine.apply(index + 1, EntryCodec.decode(entry.getData(), Formats.NEWEST));
            }
        }
        SavedState saved =
                new SavedState(
                        machine.snapshot(), index, term, snapshot.lastWritten(), snapshot.damage());
        return index < last
                ? saved.withDamage("entry %s of the log is missing".formatted(index + 1))
                : saved;
    }

    /** Returns the snapshot's last included term, or 0 if its metadata is unreadable. */
    private static long termOf(Path snapshot) {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        try {
            boolean isRead =
                    table.loadFromFile(snapshot.resolve(JRAFT_SNAPSHOT_META_FILE).toString());
            return isRead && table.hasMeta() ? table.getMeta().getLastIncludedTerm() : 0;
        } catch (IOException unreadable) {
            return 0;
        }
    }

    /** Copies the log. SST files are immutable, so they are hard-linked where possible. */
    private static void copyLog(Path log, Path targetDirectory) throws IOException {
        Files.createDirectories(targetDirectory);
        if (!Files.exists(log)) {
            return;
        }
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = targetDirectory.resolve(String.valueOf(file.getFileName()));
                if (!file.toString().endsWith(".sst") || !tryLink(copy, file)) {
                    Files.copy(file, copy);
                }
            }
        }
    }

    private static boolean tryLink(Path link, Path file) {
        try {
            Files.createLink(link, file);
            return true;
        } catch (IOException | UnsupportedOperationException unsupported) {
            return false;
        }
    }

    private static Instant lastWritten(Path root) throws IOException {
        FileTime last = FileTime.fromMillis(0);
        for (String subdirectory : DataDirectory.RAFT_SUBDIRECTORIES) {
            if (!Files.exists(root.resolve(subdirectory))) {
                continue;
            }
            try (Stream<Path> files = Files.walk(root.resolve(subdirectory))) {
                List<Path> regularFiles = files.filter(Files::isRegularFile).toList();
                for (Path file : regularFiles) {
                    FileTime time = Files.getLastModifiedTime(file);
                    last = time.compareTo(last) > 0 ? time : last;
                }
            }
        }
        return last.toInstant();
    }
}
