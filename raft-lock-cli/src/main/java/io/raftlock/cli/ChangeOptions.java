package io.raftlock.cli;

import io.raftlock.protocol.MembershipChange;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.function.Function;

/** Options shared by the commands that change the membership. */
final class ChangeOptions {
    @Mixin private Output output;

    @Mixin private ConnectionOptions targets;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description =
                    "How long to wait for the change to finish (default: 10m); 0s returns at once."
                            + " The change continues after that; repeat the command to see its"
                            + " progress.")
    private Duration wait = Duration.ofMinutes(10);

    /**
     * Asks the leader to make a change, and waits for it to complete.
     *
     * @param change builds the change from the current membership
     * @return the exit code
     */
    int run(Function<ReplicatedMembers, MembershipChange> change) throws InterruptedException {
        String secret = targets.adminSecret();

        try (StatusProbe probe = new StatusProbe(targets.calls())) {
            MemberSearch.Result initialState = new MemberSearch(probe).find(targets.resolve());
            ChangeGoal goal =
                    new ChangeGoal(change.apply(initialState.members()), initialState.members());
            return new MembershipChangeRunner(probe, goal, output)
                    .run(initialState.report(), secret, wait);
        }
    }
}
