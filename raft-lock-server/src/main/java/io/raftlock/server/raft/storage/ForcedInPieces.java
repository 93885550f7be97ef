package io.raftlock.server.raft.storage;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * An output stream that forces (syncs) a large file to disk piece by piece. Meant for files on the
 * same disk as the Raft log. An fsync of the log may have to wait for one of these syncs, so the
 * pieces are kept small. Syncing in pieces does not increase the total time to write the file.
 */
public final class ForcedInPieces extends FilterOutputStream {
    private static final int PIECE_BYTES = 2 << 20;

    /** A check that runs before each piece is written, and throws if the file must stop growing. */
    public interface Limit {
        void check() throws IOException;
    }

    private final FileChannel channel;
    private final Limit limit;
    private int unforcedBytes;

    public ForcedInPieces(FileChannel channel, Limit limit) throws IOException {
        super(Channels.newOutputStream(channel));
        this.channel = channel;
        this.limit = limit;
        limit.check();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        unforcedBytes += length;
        if (unforcedBytes >= PIECE_BYTES) {
            channel.force(false);
            limit.check();
            unforcedBytes = 0;
        }
    }
}
