package io.raftlock.server.raft.storage;

import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Direct I/O: writes that bypass the kernel's page cache. Not every file system supports it. */
public final class DirectWrites {
    private DirectWrites() {}

    /**
     * Whether RocksDB can write an SST file in the given directory with direct I/O. This method
     * writes a probe file, because a write can fail even though the file could be opened: some file
     * systems need a larger alignment than RocksDB derives from the device.
     */
    public static boolean arePossible(Path directory) {
        Path probe = directory.resolve("direct.probe");
        try {
            // The probe is closed before it is deleted, which Windows requires.
            try (EnvOptions directIoOptions =
                            new EnvOptions().setUseMmapWrites(false).setUseDirectWrites(true);
                    Options options = new Options();
                    SstFileWriter table = new SstFileWriter(directIoOptions, options)) {
                table.open(probe.toString());
                table.put(new byte[1], new byte[1]);
                table.finish();
                return true;
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException | RocksDBException unsupported) {
            return false;
        }
    }
}
