package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.util.Endpoint;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftlock.server.Patience;
import io.raftlock.server.wire.Sockets;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;

class PeerLinkTest {

    /** Simulates that the connecting thread is not scheduled until the connection is closed. */
    private static final class LateBootstrap extends Bootstrap {
        private final EventLoopGroup connections;

        /**
         * @param connections have the channels, so that the link's own loop can wait for their end
         */
        LateBootstrap(EventLoopGroup connections) {
            this.connections = connections;
        }

        @Override
        public Bootstrap clone(EventLoopGroup group) {
            return new LateBootstrap(connections)
                    .group(connections)
                    .channel(NioSocketChannel.class);
        }

        @Override
        public ChannelFuture connect(String host, int port) {
            ChannelFuture connecting = super.connect(host, port);
            assertThat(
                            connecting
                                    .channel()
                                    .closeFuture()
                                    .awaitUninterruptibly(1_000 * Patience.SECONDS))
                    .isTrue();
            assertThat(connecting.isSuccess()).isTrue();
            awaitBare(connecting.channel());
            return connecting;
        }
    }

    /** A channel loses its handlers some time after it is closed. */
    private static void awaitBare(Channel closed) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Patience.SECONDS);
        while (closed.pipeline().get(OutboundConnection.class) != null) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.onSpinWait();
        }
    }

    @Test
    void aConnectionThatIsClosedAtOnceIsAFailedAttempt() throws Exception {
        EventLoopGroup loops = Sockets.loops(1, "test");
        EventLoopGroup connections = Sockets.loops(1, "test");
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Endpoint peer = new Endpoint("127.0.0.1", closing.getLocalPort());
            PeerLink link =
                    new PeerLink(
                            new Link(peer, peer, LinkFaults.NONE),
                            loops.next(),
                            new LateBootstrap(connections),
                            TransportSecurity.PLAIN,
                            Introductions.NONE,
                            () -> {});
            for (int attempt = 0; attempt < 2; attempt++) {
                Thread acceptor = new Thread(() -> acceptAndClose(closing));
                acceptor.start();
                assertThatThrownBy(() -> link.awaitConnected(5_000))
                        .isInstanceOf(ConnectionFailureException.class);
                assertThat(link.isReady()).isFalse();
                acceptor.join(TimeUnit.SECONDS.toMillis(Patience.SECONDS));
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            connections.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static void acceptAndClose(ServerSocket closing) {
        try {
            closing.accept().close();
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
