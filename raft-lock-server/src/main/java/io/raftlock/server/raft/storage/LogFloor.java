package io.raftlock.server.raft.storage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * A file outside the log that records how much the log has on disk. Without it, a log that has lost
 * its end looks like a shorter log.
 *
 * <p>The floor is overwritten after each sync of the log, but is itself synced only by {@link
 * #sync}. So it is exact after a crash of the process, and may be too low after a power failure. It
 * is never too high: whatever version of it reaches the disk describes writes that were already
 * there. For the same reason, a floor that is missing, torn, from another disk or cannot be written
 * is no error.
 *
 * <p>The file is created only after the vote and the membership, so it also proves that they exist.
 *
 * <p>Any thread may call. The monitor is never held during a sync, so that the log does not wait.
 */
final class LogFloor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogFloor.class);

    private static final int MAGIC = 0x464c5231;

    /** Magic number, checksum of the disk id, the position, and a checksum of all these. */
    private static final int BYTES = 3 * Integer.BYTES + 3 * Long.BYTES;

    private static final int CHECKSUM_OFFSET = BYTES - Integer.BYTES;

    /**
     * How much the log has on disk.
     *
     * @param sequence RocksDB's number of the last write. Unlike the Raft index, it does not fall
     *     when the log is truncated
     * @param manifest the number of the file in which RocksDB lists its tables
     * @param manifestBytes the synced length of that file, which only grows
     */
    record Position(long sequence, long manifest, long manifestBytes) {}

    private final Path root;
    private final Path path;

    // Guarded by this.
    private Position position = new Position(0, 0, 0);
    private int diskChecksum;
    private @Nullable RandomAccessFile file;
    private boolean isSynced;

    // Owned by the caller of sync().
    private Optional<Object> fileKey = Optional.empty();
    private boolean hasWarned;

    /** Creates the floor of a data directory, without touching any file. */
    LogFloor(Path root) {
        this.root = root;
        path = pathIn(root);
    }

    static Path pathIn(Path root) {
        return root.resolve(DataDirectory.META).resolve("log-floor");
    }

    /** Returns the saved position, unless it is missing, damaged or from another disk. */
    static Optional<Position> read(Path root) {
        try {
            byte[] bytes = Files.readAllBytes(pathIn(root));
            Optional<String> disk = DataDirectory.diskId(root);
            if (bytes.length != BYTES || disk.isEmpty()) {
                return Optional.empty();
            }
            ByteBuffer fields = ByteBuffer.wrap(bytes).position(2 * Integer.BYTES);
            Position saved = new Position(fields.getLong(), fields.getLong(), fields.getLong());
            return Arrays.equals(bytes, encode(checksum(disk.get()), saved))
                    ? Optional.of(saved)
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Records that the writes up to this sequence number are on disk. */
    synchronized void raise(long sequence) {
        raise(new Position(sequence, position.manifest(), position.manifestBytes()));
    }

    private synchronized void raise(Position next) {
        // Another thread may have reported a later write in the meantime.
        position =
                new Position(
                        Math.max(position.sequence(), next.sequence()),
                        next.manifest(),
                        next.manifestBytes());
        isSynced = false;
        if (file != null) {
            try {
                file.seek(0);
                file.write(encode(diskChecksum, position));
            } catch (IOException failure) {
                LOG.debug("Cannot write {}, which the next sync replaces", path, failure);
                close();
            }
        }
    }

    /**
     * Saves the position durably, and creates the file if it is missing. Must not be called before
     * the vote has been saved, and not by two threads at once.
     */
    void sync(Position current) {
        try {
            if (!isOpen() || !Disks.isSameFile(path, fileKey)) {
                create(current);
            }
            if (takeUnsynced(current)) {
                DurableFile.forceContent(path);
            }
            hasWarned = false;
        } catch (IOException failure) {
            markUnsynced();
            if (!hasWarned && !Thread.currentThread().isInterrupted()) {
                hasWarned = true;
                LOG.warn(
                        "{} cannot be saved ({}): the node continues and retries, but might not"
                                + " notice at its next start if the end of its log is missing",
                        path,
                        DiskFault.reason(path, failure));
            }
        }
    }

    private void create(Position current) throws IOException {
        close();
        Optional<String> disk = DataDirectory.diskId(root);
        if (disk.isPresent()) {
            DurableFile.write(path, encode(checksum(disk.get()), current));
            fileKey = Disks.fileKey(path);
            // Unlike a FileChannel, a RandomAccessFile survives an interrupt.
            adopt(new RandomAccessFile(path.toFile(), "rw"), checksum(disk.get()), current);
        }
    }

    private synchronized void adopt(RandomAccessFile created, int disk, Position saved) {
        file = created;
        diskChecksum = disk;
        raise(saved);
    }

    /** Raises the floor, and returns whether the caller must sync the file. */
    private synchronized boolean takeUnsynced(Position current) {
        if (!current.equals(position)) {
            raise(current);
        }
        boolean needsSync = file != null && !isSynced;
        isSynced = true;
        return needsSync;
    }

    private synchronized void markUnsynced() {
        isSynced = false;
    }

    private synchronized boolean isOpen() {
        return file != null;
    }

    @Override
    public synchronized void close() {
        RandomAccessFile openFile = file;
        file = null;
        try {
            if (openFile != null) {
                openFile.close();
            }
        } catch (IOException unimportant) {
            LOG.debug("Cannot close {}", path, unimportant);
        }
    }

    private static byte[] encode(int diskChecksum, Position position) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(MAGIC).putInt(diskChecksum);
        bytes.putLong(position.sequence());
        bytes.putLong(position.manifest()).putLong(position.manifestBytes());
        return bytes.putInt(DurableFile.checksum(bytes.array(), CHECKSUM_OFFSET)).array();
    }

    private static int checksum(String diskId) {
        byte[] bytes = diskId.getBytes(StandardCharsets.UTF_8);
        return DurableFile.checksum(bytes, bytes.length);
    }
}
