package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Founder;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.membership.Census;
import io.raftlock.server.raft.membership.Lineage;
import io.raftlock.server.startup.GroupSetup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Options and steps shared by {@code restore} and {@code recover}. Both commands create a new
 * cluster to replace a lost one, which is called <em>founding</em> a cluster.
 */
final class FoundingOptions {
    private static final Duration MAX_GRACE = Duration.ofDays(30);

    private final Map<String, String> environment;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Configuration of the node that starts the new cluster. Default: RAFT_LOCK_CONFIG, or the variables RAFT_LOCK_NODE_ID and so on.")
    private @Nullable Path file;

    @Option(
            names = "--above",
            paramLabel = "TOKEN",
            description =
                    "Start fencing tokens above this value. Needed only if the clock cannot"
                            + " guarantee higher tokens; the command reports that case.")
    private @Nullable Long tokenFloor;

    @Option(
            names = "--ignore-unresponsive",
            description =
                    "Continue even if a member's address accepts connections without responding,"
                            + " as a proxy in front of a dead node does.")
    private boolean ignoresUnresponsive;

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            description =
                    "How long the new cluster grants nothing, such as 10m. Choose the longest session TTL or detached hold that your applications use. It cannot be shorter than the default, which covers the TTLs in the copy. Required if the cluster has granted anything longer than that.")
    private @Nullable Duration grace;

    /** The surviving state of the lost cluster, and the time at which it was saved. */
    record SurvivingState(Snapshot state, long highestToken, Instant savedAt, Lineage lineage) {}

    FoundingOptions(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Validates {@code --above}, and loads the node's configuration. */
    NodeConfig loadConfig() {
        if (tokenFloor != null && (tokenFloor < 0 || tokenFloor > FirstState.MAX_BASE)) {
            throw new CommandException(
                    "--above: found %d, expected a token from 0 to %d"
                            .formatted(tokenFloor, FirstState.MAX_BASE));
        }
        return NodeSource.ownNode(file, environment);
    }

    /**
     * Probes the other members, and warns about those that do not respond.
     *
     * @throws CommandException if a member is running, because both clusters would grant the same
     *     locks
     */
    void requireNoneRunning(NodeConfig config, Output output) throws NodeStartException {
        Census census = GroupSetup.census(config);
        requireNoneRunning(config, census);
        warnOfUnreachableNodes(census, output);
    }

    /**
     * Probes the backup's members whose addresses are not in the configuration.
     *
     * @throws CommandException if one of these members is running
     */
    void requireNoBackupMemberRunning(NodeConfig config, Snapshot backup, Output output)
            throws NodeStartException {
        List<String> configuredAddresses =
                config.members().stream().map(member -> member.raft().toString()).toList();
        List<MemberRecord> unlistedMembers =
                backup.membership().all().stream()
                        .filter(member -> !configuredAddresses.contains(member.raftAddress()))
                        .toList();
        if (unlistedMembers.isEmpty()) {
            return;
        }
        Census census = GroupSetup.census(config, unlistedMembers);
        List<String> runningNodes = new ArrayList<>(census.running());
        if (!ignoresUnresponsive) {
            runningNodes.addAll(census.unresponsive());
        }
        if (!runningNodes.isEmpty()) {
            throw new CommandException(
                    ("the cluster that the backup was taken from may still be running on %s, and a second one would grant the same"
                                    + " locks: stop all its nodes first or, to test the backup beside it, add --ignore-backup-members")
                            .formatted(String.join(" and ", runningNodes)));
        }
        warnOfUnreachableNodes(census, output);
    }

    private static void warnOfUnreachableNodes(Census census, Output output) {
        for (String node : census.silent()) {
            output.warn(
                    "no answer from "
                            + node
                            + ": make sure that it never runs with its old data again");
        }
    }

    /**
     * Checks the result of probing the members. Throws a {@link CommandException} if a node is
     * running. A node that accepts connections without responding counts as running, unless {@code
     * --ignore-unresponsive} is given.
     */
    void requireNoneRunning(NodeConfig config, Census census) {
        if (!census.running().isEmpty()) {
            throw new CommandException(
                    ("the cluster is still running on %s, and a second one would grant the same"
                                    + " locks: if \"raft-lock status\" shows a leader, start this node"
                                    + " with an empty data directory, after \"raft-lock members replace"
                                    + " %s\" if it asks for that; otherwise stop all nodes first")
                            .formatted(String.join(" and ", census.running()), config.nodeId()));
        }
        if (census.isSelfRunning()) {
            throw new CommandException(
                    "node %s is running and waiting for a cluster: stop it first"
                            .formatted(config.nodeId()));
        }
        if (!census.unresponsive().isEmpty() && !ignoresUnresponsive) {
            throw new CommandException(
                    ("%s may still be running, because connections are accepted there but not"
                                    + " answered: stop it, or give this node the same \"cluster\" and"
                                    + " \"tls\" as the others; if it is only a proxy, add"
                                    + " --ignore-unresponsive")
                            .formatted(String.join(" and ", census.unresponsive())));
        }
    }

    /**
     * Returns the restore grace period: how long the new cluster grants nothing, so that the leases
     * of the lost cluster can expire.
     */
    long graceMillis(Founder founder, SurvivingState survivingState) throws NodeStartException {
        Duration minimum = Duration.ofMillis(founder.graceMillis(survivingState.state()));
        if (grace != null && (grace.compareTo(minimum) < 0 || grace.compareTo(MAX_GRACE) > 0)) {
            throw new CommandException(
                    "--grace: found %s, expected at least %s, which earlier leases may last, and at most %s"
                            .formatted(
                                    DurationText.format(grace),
                                    DurationText.format(minimum),
                                    DurationText.format(MAX_GRACE)));
        }
        long longestMillis = FirstState.longestGrantedMillis(survivingState.state());
        if (grace == null && longestMillis > minimum.toMillis()) {
            Duration longest = Duration.ofSeconds((longestMillis + 999) / 1_000);
            throw new CommandException(
                    ("this cluster has granted session TTLs, reservations or Redis keys of up to %s, longer than the"
                                    + " default grace period: give --grace %s to wait for their"
                                    + " holders, or at least --grace %s if you have stopped them")
                            .formatted(
                                    DurationText.format(longest),
                                    DurationText.format(
                                            longest.compareTo(MAX_GRACE) > 0 ? MAX_GRACE : longest),
                                    DurationText.format(minimum)));
        }
        return (grace == null ? minimum : grace).toMillis();
    }

    /**
     * Prints what the new cluster inherits from the lost one, and which holders the restore grace
     * period does not cover.
     */
    static void printRestoredContents(
            SurvivingState survivingState, long graceMillis, Output output) {
        RestoredContents contents = new RestoredContents(survivingState.state());
        contents.lines().forEach(output.messageWriter()::println);
        output.messageWriter().println(contents.gracePeriodWarning(graceMillis));
    }

    /** Returns the value above which the new cluster's tokens start. */
    long epochBase(SurvivingState survivingState) throws BackupException {
        return FirstState.epochBase(
                survivingState.savedAt(),
                survivingState.highestToken(),
                Instant.now(),
                tokenFloor == null ? OptionalLong.empty() : OptionalLong.of(tokenFloor));
    }

    /**
     * Tells the user if the {@link Founder} has completed an interrupted earlier attempt. Returns
     * true in that case, since nothing is left to do.
     */
    static boolean reportIfResumed(NodeConfig config, Founder founder, Output output) {
        if (founder.wasInterrupted()) {
            output.messageWriter()
                    .printf(
                            "An earlier attempt was interrupted and has now been completed. Node"
                                    + " %s can start with its new data in %s.%n",
                            config.nodeId(), config.dataDir());
            output.printIfJson(json(config, "resumed"));
        }
        return founder.wasInterrupted();
    }

    /** Writes the new data directory, and prints the next steps. */
    static void createCluster(
            NodeConfig config,
            Founder founder,
            SurvivingState survivingState,
            long epochBase,
            long graceMillis,
            Output output)
            throws NodeStartException {
        Optional<Path> oldDataDir =
                founder.found(
                        survivingState.state(), survivingState.lineage(), epochBase, graceMillis);
        PrintWriter out = output.messageWriter();
        out.printf(
                "Node %s can start now, as the first member of a new cluster %s:%n",
                config.nodeId(), config.cluster());
        out.printf("- its data is in %s%n", config.dataDir());
        oldDataDir.ifPresent(path -> out.printf("- the previous data is in %s%n", path));
        out.printf("- tokens start above %d%n", epochBase);
        out.printf(
                "- clients can open sessions %s after the start, when the grace period is over%n",
                DurationText.format(Duration.ofMillis(graceMillis)));
        String others = otherMemberIds(config);
        if (!others.isEmpty()) {
            out.printf(
                    "Do not repeat this command on %s: start them with empty data directories, and they will be added.%n",
                    others);
        }
        warnIfOwnedByRoot(config.dataDir(), out);
        output.printIfJson(
                json(config, "founded")
                        .put("oldDataDir", oldDataDir.map(Path::toString).orElse(null))
                        .put("tokensAbove", Long.toString(epochBase))
                        .put("graceMillis", graceMillis));
    }

    /**
     * Prints a note if root owns the new data. This happens when the command runs as root and
     * cannot determine which user the node runs as.
     */
    private static void warnIfOwnedByRoot(Path dataDir, PrintWriter out) {
        try {
            if (Files.getOwner(dataDir.resolve("identity")).getName().equals("root")) {
                out.printf(
                        "The data belongs to root. If the node runs as another user, run \"chown -R USER: %s\" first.%n",
                        dataDir.toAbsolutePath());
            }
        } catch (IOException | UnsupportedOperationException ownerLookupFailure) {
            // Skip the note. If the node cannot write to the directory, it reports that itself.
        }
    }

    private static ObjectNode json(NodeConfig config, String outcome) {
        return JsonText.object()
                .put("outcome", outcome)
                .put("node", config.nodeId())
                .put("cluster", config.cluster())
                .put("dataDir", config.dataDir().toString());
    }

    private static String otherMemberIds(NodeConfig config) {
        return config.members().stream()
                .map(NodeConfig.Member::id)
                .filter(id -> !id.equals(config.nodeId()))
                .collect(Collectors.joining(", "));
    }
}
