package io.raftlock.cli;

import org.jspecify.annotations.Nullable;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.util.Objects;

/** Prints the script that completes commands and options in a shell. */
@Command(
        name = "completion",
        description = "Prints the tab completion script for bash and zsh.",
        footer = "  source <(raft-lock completion)",
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
    @Spec private @Nullable CommandSpec spec;

    @Override
    public void run() {
        CommandSpec program = Objects.requireNonNull(spec).root();
        program.commandLine()
                .getOut()
                .println(AutoComplete.bash(program.name(), program.commandLine()));
    }
}
