package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.ProtobufMsgFactory;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.server.wire.Backpressure;
import io.raftlock.server.wire.ConnectionLimit;
import io.raftlock.server.wire.FirstRequestTimeout;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.SocketWriter;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves Raft requests from a node's peers. Call {@link #bind} before the node starts, so that
 * startup fails if the port is in use. Call {@link #init} once the node is ready, to begin serving.
 */
public final class NettyRpcServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(NettyRpcServer.class);

    /**
     * The connection limit, which is more than any cluster needs. It bounds memory, because each
     * connection may buffer a frame of maximum length.
     */
    static final int MAX_CONNECTIONS = 64;

    /**
     * Enough event loops for each connection to have its own: every peer has one for calls, one for
     * heartbeats, one for pings, and up to two relay links. A loop starts its thread on first use.
     */
    private static final int LOOPS = 5 * (ProtocolLimits.MAX_MEMBERS - 1);

    private static final WriteBufferWaterMark RESPONSE_WATER_MARK =
            new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final Endpoint bindAddress;
    private final TransportSecurity security;
    private final Introductions introductions;
    private final Map<RaftMessage, RpcProcessor<Message>> processors = new ConcurrentHashMap<>();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ConnectionLimit limit =
            new ConnectionLimit(MAX_CONNECTIONS, CloseOnError.CONNECTION_LOG);
    private final ReplicationTrace leaderRequests = new ReplicationTrace();
    private final SenderFilter senderFilter = new SenderFilter();
    private final EventLoopGroup acceptor = Sockets.loops(1, "raft-accept");
    private final EventLoopGroup loops = new InboundLoops(LOOPS);
    private volatile @Nullable Channel serverChannel;
    private volatile @Nullable RelayNetwork relays;

    private volatile BiConsumer<String, Channel> leaderListener = (sender, connection) -> {};
    private volatile LogId lastSnapshotEntry = new LogId();
    private volatile Predicate<AppendEntriesRequest> isLogIntact = request -> true;

    NettyRpcServer(Endpoint bindAddress, TransportSecurity security) {
        this(bindAddress, security, Introductions.NONE);
    }

    private NettyRpcServer(
            Endpoint bindAddress, TransportSecurity security, Introductions introductions) {
        this.bindAddress = bindAddress;
        this.introductions = introductions;
        this.security = security;
    }

    /** Returns a server for the Raft messages; {@code executor} handles those that may block. */
    public static NettyRpcServer forRaft(
            Endpoint bindAddress, TransportSettings settings, Executor executor) {
        ProtobufMsgFactory.load();
        NettyRpcServer server =
                new NettyRpcServer(bindAddress, settings.security(), settings.introductions());
        RaftRpcServerFactory.addRaftRequestProcessors(server, executor, executor, null);
        server.processors.computeIfPresent(
                RaftMessage.REQUEST_VOTE_REQUEST,
                (type, engineProcessor) -> new VoteProcessor(engineProcessor, settings.ties()));
        server.processors.computeIfPresent(
                RaftMessage.APPEND_ENTRIES_REQUEST,
                (type, engineProcessor) ->
                        new AppendProcessor(
                                engineProcessor,
                                () -> server.lastSnapshotEntry,
                                request -> server.isLogIntact.test(request)));
        server.registerProcessor(new PeerPings.Processor(settings.pings()));
        server.registerProcessor(new FormatProcessor(settings.formats(), settings.introductions()));
        return server;
    }

    /**
     * Binds the port. Peers can then connect, but are not served until {@link #init} is called. If
     * binding fails, the server cannot be used any more.
     */
    public void bind() throws IOException {
        ServerBootstrap bootstrap =
                Sockets.server()
                        .group(acceptor, loops)
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, RESPONSE_WATER_MARK)
                        .childHandler(new Initializer(this::admit));
        try {
            serverChannel =
                    Sockets.bind(
                            bootstrap,
                            new InetSocketAddress(bindAddress.getIp(), bindAddress.getPort()));
        } catch (IOException failure) {
            shutdown();
            throw bindFailure(failure);
        }
    }

    private IOException bindFailure(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        if (reason.contains("Address already in use")) {
            BindException portInUse = new BindException("port " + bindAddress + " is in use");
            portInUse.initCause(cause);
            return portInUse;
        }
        return new IOException("cannot listen on " + bindAddress + ": " + reason, cause);
    }

    /**
     * Accepts requests only from the given peer ids, or from any node while the set is empty. This
     * protects a node that does not know its cluster id yet. Without the filter, the node would
     * follow the leader of any other cluster that has the same name and lists the node's address by
     * mistake.
     */
    public void acceptOnly(Supplier<Set<String>> nodes) {
        senderFilter.acceptOnly(nodes);
    }

    void acceptRelays(RelayNetwork network) {
        relays = network;
    }

    /** Notifies {@code detector} of the first append request on each connection. */
    public void reportLeadersTo(CrashDetector detector) {
        leaderListener = detector::watch;
    }

    /** Sets a check that append requests must pass before they reach the engine. */
    public void checkLogWith(Predicate<AppendEntriesRequest> check) {
        isLogIntact = check;
    }

    /** Records the last entry of a snapshot. Must be called whenever this node has loaded one. */
    public void snapshotLoaded(LogId lastEntry) {
        lastSnapshotEntry = lastEntry;
    }

    /** Returns what became of the entries and snapshots that leaders have sent to this node. */
    public ReplicationTrace leaderRequests() {
        return leaderRequests;
    }

    private void admit(Channel channel) {
        if (!limit.admit(channel, System.nanoTime())) {
            CloseOnError.CONNECTION_LOG.close(
                    channel, "%s connections are already open".formatted(MAX_CONNECTIONS));
            return;
        }
        connections.add(channel);
        security.secureInbound(channel.pipeline());
        SocketWriter writer = security.writer(channel);
        Pipelines.addFraming(
                channel.pipeline(),
                RaftMessage.Direction.REQUEST,
                // With TLS, only an authenticated node gets as far as its first request.
                new FirstRequestTimeout(() -> limit.trust(channel)),
                new Backpressure(CloseOnError.CONNECTION_LOG),
                new RelayEntrance(writer, () -> relays),
                new InboundConnection(
                        channel,
                        writer,
                        processors,
                        senderFilter,
                        introductions,
                        leaderRequests,
                        sender -> leaderListener.accept(sender, channel)));
    }

    /**
     * Starts serving requests. The engine ignores the result, so first call {@link #bind}, which
     * throws on failure.
     */
    @Override
    public boolean init(@Nullable Void opts) {
        try {
            if (serverChannel == null) {
                bind();
            }
        } catch (IOException e) {
            LOG.error("Raft server not started", e);
            return false;
        }
        if (serverChannel != null) {
            serverChannel.config().setAutoRead(true);
        }
        return true;
    }

    /** Returns when the port is free, without waiting for requests that are being handled. */
    @Override
    public void shutdown() {
        if (serverChannel != null) {
            serverChannel.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
        closeConnections();
        Sockets.stop(acceptor);
        Sockets.stop(loops);
    }

    int connections() {
        return connections.size();
    }

    void closeConnections() {
        connections.forEach(Channel::close);
    }

    /**
     * Ignores the listener. It is the engine's append processor, which cleans up after the
     * replicator pipeline. The pipeline is disabled here, and the clean-up can wait 15 s for a
     * thread, blocking all append requests meanwhile.
     */
    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {}

    /** Ignores processors for messages that nodes do not exchange: those of JRaft's CLI. */
    @Override
    public void registerProcessor(RpcProcessor<?> processor) {
        RaftMessage type = RaftMessage.ofClassName(processor.interest());
        if (type == null) {
            return;
        }
        if (processor.executor() == null && mayBlock(type)) {
            throw new IllegalArgumentException(type + " needs an executor");
        }
        @SuppressWarnings(
                "unchecked") // It only gets messages of the class under which it is registered.
        RpcProcessor<Message> messageProcessor = (RpcProcessor<Message>) processor;
        processors.put(type, messageProcessor);
    }

    private static boolean mayBlock(RaftMessage type) {
        return type != RaftMessage.PING_REQUEST
                && type != RaftMessage.FORMAT_REQUEST
                && type != RaftMessage.APPEND_ENTRIES_REQUEST;
    }

    @Override
    public int boundPort() {
        return serverChannel == null
                ? 0
                : ((InetSocketAddress) serverChannel.localAddress()).getPort();
    }

    @Override
    public boolean isStarted() {
        return serverChannel != null && serverChannel.isActive();
    }
}
