package io.raftlock.server.raft.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;

/**
 * Queries the file system of a path. Use this class instead of {@link Files#getFileStore}, which
 * needs the path's mount point, and fails with "Mount point not found" in a chroot whose root is
 * not a mount point.
 */
public final class Disks {
    /**
     * The name prefix of short-lived files, which a killed process may leave in a data directory.
     */
    public static final String SCRATCH_PREFIX = "raft-lock-scratch-";

    private Disks() {}

    /**
     * Returns how many bytes this process can still write to the file system of the path.
     *
     * @throws IOException if that is unknown, for example because the path does not exist
     */
    public static long freeBytes(Path path) throws IOException {
        File file = path.toFile();
        long free = file.getUsableSpace();
        if (free > 0 || file.getTotalSpace() > 0) {
            return free;
        }
        // java.io.File reports every failure as zero; the file store gives the reason.
        return Files.getFileStore(path).getUsableSpace();
    }

    /**
     * Returns whether the kernel refuses writes to the path for a reason other than its
     * permissions. The mount table is not consulted, because a directory may be bind-mounted
     * writable from a read-only mount.
     */
    public static boolean isReadOnly(Path path) {
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
            return false;
        } catch (AccessDeniedException | NoSuchFileException otherCause) {
            return false;
        } catch (IOException refused) {
            return mayOwnerWrite(path);
        }
    }

    private static boolean mayOwnerWrite(Path path) {
        try {
            return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Creates and deletes a file in the directory, to find out whether that is possible. */
    public static void tryWriting(Path directory) throws IOException {
        Files.deleteIfExists(Files.createTempFile(directory, SCRATCH_PREFIX, null));
    }

    /** Returns what identifies the file itself, such as its inode, if the platform tells. */
    static Optional<Object> fileKey(Path file) throws IOException {
        return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    /** Whether the path still leads to the file that had this {@link #fileKey}. */
    static boolean isSameFile(Path file, Optional<Object> key) throws IOException {
        try {
            return fileKey(file).equals(key);
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    /** Returns the path, or its nearest parent that exists. */
    public static Path nearestExisting(Path path) {
        Path candidate = path.toAbsolutePath();
        while (!Files.exists(candidate) && candidate.getParent() != null) {
            candidate = candidate.getParent();
        }
        return candidate;
    }
}
