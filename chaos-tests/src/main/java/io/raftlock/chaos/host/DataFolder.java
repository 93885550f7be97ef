package io.raftlock.chaos.host;

import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Unchecked;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The directory that a node keeps its state in, and the ways in which an operator loses it. The
 * state itself is kept, and can be put back. To be changed while the node does not run.
 */
public final class DataFolder {
    private static final String AWAY = "-away";
    private static final String MISSPELT = "-misspelt";
    private static final String DELETED_WAL = "-deleted-wal";
    private static final String LOG = "log";

    private final Path folder;
    private final Path configFile;
    private final Path away;
    private final Path misspelt;
    private final Path deletedWal;
    private boolean isLost;
    private boolean isNew;
    private boolean lacksWal;

    /**
     * @param folder as the configuration names it
     * @param configFile of the node
     */
    public DataFolder(Path folder, Path configFile) {
        this.folder = folder;
        this.configFile = configFile;
        away = folder.resolveSibling(folder.getFileName() + AWAY);
        misspelt = folder.resolveSibling(folder.getFileName() + MISSPELT);
        deletedWal = folder.resolveSibling(folder.getFileName() + DELETED_WAL);
    }

    /** The disk is gone with all that was on it. */
    public void wipe() {
        lose(() -> Files.move(folder, away));
    }

    /** A volume that was never used is mounted in the place of the old one. */
    public void remount() {
        lose(
                () -> {
                    Files.move(folder, away);
                    Files.createDirectory(folder);
                });
    }

    /** The configuration names a directory that is not there; the right one stays where it is. */
    public void misspell() {
        lose(() -> rename(folder, misspelt));
    }

    /**
     * Takes the write-ahead files away. Unlike the other changes, it may be made while the node
     * runs, which then writes to the files as if they had been deleted.
     */
    public void deleteWal() {
        Unchecked.run(() -> moveWal(folder.resolve(LOG), Files.createDirectories(deletedWal)));
        lacksWal = true;
    }

    /** Puts the write-ahead files back. Returns when a power failure cannot undo that. */
    public void restoreWal() {
        Unchecked.run(
                () -> {
                    moveWal(deletedWal, folder.resolve(LOG));
                    Folders.delete(deletedWal);
                    sync(folder.resolve(LOG));
                });
        lacksWal = false;
    }

    private static void moveWal(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, "*.log")) {
            for (Path file : files) {
                try {
                    Files.move(file, to.resolve(file.getFileName()));
                } catch (NoSuchFileException | FileAlreadyExistsException obsolete) {
                    // RocksDB has just deleted the file, or has reused its number.
                }
            }
        }
    }

    /**
     * Replaces the disk by an empty one for good. Returns when a power failure cannot bring the old
     * data back.
     *
     * @throws UncheckedIOException if the disk does not work
     */
    public void erase() {
        // Undo a temporary loss first. Otherwise the misspelt path would stay in the configuration,
        // or the old data would stay on the disk, and later faults would act on the wrong data.
        restore();
        Unchecked.run(
                () -> {
                    Folders.delete(folder);
                    Files.createDirectories(folder);
                    syncParent();
                });
        isLost = true;
        isNew = true;
    }

    /** The cluster has been asked to take the node with its new disk. */
    public void admit() {
        isLost = false;
    }

    /** The node is a member with its new disk. */
    public void settle() {
        isLost = false;
        isNew = false;
    }

    /** Whether the node lacks its data, and the cluster does not know that. */
    public boolean isLost() {
        return isLost;
    }

    /** Whether the node has the data with which it is a member. */
    public boolean isSettled() {
        return !isLost && !isNew && !lacksWal;
    }

    /**
     * Puts back what was lost, in place of whatever the node has written since. Returns when a
     * power failure cannot undo that.
     */
    public void restore() {
        if (!isLost || isNew) {
            return;
        }
        Unchecked.run(
                () -> {
                    if (Files.exists(away)) {
                        Folders.delete(folder);
                        Files.move(away, folder);
                    } else {
                        Folders.delete(misspelt);
                        rename(misspelt, folder);
                    }
                    syncParent();
                });
        isLost = false;
    }

    private void syncParent() throws IOException {
        sync(folder.resolveSibling(""));
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private void lose(Unchecked.Action how) {
        if (isLost) {
            throw new IllegalStateException(folder + " is lost already");
        }
        Unchecked.run(how);
        isLost = true;
    }

    /** Has the configuration name another directory. */
    private void rename(Path from, Path to) throws IOException {
        String config = Files.readString(configFile);
        String changed = config.replace(quoted(from), quoted(to));
        if (changed.equals(config)) {
            throw new IOException("%s does not name %s".formatted(configFile, from));
        }
        Files.writeString(configFile, changed);
    }

    private static String quoted(Path path) {
        return "\"" + path + '"';
    }
}
