package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

class DisksTest {
    @TempDir Path folder;

    @Test
    void aWritableFolderHasFreeSpace() throws IOException {
        assertThat(Disks.freeBytes(folder)).isPositive();
        assertThat(Disks.isReadOnly(folder)).isFalse();
    }

    @Test
    void aMissingPathIsAnErrorAndNotAFullDisk() {
        assertThatThrownBy(() -> Disks.freeBytes(folder.resolve("missing")))
                .isInstanceOf(NoSuchFileException.class);
    }
}
