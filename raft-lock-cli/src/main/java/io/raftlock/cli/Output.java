package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.List;

/** The {@code --json} option and the output streams of a command, which flush by themselves. */
final class Output {
    @Spec private CommandSpec spec;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean isJson;

    boolean isJson() {
        return isJson;
    }

    void print(ObjectNode json, String text) {
        print(json, List.of(text));
    }

    /** Prints the result as JSON with {@code --json}, and otherwise as text. */
    void print(ObjectNode json, List<String> text) {
        if (isJson) {
            out().println(JsonText.indented(json));
        } else {
            text.forEach(out()::println);
        }
    }

    /** Prints a result only in JSON mode, for callers that print their own text. */
    void printIfJson(ObjectNode json) {
        print(json, List.of());
    }

    void warn(String text) {
        err().println("raft-lock: " + text);
    }

    /**
     * Returns the writer for explanatory text: standard error in JSON mode, otherwise standard
     * output.
     */
    PrintWriter messageWriter() {
        return isJson ? err() : out();
    }

    /**
     * Flushes the output, and returns whether a write has failed, for example because the output is
     * piped to {@code head}, which has exited.
     */
    boolean isClosed() {
        return out().checkError() || StandardOutput.stream().checkError();
    }

    PrintWriter out() {
        return spec.commandLine().getOut();
    }

    PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
