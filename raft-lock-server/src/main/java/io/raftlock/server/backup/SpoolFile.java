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
     * Where such files are.
     *
     * @param spareBytes free space that they leave on the disk
     */
    record Place(Path directory, long spareBytes) {}

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final FileChannel channel;
    private final long length;
    private long usedNanos = System.nanoTime();
    private boolean wasReadToEnd;

    private SpoolFile(FileChannel channel) throws IOException {
        this.channel = channel;
        this.length = channel.size();
    }

    /**
     * Writes a file.
     *
     * @throws IOException if that fails, or the disk gets too full; the file is gone then
     */
    static SpoolFile write(Place place, Content content) throws IOException {
        // The file loses its name when it is opened, so nothing is left of it after a crash.
        FileChannel channel =
                FileChannel.open(
                        place.directory().resolve("backup-" + UUID.randomUUID()),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        try {
            content.writeTo(new ForcedInPieces(channel, () -> requireRoom(place)));
            return new SpoolFile(channel);
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    private static void requireRoom(Place place) throws IOException {
        long free = Disks.freeBytes(place.directory());
        if (free < place.spareBytes()) {
            throw new IOException("only %d MiB are free".formatted(free >> 20));
        }
    }

    long length() {
        return length;
    }

    /** Returns the bytes from there on, up to that many. */
    byte[] read(long offset, int limit) throws IOException {
        usedNanos = System.nanoTime();
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(limit, length - offset));
        while (part.hasRemaining()) {
            if (channel.read(part, offset + part.position()) < 0) {
                throw new IOException("the file ends too early");
            }
        }
        wasReadToEnd |= offset + part.capacity() == length;
        return part.array();
    }

    /** Closes the file if its last part has been read; returns whether it has. */
    boolean closeIfRead() {
        if (wasReadToEnd) {
            close();
        }
        return wasReadToEnd;
    }

    /** Closes the file if it has not been used for that long; returns whether it has. */
    boolean closeIfIdle(long nanos) {
        boolean isIdle = System.nanoTime() - usedNanos >= nanos;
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
