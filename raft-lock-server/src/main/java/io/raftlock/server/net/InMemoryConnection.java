package io.raftlock.server.net;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

/**
 * A connection to a front end through all the handlers of the client port, but without a socket or
 * a thread. Owned by the thread that creates it.
 */
public final class InMemoryConnection implements AutoCloseable {
    private final ClientListener listener = new ClientListener(1, null);
    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel server = new EmbeddedChannel(false, false);

    /**
     * Connects to the front end.
     *
     * @throws Exception if a handler fails
     */
    public void open(FrontEnd frontEnd) throws Exception {
        FramePipeline.addClientHandlers(client.pipeline());
        listener.open(frontEnd);
        listener.accept(server, /* nowNanos= */ 0);
        server.register();
    }

    public void send(RequestFrame frame) {
        client.writeOutbound(frame);
        transfer(client, server);
    }

    /** Returns the next frame from the front end, or null if there is none yet. */
    public @Nullable ResponseFrame poll() {
        server.runPendingTasks();
        transfer(server, client);
        return client.readInbound();
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Override
    public void close() {
        try (listener) {
            server.finishAndReleaseAll();
            client.finishAndReleaseAll();
        }
    }
}
