package io.raftlock.server.backup;

import io.raftlock.server.raft.storage.Disks;
import io.raftlock.server.raft.storage.ForcedInPieces;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** A temporary file that is written once and then read in parts. Used by one thread at a time. */
final class SpoolFile implements AutoCloseable {

    /**
     * Where spool files are created.
     *
     * @param minFreeBytes the disk space that they must leave free
     */
    record Location(Path directory, long minFreeBytes) {}

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final FileChannel channel;
    private final long length;
    private long lastUsedNanos = System.nanoTime();
    private boolean wasReadToEnd;

    private SpoolFile(FileChannel channel) throws IOException {
        this.channel = channel;
        this.length = channel.size();
    }

    /**
     * Writes a file.
     *
     * @throws IOException if writing fails or disk space runs low, in which case the file is
     *     deleted
     */
    static SpoolFile write(Location location, Content content) throws IOException {
        // The file is unlinked as soon as it is opened, so a crash leaves nothing behind.
        FileChannel channel =
                FileChannel.open(
                        location.directory().resolve("backup-" + UUID.randomUUID()),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        try {
            // The stream syncs the file in small pieces, and checks the free space before each.
            content.writeTo(new ForcedInPieces(channel, () -> requireFreeSpace(location)));
            return new SpoolFile(channel);
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    private static void requireFreeSpace(Location location) throws IOException {
        long freeBytes = Disks.freeBytes(location.directory());
        if (freeBytes < location.minFreeBytes()) {
            throw new IOException("only %s MiB are free".formatted(freeBytes >> 20));
        }
    }

    long length() {
        return length;
    }

    /** Returns up to {@code limit} bytes, starting at {@code offset}. */
    byte[] read(long offset, int limit) throws IOException {
        lastUsedNanos = System.nanoTime();
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(limit, length - offset));
        while (part.hasRemaining()) {
            if (channel.read(part, offset + part.position()) < 0) {
                throw new IOException("the file ends too early");
            }
        }
        wasReadToEnd |= offset + part.capacity() == length;
        return part.array();
    }

    /** Closes the file if its last part has been read, and returns whether it did so. */
    boolean closeIfFullyRead() {
        if (wasReadToEnd) {
            close();
        }
        return wasReadToEnd;
    }

    /**
     * Closes the file if it has been idle for at least {@code timeoutNanos}, and returns whether it
     * did so.
     */
    boolean closeIfIdle(long timeoutNanos) {
        boolean isIdle = System.nanoTime() - lastUsedNanos >= timeoutNanos;
        if (isIdle) {
            close();
        }
        return isIdle;
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // Nobody needs the file any more.
        }
    }
}
