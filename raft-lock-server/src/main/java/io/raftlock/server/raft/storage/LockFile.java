package io.raftlock.server.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Locks a file exclusively. A POSIX process loses its lock when it closes any descriptor of the
 * file, so a second attempt from this process is refused without opening the file.
 */
final class LockFile {
    private static final Map<Object, FileChannel> CHANNELS_BY_FILE_KEY = new HashMap<>();

    private LockFile() {}

    /** Returns a channel that holds the lock until it is closed, or empty if the lock is taken. */
    static synchronized Optional<FileChannel> tryLock(Path file) throws IOException {
        CHANNELS_BY_FILE_KEY.values().removeIf(channel -> !channel.isOpen());
        if (Files.exists(file) && CHANNELS_BY_FILE_KEY.containsKey(fileKey(file))) {
            return Optional.empty();
        }
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (tryLock(channel)) {
                CHANNELS_BY_FILE_KEY.put(fileKey(file), channel);
                return Optional.of(channel);
            }
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
        channel.close();
        return Optional.empty();
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException lockedByAnotherClassLoader) {
            return false;
        }
    }

    private static Object fileKey(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key != null ? key : file.toRealPath();
    }
}
