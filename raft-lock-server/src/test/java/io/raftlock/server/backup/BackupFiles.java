package io.raftlock.server.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes backups for tests in other packages. */
public final class BackupFiles {
    private BackupFiles() {}

    public static void write(Backup backup, Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            backup.write(out);
        }
    }
}
