package io.raftlock.cli;

import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.DataFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file outside the data directory that records that the node has had data. A service manager
 * restarts a failed node without asking anyone, so a node whose data has vanished in the meantime
 * must not bootstrap a new cluster. The service manager supplies the file's directory, and keeps it
 * from one restart to the next.
 */
final class DataMarker {
    private static final Logger LOG = LoggerFactory.getLogger(DataMarker.class);

    /** Null if the node has no runtime directory. */
    private final @Nullable Path file;

    private DataMarker(@Nullable Path file) {
        this.file = file;
    }

    /** Returns the marker in {@code RAFT_LOCK_RUNTIME_DIR}. Without that, it does nothing. */
    static DataMarker fromEnvironment() {
        String directory = System.getenv("RAFT_LOCK_RUNTIME_DIR");
        return new DataMarker(
                directory == null || directory.isBlank() ? null : Path.of(directory, "had-data"));
    }

    /**
     * Sets the marker if the node has data, and returns a configuration that forbids a bootstrap if
     * it has ever had any. Must be called before any check that can refuse the start.
     */
    NodeConfig guard(NodeConfig config) {
        if (file == null) {
            return config;
        }
        Path dataDir = config.server().dataDir();
        if (hasData(dataDir)) {
            set();
        } else if (Files.notExists(file)) {
            return config;
        } else if (config.mayBootstrap()) {
            LOG.warn(
                    "the data in {} has vanished since the service was started, so the node acts as"
                            + " if \"bootstrap\" were false: bring the data back, or see"
                            + " docs/operate/runbook.md; to bootstrap a new cluster anyway, delete {} and"
                            + " restart the node",
                    dataDir,
                    file);
        }
        return config.withoutBootstrap();
    }

    /** Records that the node has data. A failure does not keep the node from serving. */
    void set() {
        if (file == null) {
            return;
        }
        try {
            Files.write(file, new byte[0]);
        } catch (IOException failure) {
            LOG.warn(
                    "cannot write {} ({}), so a restart without data could bootstrap a new cluster:"
                            + " set \"bootstrap\" to false",
                    file,
                    failure.toString());
        }
    }

    /** Files that the node may not read count as data. */
    private static boolean hasData(Path dataDir) {
        try {
            return DataDirectory.hasVoted(dataDir)
                    || DataFiles.findInaccessible(dataDir).isPresent();
        } catch (IOException unreadable) {
            return true;
        }
    }
}
