package io.raftlock.cli;

import io.raftlock.io.UserFile;
import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a backup from a file, a pipe or the standard input. */
final class BackupInput {
    private BackupInput() {}

    /** Returns the file's name for use in messages. */
    static String nameOf(Path file) {
        return StandardStreams.isDash(file) ? "the standard input" : file.toString();
    }

    /**
     * Reads and verifies a backup.
     *
     * @param file the path, or "-" for standard input
     * @throws CommandException if the input is not a complete backup
     */
    static Backup read(Path file) {
        try {
            if (StandardStreams.isDash(file)) {
                StandardStreams.refuseTerminal(
                        /* descriptor= */ 0, "pipe a backup into the command, or specify a file");
                return readViaSpoolFile(System.in, nameOf(file));
            }
            if (Files.isRegularFile(file)) {
                return Backup.read(file);
            }
            try (InputStream pipe = Files.newInputStream(file)) {
                return readViaSpoolFile(pipe, nameOf(file));
            }
        } catch (BackupException refused) {
            throw new CommandException(refused);
        } catch (IOException failure) {
            throw new CommandException(nameOf(file) + " " + UserFile.problem(file, failure));
        }
    }

    /**
     * Reads a stream through a temporary file, because the trailing checksum must be verified
     * before anything is decoded.
     */
    private static Backup readViaSpoolFile(InputStream in, String name)
            throws IOException, BackupException {
        try (FileChannel spool = StandardStreams.spoolFile()) {
            OutputStream out = Channels.newOutputStream(spool);
            // Check the header first: other input, such as /dev/zero, may never end.
            byte[] header = in.readNBytes(Backup.HEAD_BYTES);
            Backup.requireHead(name, header);
            out.write(header);
            in.transferTo(out);
            return Backup.read(name, spool);
        }
    }
}
