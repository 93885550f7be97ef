package io.raftlock.server.raft.engine;

import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.DiskFault;
import io.raftlock.server.raft.storage.Disks;

import org.rocksdb.NativeLibraryLoader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the native library of RocksDB and leaves no file of it on the disk. RocksDB itself leaves
 * 15 MiB in the directory for temporary files whenever a process is killed.
 */
final class RocksLibrary {
    private RocksLibrary() {}

    /**
     * Loads it, unless it is loaded. Must be called before any other use of RocksDB.
     *
     * @param directories where to try unpacking it, in this order
     * @throws NodeStartException if it cannot be loaded from any of them
     */
    static void load(Path... directories) throws NodeStartException {
        List<String> failures = new ArrayList<>();
        for (Path directory : directories) {
            try {
                loadFrom(directory);
                return;
            } catch (IOException | UnsatisfiedLinkError failure) {
                failures.add("%s (%s)".formatted(directory, DiskFault.reason(directory, failure)));
            }
        }
        throw new NodeStartException(
                ("RocksDB's native library cannot be loaded from %s: it needs 15 MiB in a"
                                + " directory that allows executable files; free up space there, or"
                                + " choose another directory with the JVM option"
                                + " -Djava.io.tmpdir=DIRECTORY")
                        .formatted(String.join(" or ", failures)));
    }

    private static void loadFrom(Path directory) throws IOException {
        Path unpacked = Files.createTempDirectory(directory, Disks.SCRATCH_PREFIX);
        try {
            NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
        } finally {
            // Once loaded, the library does not need its file.
            TemporaryFolder.delete(unpacked);
        }
    }
}
