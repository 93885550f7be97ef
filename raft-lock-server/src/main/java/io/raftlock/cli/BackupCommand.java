package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.raft.storage.DurableFile;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;

/** Saves the state of a running cluster in a file. */
@Command(
        name = "backup",
        description = {
            "Saves the state of the cluster in a file, from which \"restore\" can found a new one.",
            "Exits with 1 if no node leads."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock backup locks.backup --force")
final class BackupCommand implements Callable<Integer> {
    private static final String PART = ".part";

    @Mixin private Output output = new Output();

    @Mixin private @Nullable Cluster cluster;

    @Parameters(paramLabel = "FILE", description = "The file to write.")
    private @Nullable Path file;

    @Option(names = "--force", description = "Replace the file if it exists.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {
        Path target = Objects.requireNonNull(file).toAbsolutePath();
        if (!force && Files.exists(target)) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s exists: name another file, or replace it with --force".formatted(file));
        }
        Path part = target.resolveSibling(target.getFileName() + PART);
        try {
            try {
                Backup written = download(part);
                DurableFile.move(part, target);
                report(written, Files.size(target));
                return ExitCode.OK;
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException failure) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s cannot be written (%s): check the directory and its free space"
                            .formatted(file, failure));
        }
    }

    private Backup download(Path part) throws IOException, InterruptedException {
        Cluster nodes = Objects.requireNonNull(cluster);
        String secret = nodes.adminSecret();
        Files.deleteIfExists(part);
        // Whoever reads the file could speak for the sessions in it.
        try (LeaderCalls leader = nodes.leader();
                FileChannel out =
                        FileChannel.open(
                                part,
                                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                PosixFilePermissions.asFileAttribute(
                                        PosixFilePermissions.fromString("rw-------")))) {

            new BackupDownload(leader, secret, new ProgressLines(output.err())).to(out);
            out.force(true);
        }
        try {
            return Backup.read(part);
        } catch (BackupException damage) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "the backup was damaged on its way (%s): try again"
                            .formatted(damage.getMessage()));
        }
    }

    private void report(Backup written, long bytes) {
        int sessions = written.state().sessions().size();
        int locks = written.state().locks().size();
        output.print(
                JsonText.object()
                        .put("file", String.valueOf(file))
                        .put("cluster", written.cluster())
                        .put("taken", written.taken().toString())
                        .put("sessions", sessions)
                        .put("locks", locks)
                        .put("bytes", bytes),
                "%s: cluster %s at %s, %d sessions, %d locks, %d bytes"
                        .formatted(
                                file, written.cluster(), written.taken(), sessions, locks, bytes));
    }
}
