package io.raftlock.server.raft.storage;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Stores a node's vote on disk, in two copies. Elections wait for each save, so the file is
 * overwritten in place, with one disk request per copy. Writing and renaming a new file, as the
 * engine does, takes 3 to 4 ms, and twice that for a node that grants a vote.
 *
 * <p>The second copy is written only after the first is on disk, and a vote takes effect only when
 * both copies are on disk. So if one copy is damaged, by a torn write or by the disk, the other has
 * the last vote that took effect, or a later one. Used by one thread at a time.
 */
final class VoteFile implements Closeable {
    /**
     * This node's vote in a term.
     *
     * @param votedFor the candidate's peer id as text, or the engine's empty peer id if no vote was
     *     cast
     */
    record Vote(long term, String votedFor) {}

    /** Thrown when the saved vote is missing or corrupt, so the node cannot know how it voted. */
    static final class DamagedVoteException extends IOException {

        /** Takes a phrase that follows "the vote", such as "is damaged in both copies". */
        DamagedVoteException(String problem) {
            super(problem);
        }
    }

    private record Copy(long sequence, Vote vote) {}

    private static final int COPIES = 2;

    /**
     * At least as long as a disk sector, so that a torn write of one copy leaves the other intact.
     */
    private static final int COPY_BYTES = 4_096;

    private static final int MAGIC = 0x564f5431;
    private static final int CHECKSUM_OFFSET = COPY_BYTES - Integer.BYTES;

    private final RandomAccessFile file;
    private final boolean hadDamagedCopy;

    /**
     * The copy that a save writes first: the damaged one, if any, as the good copy must stay intact
     * until the damage is repaired.
     */
    private final int firstCopyToWrite;

    private Copy latestCopy;

    private VoteFile(RandomAccessFile file) throws IOException {
        this.file = file;
        @Nullable Copy first = read(0);
        @Nullable Copy second = read(1);
        hadDamagedCopy = first == null || second == null;
        firstCopyToWrite = second == null ? 1 : 0;
        latestCopy = newer(first, second);
    }

    /** Atomically and durably creates the file with the given vote. */
    static void create(Path file, Vote vote) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(COPIES * COPY_BYTES);
        for (int copy = 0; copy < COPIES; copy++) {
            content.put(encode(new Copy(0, vote)));
        }
        DurableFile.write(file, content.array());
    }

    /**
     * Opens an existing file.
     *
     * @throws DamagedVoteException if both copies are damaged
     * @throws IOException if it cannot be opened for reading and writing
     */
    static VoteFile open(Path file) throws IOException {
        // In mode "rwd", a write returns only when its data is on disk. Unlike a FileChannel, a
        // RandomAccessFile is not closed when the thread is interrupted.
        RandomAccessFile openFile = new RandomAccessFile(file.toFile(), "rwd");
        try {
            return new VoteFile(openFile);
        } catch (IOException failure) {
            openFile.close();
            throw failure;
        }
    }

    /** Returns the vote that was saved last. */
    Vote vote() {
        return latestCopy.vote();
    }

    /** Whether one copy was damaged when the file was opened. */
    boolean hadDamagedCopy() {
        return hadDamagedCopy;
    }

    /**
     * Saves the vote durably.
     *
     * @throws IOException if writing fails, in which case the file holds either this vote or the
     *     previous one
     */
    void save(Vote vote) throws IOException {
        latestCopy = new Copy(latestCopy.sequence() + 1, vote);
        for (int copy = 0; copy < COPIES; copy++) {
            file.seek((long) (firstCopyToWrite + copy) % COPIES * COPY_BYTES);
            file.write(encode(latestCopy));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Reads one copy. Returns null if it is damaged, which most disks report as an I/O error. */
    private @Nullable Copy read(int copy) {
        byte[] bytes = new byte[COPY_BYTES];
        try {
            file.seek((long) copy * COPY_BYTES);
            return file.read(bytes) == COPY_BYTES ? decode(bytes) : null;
        } catch (IOException unreadable) {
            return null;
        }
    }

    private static Copy newer(@Nullable Copy first, @Nullable Copy second) throws IOException {
        if (first != null && (second == null || first.sequence() >= second.sequence())) {
            return first;
        }
        if (second == null) {
            throw new DamagedVoteException("is damaged in both copies");
        }
        return second;
    }

    private static byte[] encode(Copy copy) {
        byte[] name = copy.vote().votedFor().getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES);
        bytes.putInt(MAGIC).putLong(copy.sequence()).putLong(copy.vote().term());
        bytes.putInt(name.length).put(name);
        return bytes.putInt(CHECKSUM_OFFSET, DurableFile.checksum(bytes.array(), CHECKSUM_OFFSET))
                .array();
    }

    private static @Nullable Copy decode(byte[] copy) {
        ByteBuffer bytes = ByteBuffer.wrap(copy);
        if (bytes.getInt(CHECKSUM_OFFSET) != DurableFile.checksum(copy, CHECKSUM_OFFSET)
                || bytes.getInt() != MAGIC) {
            return null;
        }
        long sequence = bytes.getLong();
        long term = bytes.getLong();
        byte[] name = new byte[bytes.getInt()];
        bytes.get(name);
        return new Copy(sequence, new Vote(term, new String(name, StandardCharsets.UTF_8)));
    }
}
