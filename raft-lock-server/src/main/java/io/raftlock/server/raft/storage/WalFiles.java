package io.raftlock.server.raft.storage;

import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the write-ahead files of an open log, to notice when one is deleted, replaced or
 * emptied. RocksDB would keep writing to it without an error. Thread-safe.
 */
final class WalFiles {
    private static final byte[] NO_HEADER = new byte[WalCheck.HEADER];

    /** What was seen of a file: its inode, and whether it had a record. */
    private record Seen(Optional<Object> key, boolean hasRecord) {}

    private final Path directory;
    private final RocksLog log;
    private final Map<Path, Seen> seen = new ConcurrentHashMap<>();

    WalFiles(Path directory, RocksLog log) {
        this.directory = directory;
        this.log = log;
    }

    /** Returns a file that the log needs, and that no longer has what was written to it. */
    Optional<Path> findLost() throws RocksDBException {
        for (Map.Entry<Path, Seen> file : Map.copyOf(seen).entrySet()) {
            // RocksDB stops needing a file before it deletes it, so ask in this order.
            boolean isIntact = isIntact(file.getKey(), file.getValue());
            if (!isNeeded(file.getKey())) {
                seen.remove(file.getKey());
            } else if (!isIntact) {
                return Optional.of(file.getKey());
            }
        }
        try {
            // A listing can miss both the file that RocksDB creates and the one that it deletes.
            for (int listing = 0; listing < 2; listing++) {
                if (rememberFiles()) {
                    return Optional.empty();
                }
            }
            return Optional.of(directory.resolve("*.log"));
        } catch (IOException | UncheckedIOException unknown) {
            return Optional.empty();
        }
    }

    /** Returns whether the directory has any file that the log needs. */
    private boolean rememberFiles() throws IOException, RocksDBException {
        List<Path> files = WalCheck.filesOf(directory);
        boolean hasNeededFile = false;
        for (Path file : files) {
            if (isNeeded(file)) {
                hasNeededFile = true;
                seen.merge(
                        file,
                        new Seen(Disks.fileKey(file), hasRecord(file)),
                        (before, now) ->
                                new Seen(before.key(), before.hasRecord() || now.hasRecord()));
            }
        }
        return hasNeededFile;
    }

    private boolean isNeeded(Path file) throws RocksDBException {
        String name = String.valueOf(file.getFileName());
        return Long.parseLong(name.substring(0, name.indexOf('.'))) >= log.oldestNeededWal();
    }

    private static boolean isIntact(Path file, Seen before) {
        try {
            return Disks.isSameFile(file, before.key()) && (!before.hasRecord() || hasRecord(file));
        } catch (IOException unknown) {
            // For example, the process has no descriptors left.
            return true;
        }
    }

    private static boolean hasRecord(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return !Arrays.equals(
                    Arrays.copyOf(in.readNBytes(WalCheck.HEADER), WalCheck.HEADER), NO_HEADER);
        }
    }
}
