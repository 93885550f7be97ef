package io.raftlock.cli;

import io.raftlock.protocol.MembershipChange;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;

/** Options shared by the commands that change the membership. */
final class ChangeOptions {
    @Mixin private Output output = new Output();

    @Mixin private @Nullable ConnectionOptions targets;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = StatusCommand.TimeConverter.class,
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
        ConnectionOptions connectionOptions = Objects.requireNonNull(targets);
        String secret = connectionOptions.adminSecret();

        try (StatusProbe probe = new StatusProbe(connectionOptions.calls())) {
            MemberSearch.Result initialState =
                    new MemberSearch(probe).find(connectionOptions.resolve());
            ChangeGoal goal =
                    new ChangeGoal(change.apply(initialState.members()), initialState.members());
            return new MembershipChangeRunner(probe, goal, output)
                    .run(initialState.report(), secret, wait);
        }
    }
}
