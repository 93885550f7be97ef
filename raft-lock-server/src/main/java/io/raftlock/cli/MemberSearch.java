package io.raftlock.cli;

import io.raftlock.server.ExitCode;

import java.time.Duration;
import java.util.List;

/** Finds the members of a cluster through any of its nodes. */
record MemberSearch(StatusProbe probe, Duration timeout) {
    /** How long to search by default, which is longer than an election takes. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    MemberSearch(StatusProbe probe) {
        this(probe, DEFAULT_TIMEOUT);
    }

    /**
     * The result of a search.
     *
     * @param members the replicated membership, according to the nodes in the report
     */
    record Result(StatusReport report, ReplicatedMembers members) {}

    /**
     * Returns the members as soon as a node reports them.
     *
     * @throws CommandException if no node reports them before the timeout, a node is too old, or
     *     the nodes belong to different clusters
     */
    Result find(List<Endpoint> endpoints) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            StatusReport report = probe.ask(endpoints);
            // A split means that the nodes belong to different clusters.
            if (report.split().isPresent()) {
                throw new CommandException(ExitCode.CANNOT_START, report.split().get().text());
            }
            if (report.rejectedCertificates().isPresent()) {
                throw new CommandException(ExitCode.NO_LEADER, report.rejectedCertificates().get());
            }
            if (report.membership().replicated().isPresent()) {
                return new Result(report, report.membership().replicated().get());
            }
            boolean hasTimedOut = System.nanoTime() - startNanos >= timeout.toNanos();
            // Fail before the timeout if there is a leader but a node runs an older version,
            // because waiting longer would not help.
            if (hasTimedOut || !(report.leader().isEmpty() || outdatedNodes(report).isEmpty())) {
                throw failure(report);
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private static CommandException failure(StatusReport report) {
        if (report.nodeStatuses().isEmpty()) {
            return new CommandException(
                    ExitCode.NO_LEADER, whyNoNodeAnswers(report) + report.describeUnreachable());
        }
        List<String> outdatedNames = outdatedNodes(report);
        if (!outdatedNames.isEmpty()) {
            return new CommandException(
                    ExitCode.CANNOT_START,
                    "the members of this cluster are fixed until all its nodes are upgraded: an"
                            + " older version is running on "
                            + String.join(", ", outdatedNames));
        }
        if (report.leader().isEmpty()) {
            return new CommandException(
                    ExitCode.NO_LEADER,
                    "there is no leader, so check that a majority of the members is running"
                            + report.describeUnreachable());
        }
        return new CommandException(
                ExitCode.CANNOT_START,
                "the members are fixed until all nodes run this version and reach each other, so"
                        + " start or upgrade the others"
                        + report.describeUnreachable());
    }

    private static String whyNoNodeAnswers(StatusReport report) {
        if (report.hasFailure(NoAnswerException.Kind.BUSY)) {
            return "the cluster is busy, so try again later";
        }
        return report.hasFailure(NoAnswerException.Kind.WRONG_CLUSTER)
                ? "no node of the right cluster answers, so start them or check the addresses and --cluster"
                : "no node answers, so start them or correct the addresses";
    }

    /** Returns the nodes that respond but do not support replicated membership. */
    private static List<String> outdatedNodes(StatusReport report) {
        return report.answers().stream()
                .filter(node -> node instanceof NodeAnswer.Up up && up.membership().isEmpty())
                .map(NodeAnswer::label)
                .toList();
    }
}
