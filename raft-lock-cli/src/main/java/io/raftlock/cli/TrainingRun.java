package io.raftlock.cli;

import io.raftlock.cli.run.ForkingControl;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.memory.MemoryNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the common commands against an in-memory node, so that {@code scripts/class-data} can record
 * the classes that they load, for class data sharing. The commands need not succeed.
 */
final class TrainingRun {
    private static final List<String> COMMANDS =
            List.of(
                    "--help",
                    "status",
                    "status --json",
                    "status --config DIR/node.yaml",
                    "certs --out DIR/tls n1=localhost",
                    "status --ca DIR/tls/ca.pem",
                    "locks",
                    "locks --json",
                    "lock held",
                    "lock free --json",
                    "holder held",
                    "graph",
                    "history held --since 1h",
                    "sessions",
                    "stored",
                    "run free -- true",
                    "run held --wait 1ms -- true");

    private TrainingRun() {}

    /** Runs the commands. The only argument is a scratch directory. */
    public static void main(String[] args) throws IOException {
        Main.setUpForCommand();
        try (MemoryNode node = new MemoryNode();
                RaftLockClient client =
                        RaftLockClient.builder().endpoints(node.address()).build()) {
            LockGrant _ = client.lock("held").acquire();
            Files.writeString(
                    Path.of(args[0], "node.yaml"),
                    "members: [{id: n1, raft: '127.0.0.1:1', client: '%s'}]"
                            .formatted(node.address()));
            Map<String, String> environment = Map.of(NodeSource.ENDPOINTS_VARIABLE, node.address());
            for (String command : COMMANDS) {
                String[] words =
                        Stream.of(command.split(" ", -1))
                                .map(word -> word.replace("DIR", args[0]))
                                .toArray(String[]::new);
                int code = Main.commandLine(environment, ForkingControl::new, words).execute(words);
                System.out.println(command + ": exit code " + code);
            }
        }
        System.exit(0);
    }
}
