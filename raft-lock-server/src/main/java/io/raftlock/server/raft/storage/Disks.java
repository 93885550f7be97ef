package io.raftlock.server.raft.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The one place that asks about the file system of a path. {@link Files#getFileStore} needs the
 * path's mount point, and fails with "Mount point not found" in a chroot whose root is not one.
 */
public final class Disks {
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
        // File reports every failure as zero; the file store gives the reason.
        return Files.getFileStore(path).getUsableSpace();
    }

    /** Returns whether the file system of the path is known to be mounted read-only. */
    public static boolean isReadOnly(Path path) {
        try {
            return Files.getFileStore(path).isReadOnly();
        } catch (IOException unknown) {
            return false;
        }
    }
}
