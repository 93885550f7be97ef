package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.raft.Polling;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Starts a membership change and reports its progress. The cluster completes the change on its own,
 * so the command can be interrupted and repeated.
 */
record MembershipChangeRunner(StatusProbe probe, ChangeGoal goal, Output output) {
    /**
     * The time between status queries. Polling more often would report progress sooner but add
     * load, because a query can make a node summarize its whole state.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * Starts the change, waits up to {@code maxWait} for it to complete, and returns the exit code.
     */
    int run(StatusReport initialReport, String secret, Duration maxWait)
            throws InterruptedException {
        if (goal.wasAlreadyReached(initialReport)) {
            print("unchanged", "nothing to do: " + goal.whyNothingToDo());
            return ExitCode.OK;
        }
        BooleanSupplier isOverdue = Polling.deadlineIn(maxWait);
        long startVersion = begin(initialReport, secret);
        ProgressLines progress = new ProgressLines(output.err());
        if (maxWait.isZero()) {
            String message =
                    "the change has begun"
                            + goal.operatorAction()
                                    .map(operatorAction -> ": " + operatorAction)
                                    .orElse("");
            progress.showNow(message);
            output.printIfJson(json("begun", message));
            return ExitCode.OK;
        }
        List<Endpoint> endpoints = initialReport.endpoints();
        long leaderAppliedIndex = initialReport.leaderAppliedIndex();
        while (true) {
            StatusReport report = probe.ask(endpoints);
            Optional<ReplicatedMembers> members = report.membership().replicated();
            if (members.filter(currentMembers -> goal.isReached(currentMembers, startVersion))
                    .isPresent()) {
                report.health()
                        .ifPresent(health -> health.addressMismatches().forEach(progress::showNow));
                print("done", goal.outcome(members.get()));
                return ExitCode.OK;
            }
            String progressText = new ChangeProgress(goal, report, leaderAppliedIndex).text();
            if (isOverdue.getAsBoolean()) {
                progress.showNow(
                        "not done yet, but the cluster continues with the change: " + progressText);
                output.printIfJson(json("unfinished", progressText));
                return ExitCode.NOT_FINISHED;
            }
            progress.show(progressText);
            if (members.isPresent()) {
                // The change may remove all the nodes that were queried at first.
                endpoints = report.endpoints();
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void print(String outcome, String message) {
        output.print(json(outcome, message), message);
    }

    private static ObjectNode json(String outcome, String message) {
        return JsonText.object().put("outcome", outcome).put("message", message);
    }

    /** Starts the change, and returns the membership version in which it began. */
    private long begin(StatusReport initialReport, String secret) throws InterruptedException {
        LeaderCalls leader =
                new LeaderCalls(
                        probe.calls(),
                        initialReport.endpoints().stream().map(Endpoint::address).toList());
        return leader.ask(
                        new Request.ChangeMembership(secret, goal.change()),
                        Response.ChangeAccepted.class)
                .version();
    }
}
