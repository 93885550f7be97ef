package io.raftlock.cli;

import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.NodeInfo;
import io.raftlock.protocol.Response.NodeStatus;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Renders a status report as text. */
final class StatusText {
    private static final List<String> HEADER =
            List.of(
                    "NODE",
                    "ADDRESS",
                    "ROLE",
                    "TERM",
                    "LEADER",
                    "APPLIED",
                    "DIGEST",
                    "SESSIONS",
                    "HOLDS",
                    "WAITERS",
                    "VERSION",
                    "STARTED");
    private static final List<String> NUMERIC_COLUMNS =
            List.of("TERM", "APPLIED", "SESSIONS", "HOLDS", "WAITERS");

    // Shown in place of the role.
    private static final String NON_MEMBER = "NON-MEMBER";
    private static final String WAITING_TO_JOIN = "WAITING";

    private final StatusReport report;
    private final RaftMembership membership;

    private StatusText(StatusReport report) {
        this.report = report;
        membership = report.membership();
    }

    static List<String> render(StatusReport report) {
        return new StatusText(report).lines();
    }

    private List<String> lines() {
        TextTable table = new TextTable(HEADER, NUMERIC_COLUMNS);
        report.answers().forEach(answer -> table.add(cells(answer)));
        List<String> lines = new ArrayList<>(table.lines());
        lines.add(summary());
        if (report.hasNoMembers()) {
            lines.add(
                    "note: no node that answers has joined a cluster: if they are empty, mount their volumes or restore a backup; a new cluster needs all its members, and \"raft-lock bootstrap\" on each");
        }
        report.split()
                .ifPresentOrElse(
                        split -> lines.add(split.text()),
                        () -> lines.addAll(membership.differences()));
        report.health()
                .ifPresent(
                        health ->
                                health.warnings()
                                        .forEach(warning -> lines.add("degraded: " + warning)));
        for (NodeAnswer answer : report.answers()) {
            if (answer.endpoint().relay() != null) {
                lines.add(
                        "note: %s does not answer at its own address, and was asked through %s"
                                .formatted(answer.name(), answer.endpoint().relay()));
            }
            if (report.isReachedOnlyByLeader(answer)) {
                lines.add("note: " + StatusReport.adviceForUnreached(answer));
            }
            if (answer instanceof NodeAnswer.Up up && up.hasLostData()) {
                up.progress().ifPresent(progress -> lines.add(progress.obstacle()));
            }
        }
        lines.addAll(report.replicaDifferences());
        report.pendingUpgrade().map(StatusText::describePendingUpgrade).ifPresent(lines::add);
        report.safetyRulesOff()
                .forEach(rule -> lines.add("  off until then: " + rule.description()));
        return lines;
    }

    private List<String> cells(NodeAnswer answer) {
        String address = answer.endpoint().address().toString();
        Optional<String> membershipLabel = membershipLabel(answer);
        if (answer instanceof NodeAnswer.Down down) {
            return List.of(
                    down.name().isEmpty() ? "?" : down.name(),
                    address,
                    membershipLabel.map(text -> text + ", ").orElse("")
                            + "UNREACHABLE: "
                            + down.why());
        }
        NodeAnswer.Up up = (NodeAnswer.Up) answer;
        NodeStatus status = up.status();
        return List.of(
                status.nodeId(),
                address,
                membershipLabel.orElse(status.role()),
                Long.toString(status.term()),
                status.leaderId().isEmpty() ? "-" : status.leaderId(),
                Long.toString(status.appliedIndex()),
                status.digest(),
                Integer.toString(status.sessions()),
                Integer.toString(status.holds()),
                Integer.toString(status.waiters()),
                up.info().map(NodeInfo::version).orElse("-"),
                up.startTime().map(Instant::toString).orElse("-"));
    }

    /**
     * Returns the label to show instead of the role for a non-member, or for an {@link
     * MemberState#AWAITED} or {@link MemberState#JOINING} member.
     */
    private Optional<String> membershipLabel(NodeAnswer answer) {
        if (membership.nonMembers().contains(answer)) {
            return Optional.of(
                    answer instanceof NodeAnswer.Up up && up.isWaitingToJoin()
                            ? WAITING_TO_JOIN
                            : NON_MEMBER);
        }
        return membership
                .stateOf(answer)
                .filter(state -> state == MemberState.AWAITED || state == MemberState.JOINING)
                .map(MemberState::name);
    }

    private String summary() {
        int nonMembers = membership.nonMembers().size();
        return report.leader()
                        .map(StatusText::describeLeader)
                        .or(
                                () ->
                                        report.split()
                                                .map(
                                                        split ->
                                                                split.clusters().size()
                                                                        + " clusters"))
                        .orElse("no leader")
                + ", %d of %d nodes answer"
                        .formatted(report.nodeStatuses().size(), report.answers().size())
                + switch (nonMembers) {
                    case 0 -> "";
                    case 1 -> ", 1 is not a member";
                    default -> ", " + nonMembers + " are not members";
                };
    }

    private static String describePendingUpgrade(NodeInfo node) {
        return "upgrade pending: the log format is held at %d; \"raft-lock finalize-upgrade\" raises it to %d"
                .formatted(node.format(), node.newestFormat());
    }

    private static String describeLeader(Leader leader) {
        return "leader: %s, term %d".formatted(leader.id(), leader.term())
                + (leader.isReportedByFollower() ? " (says " + leader.reporterId() + ")" : "");
    }
}
