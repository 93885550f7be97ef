package io.raftlock.cli;

import io.raftlock.server.backup.Backup;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Lineage;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Creates a new cluster from a backup, when all disks of the old cluster are lost. */
@Command(
        name = "restore",
        description = {
            "Creates a new cluster on this node from a backup.",
            "Run it on one node only, with an empty data directory, after stopping all members of the old cluster. If a node's data has survived, see \"recover\" instead."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock restore locks.backup --config /etc/raft-lock/node.yaml",
            "  gunzip -c locks.backup.gz | raft-lock restore - --config /etc/raft-lock/node.yaml"
        })
final class RestoreCommand implements Callable<Integer> {
    @Mixin private Output output;

    @Mixin private FoundingOptions options;

    @Parameters(paramLabel = "FILE", description = "The backup, or - for standard input.")
    private Path file;

    @Option(
            names = "--ignore-backup-members",
            description =
                    "Contact only the configured members, not those that the backup names. Use it to test a backup at other addresses while its cluster is running.")
    private boolean ignoresBackupMembers;

    @Override
    public Integer call() throws BackupException, NodeStartException {
        NodeConfig config = options.loadConfig();
        Backup backup = read(config);
        FoundingOptions.SurvivingState survivingState =
                new FoundingOptions.SurvivingState(
                        backup.state(),
                        backup.highestToken(),
                        backup.taken(),
                        // A test restore must not attract the clients of the original.
                        ignoresBackupMembers
                                ? Lineage.NONE
                                : Lineage.of(backup.state().membership()));
        // The new cluster's fencing tokens start above this value.
        long epochBase = options.epochBase(survivingState);
        try (Founder founder = Founder.open(config)) {

            if (FoundingOptions.reportIfResumed(config, founder, output)) {
                return ExitCode.OK;
            }
            requireEmpty(founder, config);
            long graceMillis = options.graceMillis(founder, survivingState);
            options.requireNoneRunning(config, output);
            if (!ignoresBackupMembers) {
                options.requireNoBackupMemberRunning(config, backup.state(), output);
            }
            output.messageWriter().printf("The backup was taken at %s.%n", backup.taken());
            FoundingOptions.printRestoredContents(survivingState, graceMillis, output);
            FoundingOptions.createCluster(
                    config, founder, survivingState, epochBase, graceMillis, output);
            return ExitCode.OK;
        }
    }

    private Backup read(NodeConfig config) {
        Backup backup = BackupInput.read(file);
        if (!backup.cluster().equals(config.cluster())) {
            throw new CommandException(
                    ("%s is a backup of cluster \"%s\", but the configuration is for cluster"
                                    + " \"%s\": use another backup, or correct \"cluster\"")
                            .formatted(
                                    BackupInput.nameOf(file), backup.cluster(), config.cluster()));
        }
        return backup;
    }

    private static void requireEmpty(Founder founder, NodeConfig config) {
        if (founder.hasData()) {
            throw new CommandException(
                    ("data directory %s already contains a node's data: use \"raft-lock recover\""
                                    + " if this is the last surviving node, or else use an empty"
                                    + " directory")
                            .formatted(config.dataDir()));
        }
    }
}
