package io.raftlock.server.raft.storage;

import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_META_FILE;
import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_PREFIX;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;

import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state that a node has on its disk: its last snapshot and the log after it.
 *
 * @param state the state after the last readable entry, committed or not
 * @param lastIndex the index of the last log entry, or of the snapshot if no entry follows it
 * @param lastTerm the term at {@code lastIndex} or, if an entry is missing, the last term that was
 *     read before the gap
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
        Instant writeTime = lastWritten(root);
        long index = 0;
        long term = 0;
        Snapshot state = Snapshot.EMPTY;
        Optional<Path> snapshot = lastSnapshot(root.resolve("snapshot"));
        if (snapshot.isPresent()) {
            index = indexOf(snapshot.get());
            term = termOf(snapshot.get());
            try {
                state =
                        SnapshotFile.read(
                                snapshot.get().resolve(SnapshotFile.NAME), Formats.NEWEST);
            } catch (IOException | DamagedSnapshotException damage) {
                String message =
                        "the snapshot %s is damaged (%s)"
                                .formatted(snapshot.get(), damage.getMessage());
                return new SavedState(state, index, term, writeTime, Optional.of(message));
            }
        }
        copyLog(root.resolve("log"), scratch);
        WalCheck.Result walCheck = WalCheck.check(scratch);
        if (walCheck.damage().isPresent()) {
            String message = "the log after entry %d: %s".formatted(index, walCheck.damage().get());
            return new SavedState(state, index, term, writeTime, Optional.of(message));
        }
        walCheck.truncateTornWrites();
        try (RocksLog log = RocksLog.open(scratch)) {
            return replay(log, new SavedState(state, index, term, writeTime, Optional.empty()));
        } catch (RocksDBException damage) {
            String message = "the log after entry %d: %s".formatted(index, damage.getMessage());
            return new SavedState(state, index, term, writeTime, Optional.of(message));
        }
    }

    private static SavedState replay(RocksLog log, SavedState snapshot) throws RocksDBException {
        LogEntryDecoder decoder = LogEntryV2CodecFactory.getInstance().decoder();
        LockStateMachine machine = new LockStateMachine(snapshot.state());
        long last = Math.max(snapshot.lastIndex(), log.last());
        long term = snapshot.lastTerm();
        Optional<String> damage = Optional.empty();
        for (long index = snapshot.lastIndex() + 1; index <= last && damage.isEmpty(); index++) {
            byte[] bytes = log.find(index);
            LogEntry entry = bytes == null ? null : decoder.decode(bytes);
            if (entry == null) {
                damage = Optional.of("entry %d of the log is missing".formatted(index));
            } else {
                term = entry.getId().getTerm();
                if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                    machine.apply(index, EntryCodec.decode(entry.getData(), Formats.NEWEST));
                }
            }
        }
        return new SavedState(machine.snapshot(), last, term, snapshot.lastWritten(), damage);
    }

    private static Optional<Path> lastSnapshot(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.filter(each -> indexOf(each) > 0)
                    .max(Comparator.comparingLong(SavedState::indexOf));
        }
    }

    /** Returns the snapshot's last included term, or 0 if its metadata is unreadable. */
    private static long termOf(Path snapshot) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        boolean isRead = table.loadFromFile(snapshot.resolve(JRAFT_SNAPSHOT_META_FILE).toString());
        return isRead && table.hasMeta() ? table.getMeta().getLastIncludedTerm() : 0;
    }

    private static long indexOf(Path snapshot) {
        String name = String.valueOf(snapshot.getFileName());
        return name.startsWith(JRAFT_SNAPSHOT_PREFIX)
                ? Long.parseLong(name.substring(JRAFT_SNAPSHOT_PREFIX.length()))
                : 0;
    }

    /** Copies the log. SST files are immutable, so they are hard-linked where possible. */
    private static void copyLog(Path log, Path targetDirectory) throws IOException {
        Files.createDirectories(targetDirectory);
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
