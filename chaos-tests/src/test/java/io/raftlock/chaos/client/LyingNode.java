package io.raftlock.chaos.client;

import io.raftlock.chaos.Patience;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.memory.MemoryNode;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A real node in memory, behind a proxy that can falsify its answers. For one session at a time.
 */
final class LyingNode implements AutoCloseable {
    private final MemoryNode node = new MemoryNode();
    private final NodeConnection connection = NodeConnection.open(node.address(), Patience.LONG);
    private final ScriptedNode proxy;

    /**
     * @param lie turns the correct answer into the one to send
     */
    LyingNode(BiFunction<Request, Response, Response> lie) throws IOException {
        proxy = new ScriptedNode(request -> Optional.of(lie.apply(request, honest(request))));
    }

    String address() {
        return proxy.address();
    }

    private Response honest(Request request) {
        return request instanceof Request.Hello
                ? new Response.Welcome(6, "n1")
                : Unchecked.get(() -> connection.call(request));
    }

    @Override
    public void close() {
        proxy.close();
        connection.close();
        node.close();
    }
}
