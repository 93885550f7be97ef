package io.raftlock.cli;

import io.raftlock.server.ExitCode;
import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.ServerConfig;
import io.raftlock.server.raft.NodeStartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Founds a new cluster from a backup, when all disks of the old one are lost. */
@Command(
        name = "restore",
        description = {
            "Founds a new cluster on this node from a backup.",
            "The node must not run, and its data directory must be empty. For when no disk of the old cluster is left; see \"recover\" if there is one."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock restore locks.backup --config /etc/raft-lock/node.yaml")
final class RestoreCommand implements Callable<Integer> {
    @Mixin private Output output = new Output();

    @Mixin private @Nullable FoundingOptions options;

    @Parameters(paramLabel = "FILE", description = "The backup.")
    private @Nullable Path file;

    @Override
    public Integer call() {
        FoundingOptions given = Objects.requireNonNull(options);
        ServerConfig config = given.load();
        try {
            Backup backup = read(config);
            FoundingOptions.Copy copy =
                    new FoundingOptions.Copy(backup.state(), backup.highestToken(), backup.taken());
            long epochBase = given.epochBase(copy);
            try (Founder founder = Founder.open(config)) {

                if (FoundingOptions.isFinished(config, founder, output)) {
                    return ExitCode.OK;
                }
                requireEmpty(founder, config);
                output.prose()
                        .printf(
                                "The backup is of %s. Its %d sessions end, and its %d locks are free.%n",
                                backup.taken(),
                                backup.state().sessions().size(),
                                backup.state().locks().size());
                FoundingOptions.found(config, founder, copy, epochBase, output);
                return ExitCode.OK;
            }
        } catch (BackupException | NodeStartException refused) {
            throw new CommandException(ExitCode.CANNOT_START, String.valueOf(refused.getMessage()));
        }
    }

    private Backup read(ServerConfig config) throws BackupException {
        try {
            Backup backup = Backup.read(Objects.requireNonNull(file));
            if (!backup.cluster().equals(config.cluster())) {
                throw new CommandException(
                        ExitCode.CANNOT_START,
                        ("%s is of cluster \"%s\", but the configuration is for cluster \"%s\": name"
                                        + " another backup, or correct \"cluster\"")
                                .formatted(file, backup.cluster(), config.cluster()));
            }
            return backup;
        } catch (IOException failure) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    "%s cannot be read (%s): name a file that \"raft-lock backup\" wrote"
                            .formatted(file, failure));
        }
    }

    private static void requireEmpty(Founder founder, ServerConfig config) {
        if (founder.hasData()) {
            throw new CommandException(
                    ExitCode.CANNOT_START,
                    ("data directory %s has the data of a node: use \"raft-lock recover\" if it is"
                                    + " the last one that is left, else name an empty directory")
                            .formatted(config.dataDir()));
        }
    }
}
