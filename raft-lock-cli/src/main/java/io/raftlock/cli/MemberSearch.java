package io.raftlock.cli;

import io.raftlock.server.raft.Polling;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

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
     * @throws CommandException if no node reports them before the timeout, or the nodes belong to
     *     different clusters
     */
    Result find(List<Endpoint> endpoints) throws InterruptedException {
        BooleanSupplier isOverdue = Polling.deadlineIn(timeout);
        while (true) {
            StatusReport report = probe.ask(endpoints);
            // A split means that the nodes belong to different clusters.
            if (report.split().isPresent()) {
                throw new CommandException(report.split().get().text());
            }
            if (report.rejectedCertificates().isPresent()) {
                throw new CommandException(ExitCode.NO_LEADER, report.rejectedCertificates().get());
            }
            if (report.membership().replicated().isPresent()) {
                return new Result(report, report.membership().replicated().get());
            }
            if (isOverdue.getAsBoolean()) {
                throw failure(report);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static CommandException failure(StatusReport report) {
        if (report.leader().isEmpty()) {
            return new CommandException(
                    ExitCode.NO_LEADER, report.diagnosis() + report.describeUnreachable());
        }
        return new CommandException(
                "the members are fixed until all of them have reached each other, so start the others"
                        + report.describeUnreachable());
    }
}
