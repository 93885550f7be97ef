package io.raftlock.cli;

import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Saves the state of a running cluster in a file. */
@Command(
        name = "backup",
        description = {
            "Saves the state of the cluster to a file, from which \"restore\" can create a new"
                    + " cluster.",
            "Exits with 1 if there is no leader, unless a node that has lost its files still has the state in memory."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock backup locks.backup --force",
            "  raft-lock backup - | gzip >locks.backup.gz"
        })
final class BackupCommand implements Callable<Integer> {
    private static final String PARTIAL_SUFFIX = ".backup.part";

    @Mixin private Output output;

    @Mixin private ConnectionOptions cluster;

    @Parameters(paramLabel = "FILE", description = "The file to write, or - for standard output.")
    private Path file;

    @Option(
            names = "--force",
            description = "Replace the file if it exists, unless it is a link or a device.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {

        try {
            return StandardStreams.isDash(file) ? backUpToStandardOutput() : backUpToFile();
        } catch (IOException failure) {
            throw new CommandException(
                    "%s cannot be written (%s): check the directory and its free space"
                            .formatted(
                                    StandardStreams.isDash(file) ? "the temporary file" : file,
                                    failure));
        }
    }

    private int backUpToFile() throws IOException, InterruptedException {
        requireReplaceable();
        // Download to a self-deleting file, so that a killed download leaves nothing behind.
        try (FileChannel spool =
                StandardStreams.spoolFile(file.toAbsolutePath().resolveSibling("."))) {
            Backup backup = download(spool);
            try (OutputFile out =
                    OutputFile.draft(
                            file, PARTIAL_SUFFIX, Channels.newInputStream(spool.position(0)))) {
                out.inheritOwner();
                requireReplaceable();
                if (force) {
                    out.replace();
                } else {
                    out.create();
                }
            }
            report(backup, spool.size(), output.out());
            return ExitCode.OK;
        }
    }

    private void requireReplaceable() {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandException(
                    ("%s is a link, a device or a directory, which a backup never replaces:"
                                    + " specify a regular file, or - for standard output")
                            .formatted(file));
        }
        if (!force) {
            throw new CommandException(
                    "%s already exists: choose another file, or replace it with --force"
                            .formatted(file));
        }
    }

    /** Writes the backup only once it is complete, because the download may have to restart. */
    private int backUpToStandardOutput() throws IOException, InterruptedException {
        StandardStreams.refuseTerminal(
                /* descriptor= */ 1, "redirect the output, or specify a file");
        try (FileChannel spool = StandardStreams.spoolFile()) {
            Backup backup = download(spool);
            Channels.newInputStream(spool.position(0)).transferTo(StandardOutput.stream());
            if (StandardOutput.stream().checkError()) {
                throw new CommandException(
                        "the backup could not be written completely to standard output: check the"
                                + " process that reads it, and the free space");
            }
            report(backup, spool.size(), output.err());
            return ExitCode.OK;
        }
    }

    private Backup download(FileChannel out) throws IOException, InterruptedException {
        String secret = cluster.adminSecret();
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            new BackupDownload(leader::ask, secret, new ProgressLines(output.err())).writeTo(out);
        } catch (CommandException failure) {
            if (failure.exitCode() != ExitCode.NO_LEADER || !downloadFromMemory(secret, out)) {
                throw failure;
            }
        }
        try {
            return Backup.read("the download", out);
        } catch (BackupException damage) {
            throw new CommandException(
                    "the backup was damaged in transit (%s): try again"
                            .formatted(damage.getMessage()));
        }
    }

    /** Returns false if no node has lost its files and still runs. */
    private boolean downloadFromMemory(String secret, FileChannel out)
            throws IOException, InterruptedException {
        try (StatusProbe probe = new StatusProbe(cluster.calls())) {
            StatusReport report = probe.ask(cluster.resolve());
            Optional<BackupFromMemory> source = BackupFromMemory.choose(probe.calls(), report);
            if (source.isPresent()) {
                output.warn(source.get().warning());
                new BackupDownload(source.get(), secret, new ProgressLines(output.err()))
                        .writeTo(out);
            }
            return source.isPresent();
        }
    }

    private void report(Backup backup, long bytes, PrintWriter writer) {
        int sessions = backup.state().sessions().size();
        int locks = backup.state().locks().size();
        writer.println(
                output.isJson()
                        ? JsonText.indented(
                                JsonText.object()
                                        .put("file", file.toString())
                                        .put("cluster", backup.cluster())
                                        .put("taken", backup.taken().toString())
                                        .put("sessions", sessions)
                                        .put("locks", locks)
                                        .put("bytes", bytes))
                        : "%s: cluster %s at %s, %d sessions, %d locks, %d bytes"
                                .formatted(
                                        file,
                                        backup.cluster(),
                                        backup.taken(),
                                        sessions,
                                        locks,
                                        bytes));
    }
}
