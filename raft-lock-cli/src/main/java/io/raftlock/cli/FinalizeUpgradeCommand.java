package io.raftlock.cli;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.Formats;

import picocli.CommandLine.Command;

import java.util.List;

/**
 * Switches the cluster to the newest log format, after an upgrade in which the {@code hold-format}
 * setting kept the old format to allow a rollback.
 */
@Command(
        name = "finalize-upgrade",
        description = {
            "Switches to the newest log format after an upgrade with hold-format.",
            "All members must be upgraded and running. Afterwards, the upgrade cannot be rolled back."
        },
        footer = "  raft-lock finalize-upgrade",
        mixinStandardHelpOptions = true)
final class FinalizeUpgradeCommand extends LeaderCommand {
    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        leader.ask(new Request.FinalizeUpgrade(cluster.adminSecret()), Response.Done.class);
        int format = leader.ask(new Request.DescribeNode(), Response.NodeInfo.class).newestFormat();
        requireNoMemberNewerThan(format);
        output.print(
                JsonText.object().put("outcome", "done").put("format", format),
                "the upgrade is final: the log has format " + format);
        return ExitCode.OK;
    }

    /** A leader that has not been upgraded yet knows of no newer format, and so reports success. */
    private void requireNoMemberNewerThan(int leaderFormat) {
        try (StatusProbe probe = new StatusProbe(cluster.anonymousCalls())) {
            StatusReport report = probe.ask(cluster.resolve());
            List<NodeAnswer> nonMembers = report.membership().nonMembers();
            for (NodeAnswer node : report.answers()) {
                if (!nonMembers.contains(node)) {
                    requireNotNewer(node, leaderFormat);
                }
            }
        }
    }

    private static void requireNotNewer(NodeAnswer member, int leaderFormat) {
        if (member instanceof NodeAnswer.Up up
                && up.info().filter(info -> info.newestFormat() > leaderFormat).isPresent()) {
            throw new CommandException(
                    "the log stays at format %d, because the leader runs an older release than %s: upgrade all members, and try again"
                            .formatted(leaderFormat, member.label()));
        }
        // A silent member matters only if a newer format is known to exist. Otherwise a finished
        // upgrade would be reported as a failure wherever only the leader can be reached.
        if (member instanceof NodeAnswer.Down && leaderFormat < Formats.NEWEST) {
            throw new CommandException(
                    "the log has format %d, the newest that the leader knows, but %s does not answer and may run a newer release: upgrade and start all members, and try again"
                            .formatted(leaderFormat, member.label()));
        }
    }
}
