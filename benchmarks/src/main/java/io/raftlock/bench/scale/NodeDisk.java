package io.raftlock.bench.scale;

import io.raftlock.harness.host.Folders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * What a node has on its disk.
 *
 * @param folder that its configuration names
 */
record NodeDisk(Path folder) {
    private static final String SNAPSHOTS = "snapshot";
    private static final String HISTORY = "history";

    /** Where the engine writes a snapshot until it is whole. */
    private static final String UNFINISHED = "temp";

    /** Returns how many bytes all files have. */
    long bytes() throws IOException {
        return bytes(folder);
    }

    /** Returns how many bytes the snapshots have, of which there is one but while another comes. */
    long snapshotBytes() throws IOException {
        return bytes(folder.resolve(SNAPSHOTS));
    }

    long historyBytes() throws IOException {
        return bytes(folder.resolve(HISTORY));
    }

    /** Whether a snapshot is being written, or fetched. */
    boolean isSnapshotUnfinished() {
        return Files.exists(folder.resolve(SNAPSHOTS).resolve(UNFINISHED));
    }

    /** Deletes all of a node that never runs again. */
    void delete() throws IOException {
        Folders.empty(folder);
    }

    private static long bytes(Path folder) throws IOException {
        return Folders.walk(folder).stream().mapToLong(NodeDisk::size).sum();
    }

    private static long size(Path file) {
        try {
            return Files.isRegularFile(file) ? Files.size(file) : 0;
        } catch (NoSuchFileException gone) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
