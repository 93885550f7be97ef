package io.raftlock.server.raft.storage;

import io.raftlock.server.format.FutureFormatException;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The data directory of a stopped node. No node can start in the directory while this object is
 * open.
 *
 * <p>The directory's content is replaced atomically. The new content is staged in a subdirectory;
 * once the subdirectory is renamed to mark it complete, any later {@link #open} finishes an
 * interrupted replacement. Staging next to the data directory would not work, as the data directory
 * can be a mount point.
 */
public final class OfflineDirectory implements AutoCloseable {
    private static final String STAGING_DIRECTORY = "new";

    /** The name that the staging directory is given once its content is complete. */
    private static final String REPLACEMENT = "replacement";

    private static final String OLD_CONTENT = "replaced";

    /** Renames a file or directory durably. */
    interface Mover {
        void move(Path from, Path to) throws IOException;
    }

    private final Path root;
    private final FileChannel lock;
    private final Mover mover;
    private final FileOwner user;
    private boolean wasInterrupted;

    private OfflineDirectory(Path root, FileChannel lock, Mover mover, FileOwner user) {
        this.root = root;
        this.lock = lock;
        this.mover = mover;
        this.user = user;
    }

    /**
     * Opens the directory, and creates it if it does not exist.
     *
     * @throws NodeStartException if it belongs to another node, or is in use
     */
    public static OfflineDirectory open(Path root, String cluster, String nodeId)
            throws NodeStartException {
        return open(root, cluster, nodeId, DurableFile::move);
    }

    /** Opens the directory with an injected {@link Mover}, for tests. */
    static OfflineDirectory open(Path root, String cluster, String nodeId, Mover mover)
            throws NodeStartException {
        try {
            FileOwner user = FileOwner.ofDataDirectory(root);
            PrivateDirectory.create(root, user);
            FileChannel lock = DataDirectory.lock(root);
            OfflineDirectory offlineDirectory = new OfflineDirectory(root, lock, mover, user);
            try {
                // If the superuser created the lock file, make the node's user its owner.
                user.take(root.resolve(DataDirectory.LOCK));
                delete(root.resolve(STAGING_DIRECTORY));
                if (Files.exists(root.resolve(REPLACEMENT))) {
                    Optional<Path> _ = offlineDirectory.finishReplacement();
                    offlineDirectory.wasInterrupted = true;
                }
                requireOwnDirectory(root, cluster, nodeId);
                PrivateDirectory.restrict(root);
                return offlineDirectory;
            } catch (IOException | NodeStartException failure) {
                offlineDirectory.close();
                throw failure;
            }
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }

    private static void requireOwnDirectory(Path root, String cluster, String nodeId)
            throws NodeStartException {
        try {
            Optional<String> _ =
                    DataDirectory.membership(root, cluster, nodeId, Function.identity());
        } catch (DamagedFileException damage) {
            // Such a directory is what a recovery is for.
            if (!DataDirectory.hasVoted(root)) {
                throw damage;
            }
        }
    }

    static void requireNoInterruptedReplacement(Path root) throws NodeStartException {
        if (Files.exists(root.resolve(REPLACEMENT))
                || Files.exists(root.resolve(STAGING_DIRECTORY))) {
            throw new NodeStartException(
                    ("the replacement of data directory %s was interrupted: run the same command"
                                    + " (restore or recover) again")
                            .formatted(root));
        }
    }

    /** Whether {@link #open} completed an interrupted call to {@link #replace}. */
    public boolean wasInterrupted() {
        return wasInterrupted;
    }

    /** Whether the node has taken part in a cluster. */
    public boolean hasData() {
        return DataDirectory.hasVoted(root);
    }

    /** Reads the state that the node has on its disk, and changes nothing. */
    public SavedState read() throws NodeStartException {
        Path scratch = root.resolve(STAGING_DIRECTORY);
        try {
            try {
                return SavedState.read(root, scratch);
            } finally {
                delete(scratch);
            }
        } catch (FutureFormatException newerFormat) {
            throw new NodeStartException(
                    "%s: %s".formatted(root, newerFormat.getMessage()), newerFormat);
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }

    /**
     * Durably replaces the directory's content.
     *
     * @return where the old content is kept, if there was any
     */
    public Optional<Path> replace(FirstFiles content) throws NodeStartException {
        Path staging = root.resolve(STAGING_DIRECTORY);
        try {
            delete(staging);
            content.write(staging);
            user.chownDataDirectory(staging);
            mover.move(staging, root.resolve(REPLACEMENT));
            return finishReplacement();
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }

    /**
     * Skips the log ahead to {@code index}, by writing the saved state as a snapshot at that index.
     * Only for a cluster of one member, where every entry on disk is committed.
     *
     * @param saved what {@link #read} has returned
     */
    public void skipTo(long index, SavedState saved, Member voter) throws NodeStartException {
        SnapshotDirectory snapshot =
                new SnapshotDirectory(saved.state(), index, saved.lastTerm(), voter);
        Path staging = root.resolve(STAGING_DIRECTORY);
        try {
            snapshot.write(staging);
            mover.move(staging, root.resolve("snapshot").resolve(snapshot.name()));
        } catch (IOException failure) {
            throw DataDirectory.unusable(root, failure);
        }
    }

    /** Moves the staged content into place. Can be repeated after a crash at any step. */
    private Optional<Path> finishReplacement() throws IOException {
        Path replacement = root.resolve(REPLACEMENT);
        Path oldContent = Files.createDirectories(replacement.resolve(OLD_CONTENT));
        if (Files.exists(replacement.resolve(DataDirectory.IDENTITY))) {
            // Remove the identity file first, so that no node can start with a half-replaced
            // directory.
            moveIfExists(root.resolve(DataDirectory.IDENTITY), oldContent);
            for (String name : namesToReplace()) {
                if (Files.exists(replacement.resolve(name))) {
                    moveIfExists(root.resolve(name), oldContent);
                    mover.move(replacement.resolve(name), root.resolve(name));
                }
            }
            mover.move(
                    replacement.resolve(DataDirectory.IDENTITY),
                    root.resolve(DataDirectory.IDENTITY));
        }
        user.chownDataDirectory(oldContent);
        user.chownDataDirectory(root);
        Optional<Path> archive = Optional.empty();
        boolean hadRaftData = DataDirectory.hasVoted(oldContent);
        if (hadRaftData) {
            archive = Optional.of(unusedArchivePath());
            mover.move(oldContent, archive.get());
        }
        delete(replacement);
        return archive;
    }

    private static List<String> namesToReplace() {
        return Stream.concat(
                        Stream.of(DataDirectory.MEMBERSHIP),
                        DataDirectory.RAFT_SUBDIRECTORIES.stream())
                .toList();
    }

    private void moveIfExists(Path file, Path directory) throws IOException {
        if (Files.exists(file)) {
            mover.move(file, directory.resolve(file.getFileName()));
        }
    }

    private Path unusedArchivePath() {
        int number = 1;
        while (Files.exists(root.resolve(OLD_CONTENT + "-" + number))) {
            number++;
        }
        return root.resolve(OLD_CONTENT + "-" + number);
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> files = Files.walk(tree)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException ignored) {
            // The lock is released when the process exits, at the latest.
        }
    }
}
