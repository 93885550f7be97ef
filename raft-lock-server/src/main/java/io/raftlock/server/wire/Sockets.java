package io.raftlock.server.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import io.raftlock.thread.ThreadStarts;

import jdk.net.ExtendedSocketOptions;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Creates event loops and sockets with the server's options. */
public final class Sockets {
    /** TCP keep-alive: idle time in seconds, interval in seconds, number of probes. */
    private static final Map<ChannelOption<Integer>, Integer> KEEPALIVE =
            retainSupported(
                    Map.of(
                            ExtendedSocketOptions.TCP_KEEPIDLE, 10,
                            ExtendedSocketOptions.TCP_KEEPINTERVAL, 5,
                            ExtendedSocketOptions.TCP_KEEPCOUNT, 3));

    /** The launcher's memory options are for this allocator, which is not Netty 4.2's default. */
    public static final PooledByteBufAllocator ALLOCATOR =
            new PooledByteBufAllocator(/* preferDirect= */ true) {
                @Override
                protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                    try {
                        return super.newDirectBuffer(initialCapacity, maxCapacity);
                    } catch (OutOfMemoryError exhausted) {
                        exhaustionHandler.accept(exhausted);
                        throw exhausted;
                    }
                }
            };

    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    static volatile Consumer<Error> exhaustionHandler = exhausted -> {};

    private Sockets() {}

    /**
     * Sets what the process does when direct memory runs out. {@code ExitOnOutOfMemoryError} does
     * not cover that, and Netty would only close the connection that happened to ask.
     */
    public static void onDirectMemoryExhausted(Consumer<Error> handler) {
        exhaustionHandler = handler;
    }

    /**
     * Leaves out the options that this JDK lacks, as older JDKs do on Windows. Netty would log a
     * warning for each unsupported option on every connection.
     */
    private static Map<ChannelOption<Integer>, Integer> retainSupported(
            Map<SocketOption<Integer>, Integer> options) {
        Set<SocketOption<?>> supportedOptions;
        try (SocketChannel probe = SocketChannel.open()) {
            supportedOptions = probe.supportedOptions();
        } catch (IOException unknown) {
            supportedOptions = Set.copyOf(options.keySet());
        }
        return options.keySet().stream()
                .filter(supportedOptions::contains)
                .collect(Collectors.toUnmodifiableMap(NioChannelOption::of, options::get));
    }

    /** Returns new event loops, which start their threads on first use. */
    @SuppressWarnings("deprecation") // Its replacement is not in Netty 4.1.
    public static EventLoopGroup loops(int count, String name) {
        return new NioEventLoopGroup(count, loopThreads(name));
    }

    /** Returns a factory for event loops, whose threads start through {@link ThreadStarts}. */
    public static ThreadFactory loopThreads(String name) {
        return new DefaultThreadFactory(name, /* daemon= */ true) {
            @Override
            protected Thread newThread(Runnable loop, String threadName) {
                return new FastThreadLocalThread(threadGroup, loop, threadName) {
                    @Override
                    public void start() {
                        ThreadStarts.OF_PROCESS.run(super::start);
                    }
                };
            }
        };
    }

    /** Initiates shutdown of the event loops, without waiting for it to complete. */
    public static Future<?> stop(EventLoopGroup loops) {
        return loops.shutdownGracefully(0, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns a bootstrap for outgoing connections. It holds nothing that must be released. */
    public static Bootstrap client() {
        Bootstrap bootstrap =
                new Bootstrap()
                        .channelFactory(SharedSocket::new)
                        .resolver(new PeerResolver())
                        .option(ChannelOption.ALLOCATOR, ALLOCATOR)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true);
        KEEPALIVE.forEach(bootstrap::option);
        return bootstrap;
    }

    /** Returns a bootstrap for incoming connections. */
    public static ServerBootstrap server() {
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .channelFactory(SharedSocket.Server::new)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.ALLOCATOR, ALLOCATOR)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true);
        KEEPALIVE.forEach(bootstrap::childOption);
        return bootstrap;
    }

    /**
     * Binds a port, and returns its channel.
     *
     * @throws IOException with the operating system's reason, if the address cannot be bound
     */
    public static Channel bind(ServerBootstrap bootstrap, InetSocketAddress address)
            throws IOException {
        ChannelFuture result = bootstrap.bind(address).awaitUninterruptibly();
        if (!result.isSuccess()) {
            throw new IOException(result.cause().getMessage(), result.cause());
        }
        return result.channel();
    }

    /** Runs the task on the channel's event loop after a delay. The result cancels the task. */
    public static Runnable schedule(Channel channel, Runnable task, long delayMillis) {
        try {
            ScheduledFuture<?> timer =
                    channel.eventLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException stopped) {
            // The event loop has stopped and closed its connections, so the task is not needed.
            return () -> {};
        }
    }
}
