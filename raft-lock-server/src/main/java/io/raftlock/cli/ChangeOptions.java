package io.raftlock.cli;

import io.raftlock.protocol.MembershipChange;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;

/** The options that all commands have that change the members. */
final class ChangeOptions {
    @Mixin private Output output = new Output();

    @Mixin private @Nullable Targets targets;

    @ArgGroup(exclusive = false)
    private @Nullable UserOptions user;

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
     * Has the leader make a change, and waits until it is done.
     *
     * @param change returns it for the present members
     * @return the exit code
     */
    int run(Function<NamedMembers, MembershipChange> change) throws InterruptedException {
        Targets nodes = Objects.requireNonNull(targets);
        String secret = nodes.adminSecret(user);

        try (StatusProbe probe = new StatusProbe(nodes.calls(user))) {
            MemberSearch.Found before = new MemberSearch(probe).find(nodes.resolve());
            ChangeGoal goal = new ChangeGoal(change.apply(before.named()), before.named());
            return new ChangeRun(probe, goal, output).run(before.report(), secret, wait);
        }
    }
}
