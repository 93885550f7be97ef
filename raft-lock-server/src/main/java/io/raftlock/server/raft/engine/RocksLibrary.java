package io.raftlock.server.raft.engine;

import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.DiskFault;

import org.rocksdb.NativeLibraryLoader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads the native library of RocksDB and leaves no file of it on the disk. RocksDB itself leaves
 * 15 MiB in the directory for temporary files whenever a process is killed.
 */
final class RocksLibrary {
    private RocksLibrary() {}

    /**
     * Loads it, unless it is loaded. Must be called before any other use of RocksDB.
     *
     * @param temporary the directory for temporary files
     * @throws NodeStartException if it cannot be unpacked there, or not be loaded
     */
    static void load(Path temporary) throws NodeStartException {
        try {
            Path unpacked = Files.createTempDirectory(temporary, "raft-lock-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
            } finally {
                // Once loaded, the library does not need its file.
                TemporaryFolder.delete(unpacked);
            }
        } catch (IOException | UnsatisfiedLinkError failure) {
            throw new NodeStartException(
                    ("RocksDB's native library cannot be loaded from %s (%s): it needs 15 MiB in a"
                                    + " directory that allows executable files; free up space there, or"
                                    + " choose another directory with the JVM option"
                                    + " -Djava.io.tmpdir=DIRECTORY")
                            .formatted(temporary, DiskFault.reason(temporary, failure)),
                    failure);
        }
    }
}
