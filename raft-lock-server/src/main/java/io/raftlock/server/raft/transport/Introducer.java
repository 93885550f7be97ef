package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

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
     * @return the other node's introduction; fails if there is no response
     */
    public CompletableFuture<String> introduce(Endpoint peer, String text) {
        return exchange(
                peer,
                text,
                (link, introduction) -> CompletableFuture.completedFuture(introduction));
    }

    /**
     * Finds out whether the peer accepts this node as a member, and is older than 0.5.0. Never
     * fails.
     */
    public CompletableFuture<Boolean> isOutdated(Endpoint peer, String text) {
        return exchange(peer, text, (link, introduction) -> call(link, PeerPings.PING))
                .handle((response, failure) -> PeerPings.isOutdated(response));
    }

    /** Returns the newest log format that the peer reads, or 0 if it does not say. Never fails. */
    public CompletableFuture<Integer> newestFormat(Endpoint peer, String text) {
        return exchange(
                        peer,
                        text,
                        (link, introduction) -> call(link, IntroductionText.encodeRequest(text)))
                .handle(
                        (response, failure) ->
                                response instanceof Int32Value format ? format.getValue() : 0);
    }

    private CompletableFuture<Object> call(PeerLink link, Message request) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        try {
            link.call(request, (response, failure) -> result.complete(response), timeoutMillis);
        } catch (RemotingException failure) {
            result.completeExceptionally(failure);
        }
        return result;
    }

    /** Exchanges introductions, and keeps the connection until {@code next} has completed. */
    private <T> CompletableFuture<T> exchange(
            Endpoint peer, String text, BiFunction<PeerLink, String, CompletableFuture<T>> next) {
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
        return answer.thenComposeAsync(introduction -> next.apply(link, introduction), loops)
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .whenComplete((result, failure) -> close(link));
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
