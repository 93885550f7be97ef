package io.raftlock.cli;

import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.BootstrapPermit;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

/** Gives an empty data directory the permission for one first start. */
@Command(
        name = "bootstrap",
        description = {
            "Lets this node begin a new cluster, once.",
            "Run it on every member, before or after the node is started. If a cluster has lost its"
                    + " data, use \"restore\" instead: a new one has no users, and issues low tokens."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock bootstrap --config /etc/raft-lock/node.yaml")
final class BootstrapCommand implements Callable<Integer> {
    private final Map<String, String> environment;

    @Mixin private Output output;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The node's configuration. Default: RAFT_LOCK_CONFIG, or the variables RAFT_LOCK_NODE_ID and so on.")
    private @Nullable Path config;

    BootstrapCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws NodeStartException {
        NodeConfig node = NodeSource.ownNode(config, environment);
        BootstrapPermit.give(node.dataDir(), node.cluster(), node.nodeId());

        output.print(
                JsonText.object()
                        .put("node", node.nodeId())
                        .put("dataDir", node.dataDir().toString()),
                "node %s may begin a new cluster in %s".formatted(node.nodeId(), node.dataDir()));
        return ExitCode.OK;
    }
}
