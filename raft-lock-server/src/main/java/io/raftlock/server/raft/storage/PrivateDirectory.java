package io.raftlock.server.raft.storage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps other users of the machine out of a data directory. The engine creates its files with the
 * umask of the process, which Java cannot set, so access to their parent directories is restricted
 * instead.
 */
final class PrivateDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);

    /**
     * The file mode attribute. Unlike the POSIX view, it includes the setgid bit, which Kubernetes
     * sets for an fsGroup.
     */
    private static final String MODE = "unix:mode";

    private static final int PERMISSIONS_MASK = 0b111_111_111_111;
    private static final int OTHERS_MASK = 0b111;

    private PrivateDirectory() {}

    /**
     * Creates the directory with access for {@code user} alone, unless it exists. The user takes
     * ownership of every directory created.
     */
    static void create(Path root, FileOwner user) throws IOException {
        Path existing = Disks.nearestExisting(root);
        create(root);
        for (Path created = root.toAbsolutePath();
                created != null && !created.equals(existing);
                created = created.getParent()) {
            if (!created.normalize().startsWith(root.toAbsolutePath().normalize())
                    && !created.endsWith("..")) {
                allowTraversal(created);
            }
            // If this process runs as root, chown the new directory to the node's user.
            user.take(created);
        }
    }

    /**
     * Lets all users traverse the directory. Under a strict umask, a parent directory created by
     * the root user would lock the node's user out.
     */
    private static void allowTraversal(Path parent) {
        boolean _ = parent.toFile().setExecutable(true, /* ownerOnly= */ false);
    }

    private static void create(Path root) throws IOException {
        if (supportsUnixModes(root)) {
            Path parent = root.toAbsolutePath().getParent();
            if (parent != null && !Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            if (!Files.isDirectory(root)) {
                Files.createDirectories(
                        root,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
            }
        } else {
            Files.createDirectories(root);
        }
    }

    /**
     * Applies {@code chmod o=} to the directory, and also to its entries, because the root of a
     * volume often belongs to another user and cannot be changed. Warns if data remains readable.
     * Call this only for a directory known to belong to this node.
     */
    static void restrict(Path root) throws IOException {
        if (!supportsUnixModes(root)) {
            return;
        }
        boolean isRootPrivate = denyOthers(root);
        List<Path> entries;
        try (Stream<Path> all = Files.list(root)) {
            entries = all.toList();
        }
        for (Path entry : entries) {
            boolean isRaftSubdirectory =
                    DataDirectory.RAFT_SUBDIRECTORIES.contains(String.valueOf(entry.getFileName()));
            // The log, vote or snapshot directory may be a link to another disk. Other links point
            // to files that are not the node's.
            boolean isLink = Files.isSymbolicLink(entry);
            if ((isRaftSubdirectory || !isLink)
                    && !denyOthers(entry)
                    && isRaftSubdirectory
                    && (isLink || !isRootPrivate)) {
                LOG.warn(
                        "other users can read {}: have its owner run \"chmod o= {}\"",
                        entry,
                        entry);
            }
        }
    }

    /**
     * Denies other users access to a file that is created after {@link #restrict}, if its file
     * system allows that.
     */
    static void restrictFile(Path file) {
        if (supportsUnixModes(file)) {
            boolean _ = denyOthers(file);
        }
    }

    /** Removes all permissions for others, and returns whether they now have no access. */
    private static boolean denyOthers(Path path) {
        try {
            int mode = (Integer) Files.getAttribute(path, MODE);
            if ((mode & OTHERS_MASK) != 0) {
                Files.setAttribute(path, MODE, mode & PERMISSIONS_MASK & ~OTHERS_MASK);
            }
            return true;
        } catch (NoSuchFileException gone) {
            return true;
        } catch (IOException notPermitted) {
            return false;
        }
    }

    private static boolean supportsUnixModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
