package io.raftlock.cli;

import io.raftlock.server.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows one lock. */
@Command(
        name = "lock",
        description = {
            "Shows the holders of a lock, and its waiters in order.",
            "It does not acquire the lock; use \"run\" for that."
        },
        footer = {
            "  raft-lock lock orders/42",
            "  raft-lock lock orders/42 --json | jq -r '.holders[0].token'"
        },
        mixinStandardHelpOptions = true)
final class LockCommand extends LeaderCommand {
    @Parameters(
            paramLabel = "LOCK",
            converter = LockNameConverter.class,
            description = "Name of the lock.")
    private String name = "";

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        LockView view = LockView.fetchWithStoredState(leader, cluster.adminSecretIfAny(), name);
        output.print(view.json(), view.lines());
        return ExitCode.OK;
    }
}
