package io.raftlock.server.raft.storage;

import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks that a log has everything that was ever synced to it, before RocksDB may write to it.
 * RocksDB would delete the files that a damaged log no longer refers to.
 *
 * <p>Each way of losing a write has a witness:
 *
 * <ul>
 *   <li>a damaged record in a write-ahead file: its checksum ({@link WalCheck});
 *   <li>the newest write-ahead file, or its end: the {@link LogFloor};
 *   <li>an older write-ahead file or a table, or its end: RocksDB's manifest;
 *   <li>the end of the manifest: the floor or, if that is not recent, a gap between the entries.
 * </ul>
 */
final class LogCheck {
    private LogCheck() {}

    /**
     * Describes what the log has lost, or else makes it ready to be opened by removing a torn last
     * write.
     *
     * @param root the data directory, which has the floor and the snapshots
     * @param log its log, or a copy of that
     * @throws RocksDBException if RocksDB finds damage, or cannot read the disk
     */
    static Optional<String> prepare(Path root, Path log) throws IOException, RocksDBException {
        WalCheck.Result wal = WalCheck.check(log);
        if (wal.damage().isPresent()) {
            return wal.damage();
        }
        // Without a floor, the log may be half created, or too old to be replayed in memory.
        Optional<LogFloor.Position> floor = LogFloor.read(root);
        if (floor.isPresent()) {
            if (wal.hasUnwrittenSectors()) {
                wal.truncateTornWrites();
            }
            Optional<String> loss = findLoss(root, log, floor.get());
            if (loss.isPresent()) {
                return loss;
            }
        }
        wal.truncateTornWrites();
        return Optional.empty();
    }

    private static Optional<String> findLoss(Path root, Path log, LogFloor.Position floor)
            throws IOException, RocksDBException {
        String manifestName = RocksLog.manifestName(floor.manifest());
        Path manifest = log.resolve(manifestName);
        // If the manifest is gone, RocksDB has either replaced it or will report it.
        if (Files.exists(manifest) && Files.size(manifest) < floor.manifestBytes()) {
            return Optional.of(
                    "file %s has %s of its %s bytes"
                            .formatted(manifestName, Files.size(manifest), floor.manifestBytes()));
        }
        try (RocksLog entries = RocksLog.openReadOnly(log)) {
            Optional<String> loss = findMissingEnd(entries, floor);
            return loss.isPresent() ? loss : findGap(root, entries);
        }
    }

    /**
     * Describes what a log has lost that was prepared and then opened. A write-ahead file can be
     * deleted in between, and a log without a floor has not been checked for gaps yet.
     */
    static Optional<String> checkOpened(Path root, RocksLog log)
            throws IOException, RocksDBException {
        Optional<LogFloor.Position> floor = LogFloor.read(root);
        return floor.isPresent() ? findMissingEnd(log, floor.get()) : findGap(root, log);
    }

    private static Optional<String> findMissingEnd(RocksLog log, LogFloor.Position floor)
            throws RocksDBException {
        return log.sequence() < floor.sequence()
                ? Optional.of(
                        "it has %s of its %s writes, so a *.log file was deleted or shortened"
                                .formatted(log.sequence(), floor.sequence()))
                : Optional.empty();
    }

    /** Describes the first entry that is missing between the snapshot and the end of the log. */
    static Optional<String> findGap(Path root, RocksLog log) throws IOException, RocksDBException {
        long snapshot = SnapshotDirectory.newestIndex(root.resolve(DataDirectory.SNAPSHOT));
        return log.firstMissingAfter(snapshot).stream()
                .mapToObj("entry %s is missing"::formatted)
                .findFirst();
    }
}
