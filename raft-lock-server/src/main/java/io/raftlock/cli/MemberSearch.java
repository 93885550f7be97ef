package io.raftlock.cli;

import io.raftlock.server.ExitCode;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Finds the members of a cluster through any of its nodes. */
record MemberSearch(StatusProbe probe, Duration limit) {
    /** Longer than an election. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(200);

    MemberSearch(StatusProbe probe) {
        this(probe, LIMIT);
    }

    /**
     * What was found.
     *
     * @param named by the nodes of the report
     */
    record Found(StatusReport report, NamedMembers named) {}

    /**
     * Returns the members as soon as a node names them.
     *
     * @throws CommandException if none does so before the limit, or can, or if the nodes belong to
     *     different clusters
     */
    Found find(List<Endpoint> endpoints) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            StatusReport report = probe.ask(endpoints);
            if (report.split().isPresent()) {
                throw new CommandException(ExitCode.CANNOT_START, report.split().get().text());
            }
            if (report.membership().named().isPresent()) {
                return new Found(report, report.membership().named().get());
            }
            boolean isOver = System.nanoTime() - startNanos >= limit.toNanos();
            if (isOver || !(report.leader().isEmpty() || ofOlderVersion(report).isEmpty())) {
                throw failure(report);
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    private static CommandException failure(StatusReport report) {
        if (report.up().isEmpty()) {
            return new CommandException(
                    ExitCode.NO_LEADER,
                    "no node answers, so start them or correct the addresses" + silent(report));
        }
        List<String> old = ofOlderVersion(report);
        if (!old.isEmpty()) {
            return new CommandException(
                    ExitCode.CANNOT_START,
                    "the members of this cluster are fixed until all its nodes are upgraded: an"
                            + " older version is running on "
                            + String.join(", ", old));
        }
        if (report.leader().isEmpty()) {
            return new CommandException(
                    ExitCode.NO_LEADER,
                    "there is no leader, so check that a majority of the members is running"
                            + silent(report));
        }
        return new CommandException(
                ExitCode.CANNOT_START,
                "the members are fixed until all nodes run this version and reach each other, so"
                        + " start or upgrade the others"
                        + silent(report));
    }

    /** Returns the nodes that answer, but do not know what members with all addresses are. */
    private static List<String> ofOlderVersion(StatusReport report) {
        return report.answers().stream()
                .filter(node -> node instanceof Answer.Up up && up.membership().isEmpty())
                .map(Answer::label)
                .toList();
    }

    /** Returns the end of a message: the nodes that do not answer, with the reasons. */
    private static String silent(StatusReport report) {
        String reasons =
                report.answers().stream()
                        .filter(Answer.Down.class::isInstance)
                        .map(node -> node.label() + " (" + ((Answer.Down) node).why() + ")")
                        .collect(Collectors.joining(", "));
        return reasons.isEmpty() ? "" : ": " + reasons;
    }
}
