package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.SocketWriter;
import io.raftlock.server.wire.Sockets;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Keeps a relay link to every member that answers pings, so that a failover needs no handshake, and
 * decides who may open one to this node. The links have their own event loop, so they never delay
 * Raft. A gateway can have further links on its loop. Each loop owns its attempts to connect.
 */
public final class RelayNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayNetwork.class);

    private static final long RECONNECT_MILLIS = 300;
    private static final long HANDSHAKE_TIMEOUT_MILLIS = 5_000;

    /** A link that breaks this soon after a sign of life is dialed again at once. */
    private static final long JUST_HEARD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final TransportSettings settings;
    private final RelayHost host;
    private final BooleanSupplier knowsCluster;
    private final Function<Endpoint, String> memberIdAt;
    private final EventLoopGroup loop = Sockets.loops(1, "relay-out");

    /** When each peer was last heard on its shared link. Any thread may read it. */
    private final Map<Endpoint, Long> heardNanos = new ConcurrentHashMap<>();

    /** When each peer's link was last seen open, by {@link System#nanoTime}. */
    private record Attempt(Channel channel, long openNanos) {}

    /**
     * Creates the network, which does nothing until {@link #start}.
     *
     * @param knowsCluster whether this node can tell its cluster's members from other nodes
     */
    public RelayNetwork(
            TransportSettings settings,
            RelayHost host,
            BooleanSupplier knowsCluster,
            Function<Endpoint, String> memberIdAt) {
        this.settings = settings;
        this.host = host;
        this.knowsCluster = knowsCluster;
        this.memberIdAt = memberIdAt;
    }

    /** Starts to accept links on the server, and to open them to the other members. */
    public void start(NettyRpcServer server) {
        server.acceptRelays(this);
        dialOn(loop);
    }

    /**
     * Keeps a link to each other member on this single event loop, until it stops. The callers of a
     * gateway that runs there then get their responses without another thread's wake-up.
     */
    public void dialOn(EventLoopGroup dialer) {
        Map<Endpoint, Attempt> attempts = new HashMap<>();
        dialer.scheduleWithFixedDelay(
                () -> connectMembers(dialer, attempts), 0, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns when the member last answered on its link. For use by any thread. */
    public OptionalLong lastAnswerNanos(String memberId) {
        return heardNanos.entrySet().stream()
                .filter(heard -> memberIdAt.apply(heard.getKey()).equals(memberId))
                .mapToLong(Map.Entry::getValue)
                .findAny();
    }

    RelayHost host() {
        return host;
    }

    /** Returns why the node with this Raft address must not relay. For use by any thread. */
    Optional<String> objectionTo(String sender, String introduction) {
        if (introduction.isEmpty()
                || !knowsCluster.getAsBoolean()
                || settings.peers().get().stream()
                        .map(Endpoint::toString)
                        .noneMatch(sender::equals)) {
            return Optional.of("is not known as a member of this cluster");
        }
        return Optional.ofNullable(settings.introductions().checkCaller(introduction));
    }

    private void connectMembers(EventLoopGroup dialer, Map<Endpoint, Attempt> attempts) {
        List<Endpoint> members = settings.peers().get();
        attempts.forEach(
                (peer, attempt) -> {
                    if (!members.contains(peer)) {
                        attempt.channel().close();
                    }
                });
        attempts.keySet().retainAll(members);
        heardNanos.keySet().retainAll(members);
        for (Endpoint peer : members) {
            Attempt last = attempts.get(peer);
            Optional<Long> answeredNanos =
                    settings.pings().lastReply(peer).map(PeerPings.Reply::nanos);
            if (last != null && last.channel().isOpen()) {
                attempts.put(peer, new Attempt(last.channel(), System.nanoTime()));
            } else if (answeredNanos.isPresent()
                    && (last == null
                            || answeredNanos.get() - last.openNanos() > 0
                            || wasJustHeard(peer))) {
                // Each attempt needs a new answer, so that a peer that is down is not dialed.
                attempts.put(peer, new Attempt(connect(dialer, peer), System.nanoTime()));
            }
        }
    }

    private boolean wasJustHeard(Endpoint peer) {
        Long nanos = heardNanos.get(peer);
        return nanos != null && System.nanoTime() - nanos < JUST_HEARD_NANOS;
    }

    private Channel connect(EventLoopGroup dialer, Endpoint peer) {
        Initializer handlers =
                new Initializer(
                        channel -> {
                            settings.security().secureOutbound(channel.pipeline(), peer);
                            Pipelines.addFraming(
                                    channel.pipeline(),
                                    RaftMessage.Direction.RESPONSE,
                                    new Handshake(peer, channel));
                        });
        return Sockets.client()
                .group(dialer)
                .handler(handlers)
                .connect(peer.getIp(), peer.getPort())
                .channel();
    }

    @Override
    public void close() {
        Sockets.stop(loop);
    }

    /** Introduces this node, checks the peer, and asks it for a relay link. */
    private final class Handshake extends SimpleChannelInboundHandler<Frame> {
        private final Endpoint peer;
        private final SocketWriter writer;
        private final Runnable cancelTimeout;
        private boolean isPeerAccepted;

        Handshake(Endpoint peer, Channel channel) {
            this.peer = peer;
            writer = settings.security().writer(channel);
            cancelTimeout = Sockets.schedule(channel, channel::close, HANDSHAKE_TIMEOUT_MILLIS);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            Frame introduction =
                    Frame.of(0, IntroductionText.encodeRequest(settings.introductions().own()));
            Frame request =
                    Frame.of(1, BytesValue.of(ByteString.copyFromUtf8(settings.self().toString())));
            writer.send(introduction.encode(ctx.alloc()), () -> {});
            writer.send(request.encode(ctx.alloc()), () -> {});
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame answer) {
            if (answer.type() == RaftMessage.FORMAT_RESPONSE) {
                isPeerAccepted =
                        settings.introductions().checkPeer(IntroductionText.decode(answer.body()))
                                == null;
            } else if (answer.type() == RaftMessage.RELAY_RESPONSE && isPeerAccepted) {
                cancelTimeout.run();
                RelayConnection wire =
                        new RelayConnection(ctx.channel(), writer, RaftMessage.RELAY_REQUEST);
                ctx.pipeline().replace(this, null, wire);
                boolean isShared = loop.next().inEventLoop();
                if (isShared) {
                    wire.whenHeard(() -> heardNanos.put(peer, System.nanoTime()));
                }
                wire.serve(same -> host.dialed(memberIdAt.apply(peer), wire, isShared));
            } else {
                LOG.debug(
                        "No relay link to {}: {}", peer, IntroductionText.refusalIn(answer.body()));
                ctx.channel().close();
            }
        }
    }
}
