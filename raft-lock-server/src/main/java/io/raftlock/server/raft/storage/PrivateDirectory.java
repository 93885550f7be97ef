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
 * umask of the process, which Java cannot set, so the directories above them are closed instead.
 */
final class PrivateDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);

    /** Unlike the POSIX view, this has the setgid bit, which Kubernetes sets for an fsGroup. */
    private static final String MODE = "unix:mode";

    private static final int PERMISSIONS = 0b111_111_111_111;
    private static final int OTHERS = 0b111;

    private PrivateDirectory() {}

    /** Creates the directory for that user alone, unless it exists. */
    static void create(Path root, FileOwner user) throws IOException {
        Path existing = Disks.nearestExisting(root);
        create(root);
        for (Path made = root.toAbsolutePath();
                made != null && !made.equals(existing);
                made = made.getParent()) {
            if (!made.normalize().startsWith(root.toAbsolutePath().normalize())
                    && !made.endsWith("..")) {
                letAllPass(made);
            }
            user.take(made);
        }
    }

    /** Under a strict umask, a parent that root creates would lock the node's user out. */
    private static void letAllPass(Path parent) {
        boolean unused = parent.toFile().setExecutable(true, /* ownerOnly= */ false);
    }

    private static void create(Path root) throws IOException {
        if (hasModes(root)) {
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
     * Takes all permissions from others than the owner and the group, on the directory and on its
     * entries: the root of a volume often belongs to somebody else, and cannot be changed. Warns if
     * data stay readable. Call it only for a directory that is known to be this node's.
     */
    static void restrict(Path root) throws IOException {
        if (!hasModes(root)) {
            return;
        }
        boolean isRootClosed = close(root);
        List<Path> entries;
        try (Stream<Path> all = Files.list(root)) {
            entries = all.toList();
        }
        for (Path entry : entries) {
            boolean isPart = DataDirectory.PARTS.contains(String.valueOf(entry.getFileName()));
            // A part may be a link to another disk; other links lead to what is not the node's.
            boolean isLink = Files.isSymbolicLink(entry);
            if ((isPart || !isLink) && !close(entry) && isPart && (isLink || !isRootClosed)) {
                LOG.warn(
                        "other users can read {}: have its owner run \"chmod o= {}\"",
                        entry,
                        entry);
            }
        }
    }

    /** Closes a file that is created after {@link #restrict}, if its file system allows that. */
    static void restrictFile(Path file) {
        if (hasModes(file)) {
            boolean unused = close(file);
        }
    }

    /** Returns whether others have no access now. */
    private static boolean close(Path path) {
        try {
            int mode = (Integer) Files.getAttribute(path, MODE);
            if ((mode & OTHERS) != 0) {
                Files.setAttribute(path, MODE, mode & PERMISSIONS & ~OTHERS);
            }
            return true;
        } catch (NoSuchFileException gone) {
            return true;
        } catch (IOException notPermitted) {
            return false;
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
