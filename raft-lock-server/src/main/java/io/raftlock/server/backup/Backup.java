package io.raftlock.server.backup;

import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.FutureFormatException;
import io.raftlock.server.format.SnapshotCodec;
import io.raftlock.server.lock.Snapshot;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * A copy of a cluster's state, as a file: a header, the state as in a node's snapshot, and a CRC32C
 * of both.
 *
 * @param cluster the cluster name
 * @param taken when the backup was taken, by the leader's clock
 * @param highestToken an upper bound on the tokens granted before the backup
 */
public record Backup(String cluster, Instant taken, long highestToken, Snapshot state) {
    /** "RLOCKBAK" in ASCII. */
    private static final long MAGIC = 0x524C_4F43_4B42_414BL;

    private static final int FORMAT = 1;

    /** A file is mapped in parts, because a buffer holds less than 2 GiB. */
    private static final int MAX_PART_BYTES = 1 << 30;

    /**
     * The length of the file's <em>head</em>: the magic number and the format version with which
     * the header begins.
     */
    public static final int HEAD_BYTES = Long.BYTES + 1;

    public static Backup of(String cluster, Instant taken, Snapshot state) {
        return new Backup(cluster, taken, state.highestToken(), state);
    }

    /** Writes the whole file. Neither flushes nor closes the stream. */
    void write(OutputStream stream) throws IOException {
        CheckedOutputStream checkedStream = new CheckedOutputStream(stream, new CRC32C());
        DataOutputStream out = new DataOutputStream(checkedStream);
        out.writeLong(MAGIC);
        out.writeByte(FORMAT);
        out.writeUTF(cluster);
        out.writeLong(taken.toEpochMilli());
        out.writeLong(highestToken);
        SnapshotCodec.write(state, out);
        new DataOutputStream(stream).writeInt((int) checkedStream.getChecksum().getValue());
    }

    /**
     * Reads a backup file.
     *
     * @throws BackupException if the file is not a backup, is incomplete, or is from a newer
     *     version
     */
    public static Backup read(Path file) throws IOException, BackupException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return read(file.toString(), channel);
        }
    }

    /**
     * Reads a backup from an open file.
     *
     * @param fileName the file name to use in error messages
     */
    public static Backup read(String fileName, FileChannel channel)
            throws IOException, BackupException {
        byte[] head = new byte[(int) Math.min(HEAD_BYTES, channel.size())];
        channel.map(FileChannel.MapMode.READ_ONLY, 0, head.length).get(head);
        requireHead(fileName, head);
        long checksumOffset = channel.size() - Integer.BYTES;
        CRC32C checksum = new CRC32C();
        List<InputStream> parts = new ArrayList<>();
        for (long offset = 0; offset < checksumOffset; offset += MAX_PART_BYTES) {
            ByteBuffer part =
                    channel.map(
                            FileChannel.MapMode.READ_ONLY,
                            offset,
                            Math.min(MAX_PART_BYTES, checksumOffset - offset));
            checksum.update(part.duplicate());
            parts.add(new ByteBufInputStream(Unpooled.wrappedBuffer(part)));
        }
        if (channel.map(FileChannel.MapMode.READ_ONLY, checksumOffset, Integer.BYTES).getInt()
                != (int) checksum.getValue()) {
            throw damagedFileException(fileName, null);
        }
        return decode(fileName, new SequenceInputStream(Collections.enumeration(parts)));
    }

    /**
     * Checks a file's magic number and format version.
     *
     * @param head the first {@link #HEAD_BYTES} bytes of the file, or all of them if it is shorter
     */
    public static void requireHead(String fileName, byte[] head) throws BackupException {
        ByteBuffer bytes = ByteBuffer.wrap(head);
        if (head.length < HEAD_BYTES || bytes.getLong(0) != MAGIC) {
            throw new BackupException(
                    "%s is %s: use a file written by \"raft-lock backup\""
                            .formatted(
                                    fileName,
                                    head.length == 0 ? "empty" : "not a raft-lock backup"));
        }
        int format = Byte.toUnsignedInt(bytes.get(Long.BYTES));
        if (format > FORMAT) {
            throw new BackupException(
                    ("%s has format %s, but this version supports formats up to %s: restore it"
                                    + " with the version that made it, or a newer one")
                            .formatted(fileName, format, FORMAT));
        }
    }

    private static Backup decode(String fileName, InputStream file)
            throws IOException, BackupException {
        try (DataInputStream in = new DataInputStream(file)) {
            in.skipNBytes(HEAD_BYTES);
            return new Backup(
                    in.readUTF(),
                    Instant.ofEpochMilli(in.readLong()),
                    in.readLong(),
                    SnapshotCodec.read(in, Formats.NEWEST));
        } catch (FutureFormatException newerFormat) {
            throw new BackupException(
                    "%s: %s".formatted(fileName, newerFormat.getMessage()), newerFormat);
        } catch (DamagedSnapshotException damage) {
            throw damagedFileException(fileName, damage);
        }
    }

    private static BackupException damagedFileException(
            String fileName, @Nullable Exception cause) {
        return new BackupException(
                "%s is truncated or damaged: copy it here again, or use an older backup"
                        .formatted(fileName),
                cause);
    }
}
