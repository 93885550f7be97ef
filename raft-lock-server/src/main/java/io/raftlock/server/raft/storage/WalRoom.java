package io.raftlock.server.raft.storage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Preallocates room in RocksDB's write-ahead log (WAL) by appending zeros, which RocksDB
 * overwrites. The fsync of a file that has grown must also write the new length, and so takes three
 * disk requests instead of two. With preallocated space, the file rarely grows. The same technique
 * is used by etcd.
 *
 * <p>RocksDB could reuse old log files instead. But then, if the last record were damaged, it could
 * be mistaken for old data from the file's previous use.
 *
 * <p>Preallocation never overwrites RocksDB's data, whichever thread performs it: the zeros go to
 * the current end of the file (O_APPEND), and RocksDB writes at its own position, which is never
 * beyond the end. Readers treat zeros as the end of the log; {@link WalCheck} handles torn writes
 * in the preallocated space.
 *
 * <p>The remaining space is tracked by counting the bytes written, rather than by checking the
 * file: asking the kernel for the length of a file causes the next write to update the file's
 * timestamp (multigrain timestamps), and the timestamp must then be written too.
 */
final class WalRoom implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WalRoom.class);

    /**
     * The number of zeros appended at a time. Writing them is extra work for the disk: the larger
     * the chunk, the longer the next fsync takes.
     */
    private static final int CHUNK_BYTES = 256 * 1024;

    /** A safety margin for writes that are not counted, such as truncations. */
    private static final int MIN_REMAINING_BYTES = 32 * 1024;

    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(CHUNK_BYTES).asReadOnlyBuffer();

    // RocksDB's maximum overhead per write and per entry, excluding fragment headers.
    private static final int WRITE_OVERHEAD_BYTES = 12;
    private static final int ENTRY_OVERHEAD_BYTES = 1 + 1 + 8 + 5;

    /**
     * Number of writes after which to look for a new file, even if the current one has space left.
     */
    private static final int WRITES_PER_FILE_CHECK = 256;

    private final Path directory;
    private long writes;
    private long pendingBytes;
    private long remainingBytes;
    private @Nullable Path file;
    private @Nullable FileChannel appender;

    WalRoom(Path directory) {
        this.directory = directory;
    }

    /** Counts an entry towards the size of the next write. */
    synchronized void countEntry(int entryBytes) {
        pendingBytes += ENTRY_OVERHEAD_BYTES + entryBytes;
    }

    /**
     * Appends zeros if the space is used up. Called after each write. A failure only hurts
     * performance, as the file then grows with each write.
     */
    synchronized void replenish() {
        long fragments = 2 + pendingBytes / WalCheck.BLOCK;
        remainingBytes -= WRITE_OVERHEAD_BYTES + pendingBytes + fragments * WalCheck.HEADER;
        pendingBytes = 0;
        try {
            if (writes++ % WRITES_PER_FILE_CHECK == 0 || remainingBytes < MIN_REMAINING_BYTES) {
                openNewestFile();
                appendZerosIfNeeded();
            }
        } catch (IOException | UncheckedIOException failure) {
            LOG.debug("No space preallocated for the log in {}", directory, failure);
            close();
            // Do not retry at the next write, as the disk may be full.
            remainingBytes = CHUNK_BYTES;
        }
    }

    private void openNewestFile() throws IOException {
        List<Path> files = WalCheck.filesOf(directory);
        Path newestFile = files.isEmpty() ? null : files.getLast();
        if (newestFile != null && !newestFile.equals(file)) {
            close();
            appender = FileChannel.open(newestFile, StandardOpenOption.APPEND);
            file = newestFile;
        }
    }

    private void appendZerosIfNeeded() throws IOException {
        if (appender != null && remainingBytes < MIN_REMAINING_BYTES) {
            remainingBytes = Math.max(0, remainingBytes) + CHUNK_BYTES;
            appender.write(ZEROS.duplicate());
        }
    }

    /** Closes the file; {@link #replenish} opens the newest file again. */
    @Override
    public synchronized void close() {
        FileChannel channel = appender;
        file = null;
        appender = null;
        remainingBytes = 0;
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException unimportant) {
            LOG.debug("Cannot close the log in {}", directory, unimportant);
        }
    }
}
