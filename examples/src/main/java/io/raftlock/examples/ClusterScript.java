package io.raftlock.examples;

import io.raftlock.harness.host.Programs;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The script that starts, kills and restarts the nodes. */
final class ClusterScript {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final Path script;

    ClusterScript(Path script) {
        this.script = script;
    }

    /** Kills the node with kill -9. */
    void kill(String nodeId) {
        run("kill", number(nodeId));
    }

    void restart(String nodeId) {
        run("restart", number(nodeId));
    }

    /** The script counts nodes where the cluster names them: n2 is number 2. */
    private static String number(String nodeId) {
        return nodeId.replaceFirst("^\\D+", "");
    }

    private void run(String verb, String node) {
        Programs.check(BOUND, List.of(script.toString(), verb, node), "");
    }
}
