package io.raftlock.client.internal.link;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.connection.FrameChannel;
import io.raftlock.io.HostPort;
import io.raftlock.io.NameLookups;
import io.raftlock.tls.Reloaded;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A {@link Transport} over TCP. If a host name has several IP addresses, they are tried in turn.
 */
public final class NettyTransport implements Transport {
    private static final ClientLog LOG = new ClientLog(NettyTransport.class);

    /** The socket's connect timeout. Callers give up sooner, and try other nodes meanwhile. */
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The maximum number of concurrent host name look-ups. Each look-up blocks a thread until the
     * name service responds.
     */
    private static final int MAX_LOOKUPS = 32;

    /**
     * Computes the TLS handshakes of all clients in the process. With a thread each, many clients
     * would take the processors from the loops that send their keep-alives.
     */
    private static final ExecutorService HANDSHAKES =
            newBackgroundExecutor(
                    "raft-lock-tls", IoThreads.count(Runtime.getRuntime().availableProcessors()));

    private static final ExecutorService RELOADS = newBackgroundExecutor("raft-lock-tls-files", 1);

    private final NettyLoop loop;
    private final Bootstrap bootstrap;
    private final ExecutorService backgroundExecutor;
    private final NameLookups.Service nameService;
    private EndpointResolver resolver;
    private final @Nullable Reloaded<TlsClient> tls;

    /**
     * Creates a transport that uses the system's name service and sockets.
     *
     * @param tls null for connections that are not encrypted
     */
    public NettyTransport(NettyLoop loop, String threadName, @Nullable Reloaded<TlsClient> tls) {
        this(loop, threadName, tls, InetAddress::getAllByName, NioSocketChannel::new);
    }

    /**
     * Creates a transport with the given name service and socket factory.
     *
     * @param sockets creates a socket for each connection; may throw if the system has none left
     */
    NettyTransport(
            NettyLoop loop,
            String threadName,
            @Nullable Reloaded<TlsClient> tls,
            NameLookups.Service nameService,
            ChannelFactory<? extends SocketChannel> sockets) {
        this.loop = loop;
        this.tls = tls;
        this.bootstrap =
                new Bootstrap()
                        .channelFactory(sockets)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        .option(ChannelOption.TCP_NODELAY, true);
        this.backgroundExecutor = newBackgroundExecutor(threadName, MAX_LOOKUPS);
        this.nameService = nameService;
        this.resolver = new EndpointResolver(loop, backgroundExecutor, nameService);
    }

    @Override
    public void reset() {
        resolver = new EndpointResolver(loop, backgroundExecutor, nameService);
    }

    private static ExecutorService newBackgroundExecutor(String name, int size) {
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(
                        size,
                        size,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> ClientThreads.daemon(name, task));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    @Override
    public Connection connect(HostPort address, Listener listener) {
        if (tls != null) {
            // Changed TLS files are reloaded in the background, so that a slow disk cannot block
            // the loop. This connection may therefore still use the old files.
            Runnable reloadIfChanged = tls::look;
            boolean _ = ClientThreads.tryExecute(RELOADS, reloadIfChanged);
        }
        NettyConnection connection = new NettyConnection(listener, address);
        byte[] ipLiteral =
                NetUtil.createByteArrayFromIpAddressString(address.hostWithoutBrackets());
        if (ipLiteral == null) {
            resolver.resolve(address.hostWithoutBrackets(), connection::onResolved);
        } else {
            connection.connect(List.of(ipAddress(ipLiteral)));
        }
        return connection;
    }

    /** Without a thread for it, a short computation on the loop is better than no connection. */
    private static void runHandshakeTask(Runnable task) {
        if (!ClientThreads.tryExecute(HANDSHAKES, task)) {
            task.run();
        }
    }

    private static InetAddress ipAddress(byte[] ip) {
        try {
            return InetAddress.getByAddress(ip);
        } catch (UnknownHostException notAnIp) {
            throw new IllegalArgumentException("invalid IP address length: " + ip.length, notAnIp);
        }
    }

    /** One TCP connection to a node. Owned by the loop. */
    private final class NettyConnection extends FrameChannel implements Connection {
        private final HostPort node;
        private final Transport.Listener owner;
        private @Nullable Channel socket;

        NettyConnection(Transport.Listener listener, HostPort node) {
            super(loop.thread(), listener);
            owner = listener;
            this.node = node;
        }

        @Override
        public void fail(Throwable cause) {
            if (!isClosed() && cause instanceof Error error) {
                owner.failed(error);
            }
            super.fail(cause);
        }

        @Override
        public void abort() {
            if (socket == null || socket.eventLoop().inEventLoop()) {
                close();
            } else if (socket.unsafe() instanceof AbstractNioChannel.NioUnsafe nioUnsafe) {
                // The socket's event loop has died, so the underlying channel is closed directly.
                try {
                    nioUnsafe.ch().close();
                } catch (IOException failure) {
                    LOG.debug("could not close the connection to {}", node, failure);
                }
            }
        }

        void onResolved(List<InetAddress> addresses) {
            connect(addresses);
            if (!isClosed()) {
                // A host may have an address of each family.
                int ipv4Count =
                        (int) addresses.stream().filter(Inet4Address.class::isInstance).count();
                owner.resolved(Math.max(ipv4Count, addresses.size() - ipv4Count));
            }
        }

        void connect(List<InetAddress> addresses) {
            if (addresses.isEmpty()) {
                fail(new UnknownHostException(node.hostWithoutBrackets()));
            } else if (!isClosed()) {
                InetAddress address = addresses.get(0);
                List<InetAddress> remainingAddresses = addresses.subList(1, addresses.size());
                resolver.recordAttempt(address);
                connect(
                        bootstrap.clone().remoteAddress(address, node.port()),
                        this::initSocket,
                        remainingAddresses.isEmpty()
                                ? this::fail
                                : failure -> connect(remainingAddresses));
            }
        }

        private void initSocket(Channel channel) {
            socket = channel;
            if (tls != null) {
                SslHandler handler =
                        tls.get()
                                .handler(
                                        channel.alloc(),
                                        node.hostWithoutBrackets(),
                                        node.port(),
                                        NettyTransport::runHandshakeTask,
                                        HANDSHAKE_TIMEOUT);
                channel.pipeline().addLast(handler);
            }
        }
    }

    public void shutDown() {
        backgroundExecutor.shutdownNow();
    }
}
