package io.raftlock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.format.StateDigest;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Pins a backup that release 0.3.0 wrote, of the state after the golden log {@code format-7-a}.
 * Never rewrite the file: add another for a new format.
 */
class GoldenBackupTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/backup/format-1.backup");

    @Test
    void aReleasedBackupIsReadAndWrittenUnchanged() throws Exception {
        Backup backup = Backup.read(GOLDEN);

        assertThat(StateDigest.of(backup.state())).isEqualTo("f3d10e41a3d4e10a");
        assertThat(backup)
                .isEqualTo(
                        Backup.of(
                                "locks",
                                Instant.parse("2026-03-04T05:06:07.008Z"),
                                backup.state()));

        ByteArrayOutputStream written = new ByteArrayOutputStream();
        backup.write(written);
        assertThat(written.toByteArray()).isEqualTo(Files.readAllBytes(GOLDEN));
    }
}
