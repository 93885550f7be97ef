package io.raftlock.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Prints the script that completes commands and options in a shell. */
@Command(
        name = "completion",
        description = "Prints the tab completion script for bash and zsh.",
        footer = "  source <(raft-lock completion)",
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
    @Spec private CommandSpec spec;

    @Override
    public void run() {
        CommandSpec program = spec.root();
        program.commandLine()
                .getOut()
                .println(AutoComplete.bash(program.name(), program.commandLine()));
    }
}
