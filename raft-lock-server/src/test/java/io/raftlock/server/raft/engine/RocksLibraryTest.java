package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.server.raft.NodeStartException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class RocksLibraryTest {
    @TempDir Path root;

    @Test
    void aKilledProcessLeavesNoFileBehind() throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                "-Djava.io.tmpdir=" + root,
                                KilledOnceLoaded.class.getName())
                        .inheritIO()
                        .start();
        assertThat(process.waitFor()).isEqualTo(KilledOnceLoaded.STATUS);
        assertThat(root).isEmptyDirectory();
    }

    /** Exits like a killed process, without deleting the files that are to be deleted on exit. */
    static final class KilledOnceLoaded {
        static final int STATUS = 9;

        private KilledOnceLoaded() {}

        public static void main(String[] args) throws NodeStartException {
            Engine.prepareStorage(Path.of("target"));
            try (Options usesTheLibrary = new Options()) {
                Runtime.getRuntime().halt(usesTheLibrary.createIfMissing() ? 1 : STATUS);
            }
        }
    }

    @Test
    void onlyTheCopiesOfEndedProcessesAreDeleted() throws IOException {
        Path inUse = copyOf(ProcessHandle.current().parent().orElseThrow().pid());
        Path ofReusedId = copyOf(ProcessHandle.current().pid());
        Path leftOver = copyOf(Integer.MAX_VALUE);
        Path other = Files.createDirectory(root.resolve("raft-lock-scratch-rocksdb-other"));
        RocksLibrary.deleteLeftovers(root);
        assertThat(leftOver).doesNotExist();
        assertThat(ofReusedId).doesNotExist();
        assertThat(inUse).isNotEmptyDirectory();
        assertThat(other).exists();
    }

    private Path copyOf(long pid) throws IOException {
        Path copy = Files.createDirectory(root.resolve("raft-lock-scratch-rocksdb-" + pid + "-1"));
        Files.createFile(copy.resolve("librocksdbjni-win64.dll"));
        return copy;
    }

    @Test
    void aDirectoryThatCannotHoldTheLibraryIsReported() {
        Path missing = root.resolve("missing");
        assertThatThrownBy(() -> RocksLibrary.load(missing))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("RocksDB's native library", missing.toString())
                .hasMessageContaining("-Djava.io.tmpdir");
    }
}
