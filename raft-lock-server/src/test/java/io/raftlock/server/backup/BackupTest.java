package io.raftlock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

class BackupTest {
    private static final Instant TAKEN = Instant.parse("2026-03-04T05:06:07.008Z");

    @TempDir private Path directory;
    private Path file;
    private byte[] content;

    @BeforeEach
    void writeBackup() throws IOException {
        file = directory.resolve("locks.backup");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Backup.of("locks", TAKEN, state()).write(bytes);
        content = bytes.toByteArray();
        Files.write(file, content);
    }

    static Snapshot state() {
        LockStateMachine machine = new LockStateMachine();
        machine.apply(
                7,
                new Entry(
                        1_000,
                        List.of(
                                new Command.OpenSession(
                                        new SessionSecret(1, 2),
                                        30_000,
                                        new ClientMetadata("a", "b", 3)))));
        return machine.snapshot();
    }

    @Test
    void aBackupIsReadAsItWasWritten() throws Exception {
        assertThat(Backup.read(file)).isEqualTo(Backup.of("locks", TAKEN, state()));
    }

    @Test
    void aFileThatIsCutShortOrChangedIsRefused() throws IOException {
        for (int length = 9; length < content.length; length++) {
            Files.write(file, Arrays.copyOf(content, length));
            requireRefused("is truncated or damaged");
        }
        for (int at = 9; at < content.length; at++) {
            byte[] changed = content.clone();
            changed[at] ^= 4;
            Files.write(file, changed);
            requireRefused("is truncated or damaged");
        }
    }

    @Test
    void aFileOfMoreThanTwoGibibytesIsCheckedLikeAnyOther() throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength((1L << 31) + 1_000);
        }

        requireRefused("is truncated or damaged");
    }

    @Test
    void aFileOfAnotherProgramIsRefused() throws IOException {
        Files.writeString(file, "SQLite format 3 and some more bytes");
        requireRefused("is not a raft-lock backup");
        Files.write(file, new byte[0]);
        requireRefused("is empty");
    }

    @Test
    void aBackupOfALaterVersionIsRefused() throws IOException {
        content[8]++;
        Files.write(file, content);
        requireRefused("has format 2, but this version supports formats up to 1");
    }

    private void requireRefused(String why) {
        assertThatThrownBy(() -> Backup.read(file))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining(file + " " + why);
    }
}
