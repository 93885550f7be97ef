package io.raftlock.server.raft.storage;

import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.SnapshotCodec;
import io.raftlock.server.lock.Snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads and writes the file that holds the state machine's state within each of the engine's
 * snapshot directories.
 */
public final class SnapshotFile {
    public static final String NAME = "state";

    private SnapshotFile() {}

    /**
     * Writes the snapshot and syncs it to disk, because the engine does not sync this file itself.
     */
    public static void write(Snapshot snapshot, Path file) throws IOException {
        Files.createDirectories(file.resolveSibling("."));
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            // Sync in small pieces, so that one large fsync does not delay those of the Raft log.
            SnapshotCodec.write(snapshot, new ForcedInPieces(channel, () -> {}));
            channel.force(true);
        }
    }

    /** Verifies the file; see {@link SnapshotCodec#check}. */
    public static Snapshot check(Path file, int newestFormat)
            throws IOException, DamagedSnapshotException {
        try (InputStream in = Files.newInputStream(file)) {
            return SnapshotCodec.check(in, newestFormat);
        }
    }

    public static Snapshot read(Path file, int newestFormat)
            throws IOException, DamagedSnapshotException {
        try (InputStream in = Files.newInputStream(file)) {
            return SnapshotCodec.read(in, newestFormat);
        }
    }
}
