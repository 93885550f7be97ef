package io.raftlock.server.raft.storage;

import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the files of a running node are still in its data directory, and replaces those that
 * it safely can. Only a file that is certainly gone counts: any other error leaves the question
 * open. Thread-safe.
 */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

    private final Path root;
    private final Path logDirectory;
    private final Path vote;
    private final Optional<Object> voteKey;
    private final RocksLog log;
    private final LogFloor floor;
    private final WalFiles walFiles;

    // Guarded by this.
    private boolean isClosed;

    /** Starts from the files that exist now. The vote must have been saved. */
    OpenFiles(Path root, RocksLog log, LogFloor floor) throws IOException {
        this.root = root;
        this.log = log;
        this.floor = floor;
        logDirectory = root.resolve(DataDirectory.LOG_DIRECTORY);
        vote = root.resolve(DataDirectory.META).resolve(VoteStorage.FILE);
        voteKey = Disks.fileKey(vote);
        walFiles = new WalFiles(logDirectory, log);
    }

    /**
     * Saves the {@link LogFloor}, and makes the log durable again if a write-ahead file is gone.
     *
     * @return a lost file that cannot be replaced, in which case nothing was written
     */
    public synchronized Optional<Path> maintain() {
        if (isClosed) {
            return Optional.empty();
        }
        try {
            Optional<Path> lostFile = findIrreplaceable();
            if (lostFile.isEmpty()) {
                lostFile = replaceWal();
            }
            if (lostFile.isEmpty()) {
                saveFloor();
            }
            return lostFile;
        } catch (RocksDBException failure) {
            LOG.debug("Cannot list the files in {}", logDirectory, failure);
            return Optional.empty();
        }
    }

    synchronized void saveFloor() throws RocksDBException {
        floor.sync(log.position());
    }

    /** Returns a lost file of the log, the vote or the membership. Writes nothing. */
    public Optional<Path> findLost() {
        try {
            Optional<Path> lostFile = findIrreplaceable();
            return lostFile.isPresent() ? lostFile : walFiles.findLost();
        } catch (RocksDBException | IllegalStateException failedOrClosed) {
            LOG.debug("Cannot list the files in {}", logDirectory, failedOrClosed);
            return Optional.empty();
        }
    }

    /** Whether the snapshot at this index, or a later one, has lost a file. */
    public boolean isSnapshotLost(long index) {
        Path snapshots = root.resolve(DataDirectory.SNAPSHOT);
        try {
            long newestIndex = SnapshotDirectory.newestIndex(snapshots);
            return index > 0
                    && (newestIndex < index
                            || SnapshotDirectory.filesOf(snapshots, newestIndex).stream()
                                    .anyMatch(OpenFiles::isGone));
        } catch (IOException unknown) {
            return false;
        }
    }

    private Optional<Path> findIrreplaceable() throws RocksDBException {
        Optional<Path> lostFile =
                Stream.of(
                                vote,
                                root.resolve(DataDirectory.MEMBERSHIP),
                                root.resolve(DataDirectory.IDENTITY))
                        .filter(file -> isGone(file) || (file.equals(vote) && isVoteReplaced()))
                        .findFirst();
        if (lostFile.isPresent()) {
            return Files.notExists(root) ? Optional.of(root) : lostFile;
        }
        List<String> missingNames =
                log.liveFiles().stream()
                        .filter(name -> isGone(logDirectory.resolve(name)))
                        .toList();
        // RocksDB may have deleted a file since it listed it, but then it no longer lists it.
        List<String> neededNames = missingNames.isEmpty() ? List.of() : log.liveFiles();
        return missingNames.stream()
                .filter(neededNames::contains)
                .map(logDirectory::resolve)
                .findFirst();
    }

    /** The node would keep saving its vote in the old file. */
    private boolean isVoteReplaced() {
        try {
            return !Disks.isSameFile(vote, voteKey);
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isGone(Path file) {
        try {
            return Files.size(file) == 0;
        } catch (NoSuchFileException missing) {
            return true;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Returns the lost write-ahead file if its entries could not be saved elsewhere. */
    private Optional<Path> replaceWal() throws RocksDBException {
        Optional<Path> lostFile = walFiles.findLost();
        if (lostFile.isEmpty()) {
            return lostFile;
        }
        try {
            log.flush();
        } catch (RocksDBException failure) {
            LOG.warn(
                    "The entries of {} cannot be saved again ({})",
                    lostFile.get(),
                    DiskFault.reason(logDirectory, failure));
            return lostFile;
        }
        LOG.warn(
                "The write-ahead file {} was deleted or emptied. The node has saved its entries"
                        + " again, and nothing is lost: exclude {} from clean-up jobs and log rotation",
                lostFile.get(),
                root);
        // Remember the new file.
        Optional<Path> _ = walFiles.findLost();
        return Optional.empty();
    }

    /** Maintains the files for the last time. Must be called before the log is closed. */
    synchronized void close() {
        Optional<Path> _ = maintain();
        isClosed = true;
    }
}
