package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Exchanges {@linkplain Introductions introductions} with other nodes, each time on a new
 * connection. Works even before this node is a member.
 */
public final class Introducer implements AutoCloseable {
    private final Endpoint self;
    private final TransportSecurity security;
    private final LinkFaults faults;
    private final int timeoutMillis;
    private final EventLoopGroup loops = Sockets.loops(1, "raft-introduce");

    /**
     * Creates an introducer, which must be closed.
     *
     * @param timeoutMillis the timeout for each introduction
     */
    public Introducer(
            Endpoint self, TransportSecurity security, LinkFaults faults, int timeoutMillis) {
        this.self = self;
        this.security = security;
        this.faults = faults;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Sends the introduction to another node.
     *
     * @return the other node's introduction, empty if its version sends none; fails if there is no
     *     response
     */
    public CompletableFuture<String> introduce(Endpoint peer, String text) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        Link path = new Link(self, peer, faults);
        // The network path is open unless a test has injected a fault.
        if (!path.isOpen()) {
            return CompletableFuture.failedFuture(new ConnectException("cut off"));
        }
        PeerLink link =
                new PeerLink(
                        path,
                        loops.next(),
                        Sockets.client()
                                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis),
                        security,
                        new SingleExchange(text, answer),
                        () -> {});
        link.startConnecting(answer::completeExceptionally);
        return answer.orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .whenComplete((introduction, failure) -> close(link));
    }

    /** Closes the link, unless the event loop is shutting down and will close it anyway. */
    private void close(PeerLink link) {
        if (!loops.isShuttingDown()) {
            link.close();
        }
    }

    @Override
    public void close() {
        Sockets.stop(loops);
    }

    /**
     * Supplies this node's introduction, {@code own}, and completes {@code answer} with the peer's
     * introduction. Refuses no peer.
     */
    private record SingleExchange(String own, CompletableFuture<String> answer)
            implements Introductions {
        @Override
        public @Nullable String checkCaller(String introduction) {
            return null;
        }

        @Override
        public @Nullable String checkPeer(String introduction) {
            answer.complete(introduction);
            return null;
        }
    }
}
