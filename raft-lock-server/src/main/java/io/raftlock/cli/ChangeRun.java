package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.ExitCode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One change of the members: has the leader begin it, and shows how far it is. The cluster carries
 * it out by itself, so this can be interrupted and repeated.
 */
record ChangeRun(StatusProbe probe, ChangeGoal goal, Output output) {
    /** Short for a person, and long for a node that sums up a large state for its status. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Returns the exit code. */
    int run(StatusReport before, String secret, Duration wait) throws InterruptedException {
        if (goal.wasReached(before)) {
            print("unchanged", "nothing to do: " + goal.whyNothingToDo());
            return ExitCode.OK;
        }
        long startNanos = System.nanoTime();
        long begunVersion = begin(before, secret);
        ProgressLines progress = new ProgressLines(output.err());
        if (wait.isZero()) {
            String begun = "the change has begun" + goal.task().map(task -> ": " + task).orElse("");
            progress.last(begun);
            output.printIfJson(json("begun", begun));
            return ExitCode.OK;
        }
        List<Endpoint> endpoints = before.endpoints();
        long entries = before.leaderApplied();
        while (true) {
            StatusReport now = probe.ask(endpoints);
            Optional<NamedMembers> members = now.membership().named();
            if (members.filter(each -> goal.isReached(each, begunVersion)).isPresent()) {
                now.health()
                        .ifPresent(health -> health.addressMismatches().forEach(progress::last));
                print("done", goal.outcome(members.get()));
                return ExitCode.OK;
            }
            String state = new ChangeProgress(goal, now, entries).text();
            if (System.nanoTime() - startNanos >= wait.toNanos()) {
                progress.last("not done yet, but the cluster continues with the change: " + state);
                output.printIfJson(json("unfinished", state));
                return ExitCode.NOT_FINISHED;
            }
            progress.show(state);
            if (members.isPresent()) {
                // All of those that were asked first may leave.
                endpoints = now.endpoints();
            }
            Thread.sleep(PAUSE.toMillis());
        }
    }

    private void print(String outcome, String message) {
        output.print(json(outcome, message), message);
    }

    private static ObjectNode json(String outcome, String message) {
        return JsonText.object().put("outcome", outcome).put("message", message);
    }

    /** Returns the version of the members with the change under way. */
    private long begin(StatusReport before, String secret) throws InterruptedException {
        LeaderCalls leader =
                new LeaderCalls(
                        probe.calls(), before.endpoints().stream().map(Endpoint::address).toList());
        return leader.ask(
                        new Request.ChangeMembership(secret, goal.change()),
                        Response.ChangeAccepted.class)
                .version();
    }
}
