package io.raftlock.client.internal.link;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** TCP connections. All frames sent in one turn of the loop are written at once. */
public final class NettyTransport implements Transport {
    /** Callers give up sooner, and try other nodes meanwhile. */
    private static final int CONNECT_MILLIS = 10_000;

    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);

    private static final int FIRST_BUFFER_BYTES = 4 * 1024;

    /** A buffer with more than this is written without waiting for further frames. */
    private static final int FULL_BUFFER_BYTES = 64 * 1024;

    /** If the name service does not answer, each name blocks a thread. */
    private static final int MAX_LOOKUPS = 32;

    private final NettyLoop loop;
    private final Bootstrap bootstrap;
    private final ExecutorService lookups;
    private final EndpointResolver resolver;
    private final @Nullable Reloaded<TlsClient> tls;

    /**
     * @param tls null for connections that are not encrypted
     */
    public NettyTransport(NettyLoop loop, String threadName, @Nullable Reloaded<TlsClient> tls) {
        this(loop, threadName, tls, InetAddress::getAllByName, NioSocketChannel::new);
    }

    /**
     * @param sockets creates a socket for each connection; may throw if the system has none left
     */
    NettyTransport(
            NettyLoop loop,
            String threadName,
            @Nullable Reloaded<TlsClient> tls,
            EndpointResolver.NameService nameService,
            ChannelFactory<? extends SocketChannel> sockets) {
        this.loop = loop;
        this.tls = tls;
        this.bootstrap =
                new Bootstrap()
                        .group(loop.thread())
                        .channelFactory(sockets)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .option(ChannelOption.TCP_NODELAY, true);
        this.lookups = lookUpThreads(threadName);
        this.resolver = new EndpointResolver(loop, lookups, nameService);
    }

    private static ExecutorService lookUpThreads(String name) {
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(
                        MAX_LOOKUPS,
                        MAX_LOOKUPS,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> ClientThreads.daemon(name, task));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public Connection connect(Address address, Listener listener) {
        if (tls != null) {
            // For the next connection: nobody waits for a slow disk.
            lookups.execute(tls::look);
        }
        NettyConnection connection = new NettyConnection(listener, address);
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(address.host());
        if (literal == null) {
            resolver.resolve(address.host(), connection::connect);
        } else {
            connection.connect(List.of(ipAddress(literal)));
        }
        return connection;
    }

    private static InetAddress ipAddress(byte[] ip) {
        try {
            return InetAddress.getByAddress(ip);
        } catch (UnknownHostException notAnIp) {
            throw new IllegalArgumentException("length of an IP address: " + ip.length, notAnIp);
        }
    }

    /** Owned by the loop. */
    private final class NettyConnection implements Connection {
        private final Listener listener;
        private final Address node;
        private @Nullable Channel channel;
        private @Nullable ByteBuf unsent;
        private boolean isFlushScheduled;
        private boolean isClosed;

        NettyConnection(Listener listener, Address node) {
            this.listener = listener;
            this.node = node;
        }

        void connect(List<InetAddress> addresses) {
            if (isClosed) {
                return;
            }
            if (addresses.isEmpty()) {
                notifyClosed("unknown host");
                return;
            }
            InetAddress address = addresses.get(0);
            resolver.connecting(address);
            ChannelFuture connecting =
                    bootstrap.clone().handler(new Initializer(this)).connect(address, node.port());
            List<InetAddress> others = addresses.subList(1, addresses.size());
            if (connecting.isDone() && !connecting.isSuccess()) {
                // For example because of too many open files: then there is no channel to close.
                loop.execute(() -> connectOther(others, connecting.cause()));
                return;
            }
            channel = connecting.channel();
            ChannelFuture unused =
                    connecting.addListener(
                            done -> {
                                if (done.isSuccess()) {
                                    tcpConnected();
                                } else {
                                    connectOther(others, done.cause());
                                }
                            });
        }

        private void connectOther(List<InetAddress> others, Throwable failure) {
            if (others.isEmpty()) {
                notifyClosed(reason(failure));
            } else {
                connect(others);
            }
        }

        @Override
        public void send(RequestFrame frame) {
            if (isClosed || channel == null) {
                return;
            }
            if (unsent == null) {
                unsent = channel.alloc().ioBuffer(FIRST_BUFFER_BYTES);
            }
            FramePipeline.writeFrame(frame, unsent);
            if (unsent.readableBytes() > FULL_BUFFER_BYTES) {
                flush();
            } else if (!isFlushScheduled) {
                // After the tasks already queued on the loop, which may have more to send.
                isFlushScheduled = true;
                channel.eventLoop().execute(this::flush);
            }
        }

        private void flush() {
            isFlushScheduled = false;
            ByteBuf frames = unsent;
            unsent = null;
            if (frames == null) {
                return;
            }
            if (isClosed || channel == null) {
                frames.release();
            } else {
                ChannelFuture unused = channel.writeAndFlush(frames);
            }
        }

        @Override
        public void close() {
            // Frames already handed over, such as the end of a session, are still sent.
            flush();
            isClosed = true;
            if (channel != null) {
                ChannelFuture unused = channel.close();
            }
        }

        @Override
        public boolean showsCertificate() {
            SslHandler handler = channel == null ? null : channel.pipeline().get(SslHandler.class);
            return handler != null && handler.engine().getSession().getLocalCertificates() != null;
        }

        private void tcpConnected() {
            if (tls == null) {
                notifyConnected();
            }
        }

        /** Adds the handlers of a new connection. */
        void prepare(SocketChannel to) {
            boolean isEncrypted = tls != null;
            to.pipeline().addLast(new PortCheck(isEncrypted, this::notifyClosed));
            if (tls != null) {
                to.pipeline()
                        .addLast(
                                tls.get()
                                        .handler(
                                                to.alloc(),
                                                node.host(),
                                                node.port(),
                                                lookups,
                                                HANDSHAKE_LIMIT));
            }
            FramePipeline.addClientHandlers(to.pipeline());
            to.pipeline().addLast(new Receiver(this));
        }

        void notifyConnected() {
            if (!isClosed) {
                listener.connected();
            }
        }

        void notifyReceived(ResponseFrame frame) {
            if (!isClosed) {
                listener.received(frame);
            }
        }

        void notifyClosed(String reason) {
            if (!isClosed) {
                close();
                listener.closed(reason);
            }
        }
    }

    private static String reason(@Nullable Throwable cause) {
        if (cause == null) {
            return "closed";
        }
        if (TlsFailure.isCause(cause)) {
            return TlsFailure.sentence(cause);
        }
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }

    private static final class Initializer extends ChannelInitializer<SocketChannel> {
        private final NettyConnection connection;

        Initializer(NettyConnection connection) {
            this.connection = connection;
        }

        @Override
        protected void initChannel(SocketChannel channel) {
            connection.prepare(channel);
        }
    }

    private static final class Receiver extends SimpleChannelInboundHandler<ResponseFrame> {
        private final NettyConnection connection;

        Receiver(NettyConnection connection) {
            this.connection = connection;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ResponseFrame frame) {
            connection.notifyReceived(frame);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    connection.notifyConnected();
                } else {
                    connection.notifyClosed(TlsFailure.sentence(handshake.cause()));
                }
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            connection.notifyClosed("closed by the node");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            boolean isUnreadable = cause instanceof DecoderException && !TlsFailure.isCause(cause);
            connection.notifyClosed(isUnreadable ? PortCheck.WRONG_PORT : reason(cause));
        }
    }

    public void shutDown() {
        lookups.shutdownNow();
    }
}
