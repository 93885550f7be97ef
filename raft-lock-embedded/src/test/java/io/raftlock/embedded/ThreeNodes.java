package io.raftlock.embedded;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Three nodes of one cluster in this process. Used by one thread. */
final class ThreeNodes implements AutoCloseable {
    /** Ends tests that hang; what is awaited always comes. */
    static final Duration LONG = Duration.ofMinutes(2);

    static final int COUNT = 3;

    final BlockingQueue<EmbeddedNodeException> failures = new LinkedBlockingQueue<>();

    private final Path folder;
    private final List<String> raft = new ArrayList<>();
    private final List<String> client = new ArrayList<>();
    private final EmbeddedNode[] nodes = new EmbeddedNode[COUNT];

    ThreeNodes(Path folder) {
        this.folder = folder;
        LoopbackPorts ports = new LoopbackPorts();
        for (int i = 0; i < COUNT; i++) {
            raft.add("127.0.0.1:" + ports.next());
            client.add("127.0.0.1:" + ports.next());
        }
    }

    Path directory(int number) {
        return folder.resolve("n" + number);
    }

    EmbeddedNode start(int number) {
        EmbeddedNode.Builder builder =
                EmbeddedNode.builder()
                        .nodeId("n" + number)
                        .dataDirectory(directory(number))
                        .option("bootstrap", "true")
                        .option("limits.low-disk-mib", "0")
                        .onFailure(failures::add);
        for (int i = 0; i < COUNT; i++) {
            builder.member("n" + i, raft.get(i), client.get(i));
        }
        nodes[number] = builder.start();
        return nodes[number];
    }

    void startAll() {
        for (int i = 0; i < COUNT; i++) {
            start(i);
        }
    }

    void awaitServing(int number) {
        Await.until("node " + number + " serves", LONG, nodes[number]::isServing);
    }

    EmbeddedNode node(int number) {
        return nodes[number];
    }

    RaftLockClient newClient() {
        return RaftLockClient.builder().endpoints(client.toArray(String[]::new)).build();
    }

    @Override
    public void close() {
        for (EmbeddedNode node : nodes) {
            if (node != null) {
                node.close();
            }
        }
    }
}
