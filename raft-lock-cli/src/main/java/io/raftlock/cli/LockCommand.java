package io.raftlock.cli;

import picocli.CommandLine.Command;

import java.util.List;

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
final class LockCommand extends LockViewCommand {
    @Override
    List<String> lines(LockView view) {
        return view.lines();
    }
}
