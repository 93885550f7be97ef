package io.raftlock.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.cli.run.ForkingControl;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The program in this process, with what it has printed. */
final class CapturedProgram {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** Never that of the machine, which may name a real cluster. */
    private final Map<String, String> environment =
            new HashMap<>(Map.of(NodeSource.FOLDER_VARIABLE, "target/no-configuration"));

    /** Returns the program with the cluster's endpoints and admin secret in its environment. */
    static CapturedProgram operating(LocalCluster cluster) {
        return new CapturedProgram()
                .with("RAFT_LOCK_ENDPOINTS", String.join(",", cluster.endpoints()))
                .with("RAFT_LOCK_ADMIN_SECRET", LocalCluster.ADMIN_SECRET);
    }

    CapturedProgram with(String variable, Object value) {
        environment.put(variable, value.toString());
        return this;
    }

    /** Returns the exit code. */
    int run(String... args) {
        CommandLine main = Main.commandLine(environment, ForkingControl::new, args);
        main.setOut(new PrintWriter(out, true));
        main.setErr(new PrintWriter(err, true));
        return main.execute(args);
    }

    /** Runs it on a thread of its own. */
    CompletableFuture<Integer> start(String... args) {
        return CompletableFuture.supplyAsync(
                        () -> run(args), task -> new Thread(task, "program").start())
                .orTimeout(Patience.SECONDS, TimeUnit.SECONDS);
    }

    String out() {
        return out.toString();
    }

    JsonNode json() throws IOException {
        return new ObjectMapper()
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readTree(out());
    }

    String err() {
        return err.toString();
    }
}
