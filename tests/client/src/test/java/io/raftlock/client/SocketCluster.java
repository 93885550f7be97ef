package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.FutureTask;

/** A scripted cluster behind a TCP port, and a client as users build it. */
abstract class SocketCluster {
    final NettyLoop serverLoop = new NettyLoop(new IoThreads(1));
    ScriptedCluster cluster;
    private Channel listener;
    RaftLockClient client;

    @BeforeEach
    void start() throws Exception {
        FutureTask<ScriptedCluster> made =
                new FutureTask<>(() -> new ScriptedCluster(serverLoop, 0));
        serverLoop.execute(made);
        cluster = made.get();
        listener =
                new ServerBootstrap()
                        .group(serverLoop.thread())
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        FramePipeline.addServerHandlers(channel.pipeline());
                                        channel.pipeline().addLast(new Gateway());
                                    }
                                })
                        .bind("127.0.0.1", 0)
                        .sync()
                        .channel();
        client = builder().build();
    }

    RaftLockClient.Builder builder() {
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        return RaftLockClient.builder()
                .endpoints("127.0.0.1:1", "localhost:" + port)
                .clientName("test");
    }

    @AfterEach
    void stop() throws Exception {
        client.close(Duration.ZERO);
        listener.close().sync();
        serverLoop.shutDown();
        assertThat(cluster.violations).isEmpty();
    }

    /** One TCP connection to the leader of the cluster. */
    private final class Gateway extends SimpleChannelInboundHandler<RequestFrame>
            implements Transport.Listener {
        private final Queue<RequestFrame> early = new ArrayDeque<>();
        private Channel channel;
        private Transport.Connection inner;
        private boolean connected;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            channel = ctx.channel();
            inner = cluster.connect(cluster.nodes.get(0).address, this);
        }

        @Override
        public void connected() {
            connected = true;
            early.forEach(inner::send);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, RequestFrame frame) {
            if (connected) {
                inner.send(frame);
            } else {
                early.add(frame);
            }
        }

        @Override
        public void received(ResponseFrame frame) {
            channel.writeAndFlush(frame);
        }

        @Override
        public void closed(String reason) {
            channel.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            inner.close();
        }
    }
}
