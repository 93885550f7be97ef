package io.raftlock.harness.cluster;

import io.raftlock.harness.host.ServerProcess;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.Response.NodeStatus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The process of one node. */
public final class NodeProcess extends ServerProcess {
    static final List<String> JVM_FLAGS =
            List.of(
                    "-Xmx192m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Dio.netty.leakDetection.level=simple");

    private static final Duration CONNECT_BOUND = Duration.ofSeconds(30);

    private final NodeSpec spec;

    NodeProcess(Distribution distribution, NodeSpec spec, List<String> jvmFlags) {
        super(spec.id(), distribution.server(jvmFlags, spec.configFile()), spec.logFile());
        this.spec = spec;
    }

    public NodeSpec spec() {
        return spec;
    }

    /** Connects to the node. */
    public NodeConnection connect() {
        return Unchecked.get(() -> NodeConnection.open(spec.clientAddress(), CONNECT_BOUND));
    }

    /** Asks the node for its status; empty if it does not answer. */
    public Optional<NodeStatus> status() {
        return ClusterStatus.ofNode(spec.clientAddress());
    }

    /** Reads the node's meters; empty if it does not answer. */
    public Optional<Meters> meters() {
        return Meters.of(spec.adminAddress());
    }
}
