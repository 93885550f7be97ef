package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Folders;
import io.raftlock.server.raft.group.TestGroup;
import io.raftlock.server.raft.storage.DirectWrites;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

class DirectWritesTest {
    @TempDir Path root;

    @Test
    void theLogsTablesAreWrittenWithDirectIoWhereSupported() throws Exception {
        try (TestGroup _ = TestGroup.started(root, 1)) {
            Path options =
                    Folders.walk(root).stream()
                            .filter(file -> file.getFileName().toString().startsWith("OPTIONS"))
                            .findFirst()
                            .orElseThrow();
            assertThat(Files.readString(options))
                    .contains(
                            "use_direct_io_for_flush_and_compaction="
                                    + DirectWrites.arePossible(root));
        }
        assertThat(DirectWrites.arePossible(root.resolve("missing"))).isFalse();
        assertThat(DirectWrites.arePossible(Path.of("/proc"))).isFalse();
    }
}
