package io.raftlock.cli;

import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;

import org.jspecify.annotations.Nullable;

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
import java.util.Objects;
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

    @Mixin private Output output = new Output();

    @Mixin private @Nullable ClusterOptions cluster;

    @Parameters(paramLabel = "FILE", description = "The file to write, or - for standard output.")
    private @Nullable Path file;

    @Option(
            names = "--force",
            description = "Replace the file if it exists, unless it is a link or a device.")
    private boolean force;

    @Override
    public Integer call() throws InterruptedException {
        Path target = Objects.requireNonNull(file);
        try {
            return StandardStreams.isDash(target) ? backUpToStandardOutput() : backUpToFile(target);
        } catch (IOException failure) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s cannot be written (%s): check the directory and its free space"
                            .formatted(
                                    StandardStreams.isDash(target) ? "the temporary file" : target,
                                    failure));
        }
    }

    private int backUpToFile(Path target) throws IOException, InterruptedException {
        requireReplaceable(target);
        // Download to a self-deleting file, so that a killed download leaves nothing behind.
        try (FileChannel spool =
                StandardStreams.spoolFile(target.toAbsolutePath().resolveSibling("."))) {
            Backup backup = download(spool);
            try (OutputFile out =
                    OutputFile.draft(
                            target, PARTIAL_SUFFIX, Channels.newInputStream(spool.position(0)))) {
                out.inheritOwner();
                requireReplaceable(target);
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

    private void requireReplaceable(Path target) {
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    ("%s is a link, a device or a directory, which a backup never replaces:"
                                    + " specify a regular file, or - for standard output")
                            .formatted(target));
        }
        if (!force) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s already exists: choose another file, or replace it with --force"
                            .formatted(target));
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
                        ExitCode.CANNOT_START,
                        "the backup could not be written completely to standard output: check the"
                                + " process that reads it, and the free space");
            }
            report(backup, spool.size(), output.err());
            return ExitCode.OK;
        }
    }

    private Backup download(FileChannel out) throws IOException, InterruptedException {
        ClusterOptions clusterOptions = Objects.requireNonNull(cluster);
        String secret = clusterOptions.adminSecret();
        try (LeaderCalls leader = clusterOptions.openLeaderCalls()) {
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
                    ExitCode.CANNOT_START,
                    "the backup was damaged in transit (%s): try again"
                            .formatted(damage.getMessage()));
        }
    }

    /** Returns false if no node has lost its files and still runs. */
    private boolean downloadFromMemory(String secret, FileChannel out)
            throws IOException, InterruptedException {
        ClusterOptions clusterOptions = Objects.requireNonNull(cluster);
        try (StatusProbe probe = new StatusProbe(clusterOptions.openCalls())) {
            StatusReport report = probe.ask(clusterOptions.connectionOptions().resolve());
            Optional<BackupFromMemory> source = BackupFromMemory.choose(probe.calls(), report);
            if (source.isPresent()) {
                output.err().println("raft-lock: " + source.get().warning());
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
                                        .put("file", String.valueOf(file))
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
        writer.flush();
    }
}
