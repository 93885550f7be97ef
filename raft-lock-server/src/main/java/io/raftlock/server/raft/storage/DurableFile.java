package io.raftlock.server.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/** Writes small files durably and atomically. */
public final class DurableFile {
    /** The suffix of the temporary file that is written and then renamed into place. */
    static final String TEMP_SUFFIX = ".new";

    private DurableFile() {}

    /**
     * Writes the whole file or nothing, even if the machine crashes; returns when it is on disk.
     */
    static void write(Path file, byte[] content) throws IOException {
        Path tempFile = file.resolveSibling(file.getFileName() + TEMP_SUFFIX);
        Files.write(tempFile, content);
        PrivateDirectory.restrictFile(tempFile);
        force(tempFile, StandardOpenOption.WRITE);
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        forceName(file);
    }

    /** Syncs a file that was overwritten in place. */
    static void forceContent(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(false);
        }
    }

    /** Returns the CRC-32C of the first {@code length} bytes. */
    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Deletes the file, if it exists, so that it does not reappear after a crash. */
    static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            forceName(file);
        }
    }

    /** Renames a file or directory atomically and durably. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        forceName(to);
        forceName(from);
    }

    /**
     * Makes the creation, renaming or deletion of the file durable, by syncing its parent
     * directory. On Windows, Java cannot open a directory to sync it, so a power failure there may
     * undo a recent rename.
     */
    public static void forceName(Path file) throws IOException {
        if (!Platform.IS_WINDOWS) {
            force(file.resolveSibling("."), StandardOpenOption.READ);
        }
    }

    private static void force(Path path, OpenOption mode) throws IOException {
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }
}
