package io.raftlock.harness.cluster;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A node in the eyes of a client: it answers each request as a test says, or not at all. The script
 * runs on the one I/O thread of the node.
 */
public final class ScriptedNode implements AutoCloseable {
    @SuppressWarnings("deprecation") // Its replacement is not in Netty 4.1.
    private final EventLoopGroup eventLoop = new NioEventLoopGroup(1);

    private final ChannelGroup connections = new DefaultChannelGroup(eventLoop.next());
    private final Channel listener;

    /** Starts the node on a free port. It sends these pushes before it answers Hello. */
    public ScriptedNode(Function<Request, Optional<Response>> script, Response... pushes) {
        listener =
                new ServerBootstrap()
                        .group(eventLoop)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        connections.add(channel);
                                        FramePipeline.addServerHandlers(channel.pipeline());
                                        channel.pipeline()
                                                .addLast(new Answers(script, List.of(pushes)));
                                    }
                                })
                        .bind("127.0.0.1", 0)
                        .syncUninterruptibly()
                        .channel();
    }

    /** Starts a node that answers hello, and any other request with this answer. */
    public static ScriptedNode withAnswer(Response answer) {
        return new ScriptedNode(
                request ->
                        Optional.of(
                                request instanceof Request.Hello
                                        ? new Response.Welcome(ProtocolLimits.NEWEST_VERSION, "n1")
                                        : answer));
    }

    /** Returns host:port. */
    public String address() {
        return "127.0.0.1:" + ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Closes the open connections, and goes on accepting new ones. */
    public void dropConnections() {
        connections.close().awaitUninterruptibly();
    }

    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static final class Answers extends SimpleChannelInboundHandler<RequestFrame> {
        private final Function<Request, Optional<Response>> script;
        private final List<Response> pushes;

        Answers(Function<Request, Optional<Response>> script, List<Response> pushes) {
            this.script = script;
            this.pushes = pushes;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, RequestFrame frame) {
            if (frame.request() instanceof Request.Hello) {
                // Any node claims to lead, so that the script gets to answer each request.
                ctx.write(
                        new ResponseFrame(
                                ResponseFrame.PUSH, new Response.Route(1, "", true, false)));
                pushes.forEach(
                        push -> ctx.writeAndFlush(new ResponseFrame(ResponseFrame.PUSH, push)));
            }
            script.apply(frame.request())
                    .ifPresent(
                            answer -> ctx.writeAndFlush(new ResponseFrame(frame.callId(), answer)));
        }
    }
}
