package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.raftlock.server.raft.engine.ElectionBackoff;
import io.raftlock.server.raft.engine.Heartbeats;
import io.raftlock.server.raft.engine.SnapshotAddress;
import io.raftlock.server.wire.Sockets;
import io.raftlock.thread.TimerThread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends a node's Raft requests to its peers. */
final class NettyRpcClient implements RpcClient {
    private static final Logger LOG = LoggerFactory.getLogger(NettyRpcClient.class);

    /**
     * The size of the event loop groups for calls and for heartbeats. Each peer is permanently
     * assigned one loop from each group. Peers share a loop only if they outnumber the loops; see
     * the package's threading rules.
     */
    private static final int LOOPS = 16;

    private static final long RECONNECT_MILLIS = 300;

    /**
     * How long the engine may wait, with its write lock held, for a connection to a member. This
     * client keeps reconnecting to members anyway, so one that is still unconnected after this time
     * is down.
     */
    private static final long CONNECT_WAIT_MILLIS = 50;

    private static final ErrorResponse CONNECTED =
            ErrorResponse.newBuilder().setErrorCode(0).setErrorMsg("OK").build();

    private final TransportSettings settings;
    private final EventLoopGroup loops = Sockets.loops(LOOPS, "raft-out");
    private final EventLoopGroup heartbeatLoops = Sockets.loops(LOOPS, "raft-heartbeat");
    private final EventLoopGroup pingLoop = Sockets.loops(1, "raft-ping");
    private final Bootstrap bootstrap;
    private final ConcurrentMap<Endpoint, PeerLinks> peers = new ConcurrentHashMap<>();
    private final List<ReplicatorGroup> replicatorGroups = new CopyOnWriteArrayList<>();
    private final HeartbeatResponses heartbeats = new HeartbeatResponses();
    private final TimerThread reconnects = new TimerThread("raft-connect");
    private volatile boolean isClosed;

    NettyRpcClient(TransportSettings settings, int connectTimeoutMillis) {
        this.settings = settings;
        this.bootstrap =
                Sockets.client().option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis);
        Future<?> _ =
                reconnects.scheduleWithFixedDelay(
                        this::connectPeers, 0, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void connectPeers() {
        List<Endpoint> members = settings.peers().get();
        settings.pings().retain(members);
        settings.replication().retain(members);
        members.stream()
                .filter(peer -> !isClosed)
                .forEach(
                        peer -> {
                            links(peer).startConnecting();
                            introduceAgain(peer);
                            settings.pings().ping(peer, links(peer).pings());
                            settings.pings().probe(peer, links(peer).probes());
                        });
    }

    /**
     * Repeats the exchange of {@linkplain Introductions introductions} with a peer whose log format
     * is unknown or whose responses are being ignored. A new exchange may resolve either condition.
     */
    private void introduceAgain(Endpoint peer) {
        PeerLinks links = links(peer);
        if (!settings.formats().isKnown(peer) || !links.calls().isAccepted()) {
            introduce(peer, links.calls());
        }
        for (PeerLink link : List.of(links.heartbeats(), links.pings())) {
            if (!link.isAccepted()) {
                introduce(peer, link);
            }
        }
    }

    private void introduce(Endpoint peer, PeerLink link) {
        if (!link.isReady()) {
            return;
        }
        InvokeCallback onAnswer =
                (answer, failure) -> {
                    if (answer instanceof Int32Value format) {
                        settings.formats()
                                .set(
                                        peer,
                                        format.getValue(),
                                        IntroductionText.upgradeLimitIn(format));
                    }
                };
        try {
            link.call(
                    IntroductionText.encodeRequest(settings.introductions().own()),
                    onAnswer,
                    RECONNECT_MILLIS);
        } catch (RemotingException e) {
            LOG.debug("This node could not be introduced to {}", peer, e);
        }
    }

    @Override
    public boolean init(RpcOptions opts) {
        return true;
    }

    /** Closes all connections, which fails the calls that await responses. */
    @Override
    public void shutdown() {
        isClosed = true;
        reconnects.shutdown();
        peers.values().forEach(PeerLinks::close);
        Sockets.stop(loops);
        Sockets.stop(heartbeatLoops);
        Sockets.stop(pingLoop);
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return checkConnection(endpoint, false);
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        if (isClosed) {
            return false;
        }
        PeerLink peer = callLink(endpoint);
        boolean isReady = peer.isReady();
        if (!isReady && createIfAbsent) {
            // If the connection was merely reset, report it as ready while it reconnects. Otherwise
            // the engine would wait a heartbeat interval before trying again.
            isReady = peer.canReconnect();
            peer.startConnecting();
        }
        return isReady;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        PeerLinks peer = peers.get(endpoint);
        if (peer != null) {
            peer.close();
        }
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicatorGroups.add(replicatorGroup);
    }

    /**
     * Makes a blocking call. The engine uses a ping to connect to a peer, so a ping succeeds as
     * soon as the connection is up, without being sent.
     */
    @Override
    public Object invokeSync(
            Endpoint endpoint, Object request, @Nullable InvokeContext ctx, long timeoutMillis)
            throws InterruptedException, RemotingException {
        checkOpen();
        PeerLink peer = callLink(endpoint);
        if (request instanceof PingRequest) {
            peer.awaitConnected(
                    settings.peers().get().contains(endpoint)
                            ? Math.min(timeoutMillis, CONNECT_WAIT_MILLIS)
                            : timeoutMillis);
            return CONNECTED;
        }
        if (peer.loop().inEventLoop()) {
            throw new RemotingException("cannot wait for " + endpoint + " on its event loop");
        }
        return await(peer, (Message) request, timeoutMillis);
    }

    private static Object await(PeerLink peer, Message request, long timeoutMillis)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        InvokeCallback callback =
                (result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                };
        peer.call(request, callback, timeoutMillis);
        try {
            return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException("no answer in " + timeoutMillis + " ms", e);
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext ctx,
            InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        checkOpen();
        Message message = (Message) request;
        if (settings.replication().suppresses(message)) {
            throw new RemotingException("this node leaves leadership to others");
        }
        if (message instanceof TimeoutNowRequest && settings.replication().isWithdrawn()) {
            // A nomination must not wait behind entries that are stuck.
            links(endpoint).pings().call(message, callback, timeoutMillis);
        } else if (!(message instanceof RequestVoteRequest vote)) {
            replicate(endpoint, message, callback, timeoutMillis);
        } else if (!vote.getPreVote()) {
            // Allow the longest timeout, because the voter must sync its vote to disk before it
            // responds. The candidate's own timer still limits the election.
            links(endpoint).call(vote, callback, ElectionBackoff.MAX_TIMEOUT_MILLIS);
        } else if (settings.ties().mayRequest(vote)) {
            // To avoid a split vote, a node requests pre-votes only if it has not just granted one.
            links(endpoint).call(vote, callback, timeoutMillis);
        } else {
            throw new RemotingException("another node is running for election");
        }
    }

    private void replicate(
            Endpoint peer, Message request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        Replication replication = settings.replication();
        InvokeCallback guardedCallback =
                Heartbeats.isHeartbeat(request) ? heartbeats.guard(callback) : callback;
        replication.requestStarted(request);
        try {
            links(peer)
                    .call(
                            replication.withAcknowledgedIndex(peer, request),
                            replication.observe(peer, request, guardedCallback),
                            timeoutMillis);
        } catch (RemotingException e) {
            replication.requestEnded(peer, request, null);
            replication.traceOf(peer).failed(request, e);
            throw e;
        }
    }

    /** Returns the link for all calls except heartbeats and pings. */
    PeerLink callLink(Endpoint endpoint) {
        return links(endpoint).calls();
    }

    private PeerLinks links(Endpoint endpoint) {
        return peers.computeIfAbsent(
                SnapshotAddress.real(endpoint),
                peer ->
                        new PeerLinks(
                                newLink(peer, loops, () -> onPeerConnected(peer)),
                                newLink(peer, heartbeatLoops, () -> {}),
                                newLink(peer, pingLoop, () -> {}),
                                newLink(peer, pingLoop, () -> {})));
    }

    private PeerLink newLink(Endpoint peer, EventLoopGroup loopGroup, Runnable onConnected) {
        return new PeerLink(
                new Link(settings.self(), peer, settings.faults()),
                loopGroup.next(),
                bootstrap,
                settings.security(),
                settings.introductions(),
                onConnected);
    }

    /**
     * Asks the engine to start this peer's replicator. Doing so takes the engine's write lock, so
     * it happens on another thread. If no thread is free, the engine's timer starts the replicator
     * a little later.
     */
    private void onPeerConnected(Endpoint endpoint) {
        settings.formats().forget(endpoint);
        PeerId peer = new PeerId(endpoint, 0);
        try {
            RpcUtils.runInThread(
                    () -> replicatorGroups.forEach(group -> group.checkReplicator(peer, true)));
        } catch (RejectedExecutionException e) {
            LOG.warn("No thread to start the replicator of {}", endpoint);
        }
    }

    private void checkOpen() throws RemotingException {
        if (isClosed) {
            throw new RemotingException("the client is closed");
        }
    }
}
