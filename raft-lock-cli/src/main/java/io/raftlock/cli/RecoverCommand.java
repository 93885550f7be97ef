package io.raftlock.cli;

import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.SavedState;
import io.raftlock.server.startup.GroupSetup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates a new cluster from the disk of one node, when a majority of the old cluster's members is
 * lost.
 */
@Command(
        name = "recover",
        description = {
            "Creates a new cluster from this node's own data, after a majority of the members has been lost permanently.",
            "All members of the old cluster must be stopped. Shows what may be lost, and asks for"
                    + " confirmation before it changes anything."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock recover --config /etc/raft-lock/node.yaml")
final class RecoverCommand implements Callable<Integer> {
    @Mixin private Output output;

    @Mixin private FoundingOptions options;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean skipsConfirmation;

    @Override
    public Integer call() throws BackupException, NodeStartException {
        NodeConfig config = options.loadConfig();
        if (!Files.exists(config.dataDir())) {
            throw noDataError(config);
        }
        try (Founder founder = Founder.open(config)) {
            if (FoundingOptions.reportIfResumed(config, founder, output)) {
                return ExitCode.OK;
            }
            if (!founder.hasData()) {
                throw noDataError(config);
            }
            options.requireNoneRunning(config, output);
            SavedState savedState = founder.read();
            FoundingOptions.SurvivingState survivingState =
                    new FoundingOptions.SurvivingState(
                            savedState.state(),
                            savedState.state().highestToken(),
                            savedState.lastWritten(),
                            founder.lineage(savedState.state()));
            // The new cluster's fencing tokens start above this value.
            long epochBase = options.epochBase(survivingState);
            long graceMillis = options.graceMillis(founder, survivingState);
            printSavedState(config, savedState, output.messageWriter());
            FoundingOptions.printRestoredContents(survivingState, graceMillis, output);
            if (!skipsConfirmation) {
                confirm(config);
            }
            FoundingOptions.createCluster(
                    config, founder, survivingState, epochBase, graceMillis, output);
            return ExitCode.OK;
        }
    }

    private static CommandException noDataError(NodeConfig config) {
        return new CommandException(
                ("data directory %s has no data to recover: use the directory of a node that was a"
                                + " member of the cluster, or restore a backup")
                        .formatted(config.dataDir()));
    }

    private static void printSavedState(NodeConfig config, SavedState savedState, PrintWriter out) {
        out.printf("node        %s of cluster %s%n", config.nodeId(), config.cluster());
        out.printf("data        %s%n", config.dataDir());
        out.printf("last wrote  %s%n", savedState.lastWritten());
        out.printf("last entry  %d of term %d%n", savedState.lastIndex(), savedState.lastTerm());
        out.printf(
                "state       %d sessions, %d locks held%n",
                savedState.state().sessions().size(), savedState.state().locks().size());
        if (savedState.damage().isPresent()) {
            out.printf("damage      %s%n", savedState.damage().get());
            out.printf(
                    "%nWarning: this directory is damaged, %s. If another node is intact, or there is"
                            + " a newer backup, use that. The grace period covers only the sessions"
                            + " that are left, so set --grace to your applications' longest TTL.%n",
                    savedState.lastIndex() == 0
                            ? "and NONE of its state can be read: the new cluster has no users"
                            : "so its state may lack changes that the node acknowledged");
        }
        out.printf("%nWhat the cluster did after that entry is unknown.%n");
        String otherMemberIds =
                Stream.concat(
                                config.members().stream().map(NodeConfig.Member::id),
                                savedState.state().membership().all().stream()
                                        .map(MemberRecord::id))
                        .distinct()
                        .filter(id -> !id.equals(config.nodeId()))
                        .collect(Collectors.joining(", "));
        if (!otherMemberIds.isEmpty()) {
            out.printf(
                    "The old members %s must never run again with their old data: stop them first,"
                            + " and empty their data directories.%n",
                    otherMemberIds);
        }
    }

    private void confirm(NodeConfig config) throws NodeStartException {
        if (!isConfirmed(config.cluster())) {
            throw new CommandException("not confirmed, so nothing was changed");
        }
        // Probe the members again: one may have been started while the prompt was waiting.
        options.requireNoneRunning(config, GroupSetup.census(config));
    }

    private boolean isConfirmed(String cluster) {
        output.err().printf("Type the name of the cluster to continue: ");
        try {
            String reply =
                    new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()))
                            .readLine();
            return reply != null && reply.strip().equals(cluster);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
